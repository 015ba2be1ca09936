"""All that the program needs from its machine besides the queues. Tests replace it."""
import os
import random
import socket
import time

import packets

STDOUT = 1
LISTEN_STATE = b"0A"


class Host:
    now = staticmethod(time.monotonic)
    random = staticmethod(random.random)

    def say(self, *words):
        """Writes a line to the agent."""
        line = " ".join(map(str, words)) + "\n"
        try:
            os.write(STDOUT, line.encode())
        except BrokenPipeError:
            # The agent is gone. The end of the input follows, and releases what is held.
            pass

    def send(self, ip):
        family = socket.AF_INET if packets.is_ipv4(ip) else socket.AF_INET6
        _, destination = packets.addresses(ip)
        try:
            with socket.socket(family, socket.SOCK_RAW, socket.IPPROTO_RAW) as raw:
                raw.sendto(ip, socket.MSG_DONTWAIT, (socket.inet_ntop(family, destination), 0))
        except OSError:
            # Like any lost packet, it is made up for when TCP retransmits.
            pass

    def listens(self, port):
        return has_listener("/proc/net/tcp", port) or has_listener("/proc/net/tcp6", port)


def has_listener(table_path, port):
    try:
        with open(table_path, "rb") as table:
            table.readline()
            for _, local_address, _, state, *_ in map(bytes.split, table):
                # Listeners come first.
                if state != LISTEN_STATE:
                    break
                if int(local_address[-4:], 16) == port:
                    return True
    except OSError:
        # A kernel without IPv6 has no table for it.
        pass
    return False
