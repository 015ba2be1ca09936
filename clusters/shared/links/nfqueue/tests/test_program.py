from link import HEADERS, SMALL_PACKET, WHOLE_PACKET
from tests.fakes import LinkTest, tcp, udp

HOLD_ONE = "hold 1 1 0 100 100"


class Program(LinkTest):
    def test_reads_requests_in_pieces_and_binds_each_queue_once(self):
        idle = "0 0 0 0 0 0 open none 0 0 0 0 0"
        for character in f"set 1 {idle}\nset 1 {idle} 2 {idle}\nstats\n":
            self.program.take_input(character.encode())
        self.assertEqual(self.host.lines, ["ready", "ready", "stats 1 0 0 0 0 0 0 2 0 0 0 0 0 0"])
        self.assertEqual([queue.binds for queue in self.netlink.queues.values()], [1, 1])

    def test_lets_packets_pass_a_full_queue_only_if_none_may_be_held(self):
        for settings, config in [
            ({}, (HEADERS, True, False)),
            ({"delay": 5}, (HEADERS, True, True)),
            ({"fault": HOLD_ONE}, (SMALL_PACKET, False, True)),
            ({"gate": "stall"}, (WHOLE_PACKET, False, True)),
        ]:
            self.set(**settings)
            self.assertEqual(self.queue.config, config)

    def test_also_discards_unread_packets_on_a_reset(self):
        self.set("stall")
        self.netlink.unread.append((1, 1, udp()))
        self.set("reset")
        self.assert_verdicts(dropped=[1])

    def test_releases_every_waiting_packet_at_its_end(self):
        self.set(fault=HOLD_ONE)
        self.arrive(tcp(b"a"))
        self.set("stall")
        self.arrive(udp())
        self.set("stall", delay=500)
        self.arrive(udp())
        self.assert_verdicts()
        self.program.release_all()
        self.assert_verdicts(accepted=[1, 2, 3])
