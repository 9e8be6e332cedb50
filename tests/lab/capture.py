"""capture.py FILE: writes every frame that enters this network namespace into FILE, until its standard input ends.

It prints "ready" when it listens, and at the end the number of frames that the kernel has dropped."""
import select
import socket
import struct
import sys

ETH_P_ALL, SO_RCVBUFFORCE, SOL_PACKET, PACKET_STATISTICS = 3, 33, 263, 6
BUFFER_BYTES = 512 << 20        # a whole copy of a small database may arrive while this process waits for a processor
FRAME_BYTES = 1 << 18           # virtual cables carry frames that are not cut into segments


def main():
    with socket.socket(socket.AF_PACKET, socket.SOCK_RAW, socket.htons(ETH_P_ALL)) as wire, open(sys.argv[1], "wb") as file:
        wire.setsockopt(socket.SOL_SOCKET, SO_RCVBUFFORCE, BUFFER_BYTES)
        print("ready", flush=True)
        while wire in select.select([wire, sys.stdin], [], [])[0]:
            frame, (_port, _protocol, direction, *_) = wire.recvfrom(FRAME_BYTES)
            if direction != socket.PACKET_OUTGOING:
                file.write(frame)
        print(struct.unpack("II", wire.getsockopt(SOL_PACKET, PACKET_STATISTICS, 8))[1])


if __name__ == "__main__":
    main()
