"""Reads TCP segments, and derives acknowledgments, copies and resets from them."""
import struct

import packets

FIN = 1
SYN = 2
RST = 4
PSH = 8
ACK = 16

HEADER_BYTES = 20
SEQUENCE_SPACE = 1 << 32


def distance(seq, earlier):
    """How far `seq` is ahead of `earlier`, allowing for wraparound. It is negative if `seq` is behind."""
    half = SEQUENCE_SPACE // 2
    return (seq - earlier + half) % SEQUENCE_SPACE - half


def segment_of(ip):
    """Returns None unless the packet has a TCP header."""
    if len(ip) < packets.IPV4_HEADER_BYTES or packets.protocol(ip) != packets.TCP:
        return None
    start = packets.header_length(ip)
    if len(ip) < start + HEADER_BYTES:
        return None
    return Segment(ip, start)


class Segment:
    def __init__(self, ip, start):
        self.ip = ip
        self.source, self.destination = packets.addresses(ip)
        self.source_port, self.port = struct.unpack_from("!HH", ip, start)
        self.seq, self.ack, offset, self.flags, self.window = struct.unpack_from("!IIBBH", ip, start + 4)
        # Identifies one direction of one connection.
        self.flow = (self.source, self.source_port, self.destination, self.port)
        self.header_at = start
        self.data_at = start + (offset >> 4) * 4
        # The length of the data, and the sequence number that follows it.
        self.size = packets.length(ip) - self.data_at
        self.end = (self.seq + self.size) % SEQUENCE_SPACE

    def has(self, flags):
        """Whether any of these flags is set."""
        return self.flags & flags != 0

    def is_ordinary(self):
        return self.flags & (SYN | RST | ACK) == ACK

    def is_whole(self):
        """Whether the kernel has copied all its data."""
        return len(self.ip) == self.data_at + self.size

    def head(self, max_bytes):
        return self.ip[self.data_at:self.data_at + min(self.size, max_bytes)]

    def bare_ack(self):
        """A packet with this segment's acknowledgment and options, but without its data."""
        # An earlier sequence number would make its timestamp count, and the held segments look outdated (PAWS).
        return self._rewritten(self.data_at, self.end, ACK, self)

    def copy_with_ack_of(self, latest):
        return self._rewritten(len(self.ip), self.seq, self.flags, latest)

    def resets(self):
        """The packets that reset both ends of the connection."""
        sender = (self.source, self.source_port)
        receiver = (self.destination, self.port)
        # The receiver expects the second number if the segment repeats what arrived before the fault.
        to_receiver = [_reset(sender, receiver, seq) for seq in {self.seq, self.end}]
        return [*to_receiver, _reset(receiver, sender, self.ack)]

    def _rewritten(self, length, seq, flags, latest):
        tcp = bytearray(self.ip[self.header_at:length])
        offset = tcp[12]
        struct.pack_into("!IIBBHH", tcp, 4, seq, latest.ack, offset, flags, latest.window, 0)
        return packets.tcp_packet(self.source, self.destination, tcp)


def _reset(sender, receiver, seq):
    source, source_port = sender
    destination, port = receiver
    offset = (HEADER_BYTES // 4) << 4
    tcp = struct.pack("!HHI4xBB6x", source_port, port, seq, offset, RST)
    return packets.tcp_packet(source, destination, tcp)
