"""The user-space end of the netfilter queues, one per sender. program.py describes its requests and replies.

It is written in Python because Node.js cannot open netlink sockets. It may import only the modules of Debian's
python3-minimal. Its arguments, if any, are the only ports whose messages may be hit.

The program exits when its input closes. The rules bypass a queue that has no listener.
"""
import os
import select
import sys

from host import Host
from netlink import BindError, Netlink, open_socket
from program import Program

STDIN = 0


def main():
    sock = open_socket()
    own_ports = set(map(int, sys.argv[1:]))
    program = Program(Netlink(sock), Host(), own_ports)
    while True:
        ready, _, _ = select.select([sock, STDIN], [], [], program.time_to_wait())
        if sock in ready:
            program.read_packets()
        if STDIN in ready:
            chunk = os.read(STDIN, 65536)
            if not chunk:
                break
            program.take_input(chunk)
        program.release_due()
    # Waiting packets would otherwise be lost with the queues.
    program.release_all()


if __name__ == "__main__":
    try:
        main()
    except BindError as error:
        sys.exit(f"cannot bind a netfilter queue: {error}")
