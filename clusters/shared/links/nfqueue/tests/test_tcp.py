import struct
import unittest

from packets import checksum
from tcp import ACK, FIN, PSH, RST, distance, segment_of
from tests.fakes import CLIENT_PORT, IPV4, IPV6, SERVER_PORT, WRAP, as_received, tcp, udp

TIMESTAMPS = bytes([1, 1, 8, 10, 0, 0, 0, 7, 0, 0, 0, 9])


def receivers_sum(segment):
    """Adds up the words one by one, with end-around carry. A correct checksum makes the sum 0xFFFF."""
    body = segment.ip[segment.header_at:]
    data = segment.source + segment.destination + struct.pack("!II", len(body), 6) + body
    total = 0
    for (word,) in struct.iter_unpack("!H", data + bytes(len(data) % 2)):
        carry, rest = divmod(total + word, 0x10000)
        total = rest + carry
    return total


class Checksums(unittest.TestCase):
    def test_add_the_carry(self):
        self.assertEqual(checksum(bytes.fromhex("8000 8001")), 0xFFFD)

    def test_pad_an_odd_length_at_the_end(self):
        self.assertEqual(checksum(bytes.fromhex("0001 02")), 0xFDFE)

    def test_are_valid_in_every_packet_that_is_built(self):
        for addresses in (IPV4, IPV6):
            for data in (b"", b"odd", b"even", b"\xff" * 60001):
                segment = segment_of(tcp(data, addresses=addresses, options=TIMESTAMPS))
                for ip in (segment.bare_ack(), segment.copy_with_ack_of(segment), *segment.resets()):
                    self.assertEqual(receivers_sum(as_received(ip)), 0xFFFF)


class SequenceNumbers(unittest.TestCase):
    def test_are_compared_across_the_wraparound(self):
        self.assertEqual(distance(3, WRAP - 2), 5)
        self.assertEqual(distance(WRAP - 2, 3), -5)
        self.assertEqual(distance(WRAP // 2 - 1, 0), WRAP // 2 - 1)

    def test_wrap_around_within_a_segment(self):
        self.assertEqual(segment_of(tcp(b"hello", seq=WRAP - 2)).end, 3)


class Reading(unittest.TestCase):
    def test_skips_ip_and_tcp_options(self):
        segment = segment_of(tcp(b"hello", options=TIMESTAMPS, ip_options=bytes(8)))
        self.assertEqual((segment.seq, segment.end, segment.head(99)), (100, 105, b"hello"))

    def test_understands_ipv6(self):
        segment = segment_of(tcp(b"hello", addresses=IPV6))
        self.assertEqual(segment.flow, (IPV6[0], CLIENT_PORT, IPV6[1], SERVER_PORT))
        self.assertEqual(segment.size, 5)

    def test_knows_the_size_of_a_partly_copied_segment(self):
        self.assertEqual(segment_of(tcp(bytes(9000))[:128]).size, 9000)

    def test_ignores_packets_without_a_tcp_header(self):
        for ip in (b"", udp(), tcp()[:39], tcp(addresses=IPV6)[:59]):
            self.assertIsNone(segment_of(ip))


class Rewriting(unittest.TestCase):
    def test_splits_off_an_ack_with_the_options_but_no_data_or_fin(self):
        ack = as_received(segment_of(tcp(b"hello", flags=ACK | FIN, options=TIMESTAMPS)).bare_ack())
        self.assertEqual((ack.seq, ack.ack, ack.flags), (105, 500, ACK))
        self.assertEqual(ack.ip[40:], TIMESTAMPS)

    def test_gives_a_copy_the_latest_ack_and_window(self):
        latest = segment_of(tcp(seq=105, ack=900, window=7, flags=ACK, addresses=IPV6))
        copy = as_received(segment_of(tcp(b"hello", addresses=IPV6)).copy_with_ack_of(latest))
        self.assertEqual((copy.seq, copy.flags, copy.size, copy.head(99)), (100, ACK | PSH, 5, b"hello"))
        self.assertEqual((copy.ack, copy.window), (900, 7))

    def test_resets_each_end_with_the_numbers_that_it_may_expect(self):
        forward = (IPV4[0], CLIENT_PORT, IPV4[1], SERVER_PORT)
        backward = (IPV4[1], SERVER_PORT, IPV4[0], CLIENT_PORT)
        resets = map(as_received, segment_of(tcp(b"hello")).resets())
        self.assertCountEqual(
            [(reset.flow, reset.seq, reset.flags, reset.size) for reset in resets],
            [(forward, 100, RST, 0), (forward, 105, RST, 0), (backward, 500, RST, 0)],
        )
