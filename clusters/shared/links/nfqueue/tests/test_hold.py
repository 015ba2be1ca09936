from hold import MAX_BYTES, MAX_PACKETS, STALE_BYTES
from tcp import ACK, FIN, RST, SYN
from tests.fakes import CLIENT_PORT, IPV6, PROBE_PORT, SERVER_PORT, WRAP, LinkTest, ip_packet, tcp, udp


class StalledLink(LinkTest):
    def setUp(self):
        super().setUp()
        self.set("stall")

    def copies_on_release(self):
        self.host.sent.clear()
        self.set("open")
        return [(copy.head(99), copy.ack) for copy in self.host.sent]

    def test_holds_packets_and_releases_them_once_in_order(self):
        self.arrive(tcp(b"a"), udp(), tcp(flags=ACK | FIN), tcp(flags=RST))
        self.assert_verdicts()
        self.set("open")
        self.set("open")
        self.assert_verdicts(accepted=[1, 2, 3, 4])

    def test_discards_them_on_a_reset(self):
        self.arrive(tcp(b"a"))
        self.set("reset")
        self.set("open")
        self.assert_verdicts(dropped=[1])

    def test_passes_handshakes_and_acks(self):
        self.arrive(tcp(flags=SYN), tcp(flags=SYN | ACK, ports=(SERVER_PORT, CLIENT_PORT)), tcp(flags=ACK))
        self.assert_verdicts(accepted=[1, 2, 3])
        self.assertEqual(self.host.sent, [])

    def test_holds_a_syn_for_a_closed_port(self):
        self.arrive(tcp(flags=SYN, ports=(CLIENT_PORT, 81)))
        self.assert_verdicts()
        self.assertEqual(self.host.sent, [])

    def test_passes_neighbor_discovery_but_no_ping(self):
        self.arrive(ip_packet(58, bytes([128, 0]), IPV6), ip_packet(58, bytes([135, 0]), IPV6))
        self.assert_verdicts(accepted=[2])

    def test_drops_probes(self):
        self.arrive(udp(PROBE_PORT))
        self.assert_verdicts(dropped=[1])

    def test_delivers_each_new_ack_once_across_the_wraparound(self):
        for ack in (WRAP - 1, WRAP - 1, 4, WRAP - 1):
            self.arrive(tcp(b"a", ack=ack))
        self.assertEqual([(sent.ack, sent.size) for sent in self.host.sent], [(WRAP - 1, 0), (4, 0)])

    def test_delivers_a_window_that_has_grown(self):
        self.arrive(tcp(b"a", window=5), tcp(b"a", window=9), tcp(b"a", window=7))
        self.assertEqual([sent.window for sent in self.host.sent], [5, 9])

    def test_repeats_the_last_segment_of_each_connection(self):
        self.arrive(tcp(b"a"), tcp(b"b", seq=101), tcp(b"c", ports=(1, SERVER_PORT)))
        self.assertEqual(self.copies_on_release(), [(b"b", 500), (b"c", 500)])

    def test_repeats_a_segment_whose_ack_has_become_stale(self):
        latest = 501 + STALE_BYTES
        self.arrive(tcp(b"a", ack=500), tcp(b"b", ack=501), tcp(b"c", ack=501), tcp(ack=latest))
        self.assertEqual(self.copies_on_release(), [(b"a", latest), (b"c", latest)])

    def test_never_repeats_a_partly_copied_segment(self):
        self.arrive(tcp(bytes(9000))[:1500])
        self.assertEqual(self.copies_on_release(), [])

    def test_drops_packets_beyond_the_maximum_number(self):
        self.arrive(*[udp()] * (MAX_PACKETS + 1))
        self.assert_verdicts(dropped=[MAX_PACKETS + 1])

    def test_drops_packets_beyond_the_maximum_size(self):
        self.arrive(*[udp(length=MAX_BYTES // 128)] * 129)
        self.assert_verdicts(dropped=[129])

    def test_counts_only_released_packets_as_delivered(self):
        self.arrive(udp(length=100), tcp(flags=ACK))
        self.assert_counts(stalled=1, withheld=2, withheld_bytes=140, held_bytes=100)
        self.set("open")
        self.assert_counts(stalled=1, withheld=1, withheld_bytes=40)
