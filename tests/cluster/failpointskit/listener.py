"""Receives the steps that the agents of a lab are about to take. The other end is tests/lab/node/failpoint.c."""
import contextlib
import os
import re
import socket
import threading


@contextlib.contextmanager
def listening(lab, on_step):
    """Calls on_step(node, action, step, candidate) in a thread, for one step at a time. The agent is held until the call returns."""
    path, errors = lab.shared + "/failpoints.sock", []

    def serve():
        while True:
            try:
                connection, _ = server.accept()
            except OSError:             # the block has ended
                return
            with connection:
                try:
                    if message := connection.recv(1024).decode():
                        node, action, step, candidate = message.split()[:4]
                        on_step(lab.node(node), action, re.sub(r"=[\d.]+:(\w+).*", r"-\1", step), candidate)      # of a record, the mode
                except Exception as error:
                    errors.append(error)

    with socket.socket(socket.AF_UNIX, socket.SOCK_SEQPACKET) as server:
        server.bind(path)
        server.listen(64)
        thread = threading.Thread(target=serve, daemon=True)
        thread.start()
        try:
            yield
        finally:
            os.unlink(path)
            server.shutdown(socket.SHUT_RDWR)
            thread.join()
    if errors:
        raise errors[0]
