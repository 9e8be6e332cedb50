"""prober PLACE...: prints the places, HOST:PORT or a socket's path, at which a server answers a new connection within a second."""
import contextlib
import socket
import sys

# MySQL's X Protocol waits for the client. This message asks for its capabilities, and the classic protocol has greeted by then.
CAPABILITIES_GET = b"\1\0\0\0\1"

for place in sys.argv[1:]:
    host, _, port = place.rpartition(":")
    with contextlib.suppress(OSError), socket.socket(socket.AF_INET if host else socket.AF_UNIX) as connection:
        connection.settimeout(1)
        connection.connect((host, int(port)) if host else place)
        connection.sendall(CAPABILITIES_GET)
        if connection.recv(1):
            print(place)
