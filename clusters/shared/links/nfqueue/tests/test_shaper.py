from tests.fakes import PROBE_PORT, LinkTest, udp


class Shaper(LinkTest):
    def test_adds_jitter_to_the_delay(self):
        self.set(delay=500, jitter=500)
        self.arrive(udp())
        self.wait(0.5)
        self.assertEqual(self.program.time_to_wait(), 0.25)
        self.wait(0.25)
        self.assert_verdicts(accepted=[1])
        self.assert_counts(delayed=1)

    def test_keeps_the_order_when_a_delay_ends(self):
        self.set(delay=500)
        self.arrive(udp())
        self.set()
        self.arrive(udp())
        self.wait(1)
        self.assert_verdicts(accepted=[1, 2])

    def test_lets_later_packets_overtake_a_reordered_one(self):
        self.set(reorder=0.6)
        self.arrive(udp())
        self.host.draw = 0.7
        self.arrive(udp())
        self.wait(1)
        self.assert_verdicts(accepted=[2, 1])
        self.assert_counts(delayed=1, disturbed=1)

    def test_loses_probes_too_but_does_not_count_them(self):
        self.set(loss=0.6)
        self.arrive(udp(), udp(), udp(PROBE_PORT))
        self.assert_verdicts(dropped=[1, 2, 3])
        self.assert_counts(disturbed=2)

    def test_throttles_and_drops_what_exceeds_the_backlog(self):
        self.set(rate=200)
        self.arrive(*[udp(length=100)] * 4)
        self.wait(1)
        self.assert_verdicts(accepted=[1, 2], dropped=[4])
