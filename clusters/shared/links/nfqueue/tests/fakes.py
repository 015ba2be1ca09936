"""Packets, a kernel and a host for the tests. The packets are built without the code under test."""
import struct
import unittest

from program import Program
from tcp import ACK, PSH, segment_of

IPV4 = (bytes([192, 0, 2, 1]), bytes([192, 0, 2, 2]))
IPV6 = (b"\xfd" + bytes(14) + b"\1", b"\xfd" + bytes(14) + b"\2")
CLIENT_PORT = 40000
SERVER_PORT = 5432
PROBE_PORT = 7000
WRAP = 1 << 32


def ip_packet(protocol, payload, addresses=IPV4, ip_options=b""):
    if addresses == IPV6:
        header = struct.pack("!IHBB", 6 << 28, len(payload), protocol, 64)
    else:
        size = 20 + len(ip_options)
        header = struct.pack("!BxH4xBB2x", 0x40 + size // 4, size + len(payload), 64, protocol)
    return header + b"".join(addresses) + ip_options + payload


def tcp(data=b"", seq=100, ack=500, flags=ACK | PSH, window=64, ports=(CLIENT_PORT, SERVER_PORT), options=b"", **ip):
    offset = (5 + len(options) // 4) << 4
    wrong_checksum = 0x1234
    header = struct.pack("!HHIIBBHH2x", *ports, seq, ack, offset, flags, window, wrong_checksum)
    return ip_packet(6, header + options + data, **ip)


def udp(port=53, length=100):
    return ip_packet(17, struct.pack("!HH4x", CLIENT_PORT, port) + bytes(length - 28))


def as_received(ip):
    """The segment of a packet that the program has built, once the kernel has filled in the length."""
    if ip[0] >> 4 == 4:
        ip = ip[:2] + struct.pack("!H", len(ip)) + ip[4:]
    return segment_of(ip)


class FakeHost:
    def __init__(self):
        self.time = 10.0
        self.draw = 0.5
        self.lines = []
        self.sent = []

    def now(self):
        return self.time

    def random(self):
        return self.draw

    def say(self, *words):
        self.lines.append(" ".join(map(str, words)))

    def send(self, ip):
        self.sent.append(as_received(ip))

    def listens(self, port):
        return port == SERVER_PORT


class FakeQueue:
    def __init__(self, number):
        self.number = number
        self.binds = 0
        self.config = None
        self.accepted = []
        self.dropped = []

    def bind(self):
        self.binds += 1

    def configure(self, copied_bytes, passes_if_full=False, has_room=True):
        self.config = (copied_bytes, passes_if_full, has_room)

    def accept(self, packet_id):
        self.accepted.append(packet_id)

    def drop(self, packet_id):
        self.dropped.append(packet_id)


class FakeNetlink:
    def __init__(self):
        self.queues = {}
        self.unread = []

    def queue(self, number):
        return self.queues.setdefault(number, FakeQueue(number))

    def receive(self):
        if not self.unread:
            raise BlockingIOError()
        return [self.unread.pop(0)]


class LinkTest(unittest.TestCase):
    """Drives queue 1 of a program as the agent and the kernel would. Packets get the IDs 1, 2, 3 and so on."""

    own_ports = frozenset()

    def setUp(self):
        self.host = FakeHost()
        self.netlink = FakeNetlink()
        self.queue = self.netlink.queue(1)
        self.program = Program(self.netlink, self.host, self.own_ports)
        self.last_id = 0

    def set(self, gate="open", fault="none 0 0 0 0 0", delay=0, jitter=0, loss=0, reorder=0, rate=0):
        request = f"set 1 {delay} {jitter} {loss} {reorder} {rate} {PROBE_PORT} {gate} {fault}\n"
        self.program.take_input(request.encode())

    def arrive(self, *packets):
        for ip in packets:
            self.last_id += 1
            self.netlink.unread.append((1, self.last_id, ip))
            self.program.read_packets()

    def wait(self, seconds):
        self.host.time += seconds
        self.program.release_due()

    def assert_verdicts(self, accepted=(), dropped=()):
        self.assertEqual(self.queue.accepted, list(accepted))
        self.assertEqual(self.queue.dropped, list(dropped))

    def assert_counts(self, delayed=0, disturbed=0, stalled=0, withheld=0, withheld_bytes=0, held_bytes=0):
        self.program.take_input(b"stats\n")
        expected = f"stats 1 {delayed} {disturbed} {stalled} {withheld} {withheld_bytes} {held_bytes}"
        self.assertEqual(self.host.lines[-1], expected)
