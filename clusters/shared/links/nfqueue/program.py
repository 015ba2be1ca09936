"""Answers the agent's requests, and hands each packet to its link.

Requests are lines of words, since Debian's minimal Python has no JSON module:

- `set`, then for each queue its number, the fields of a `Shape`, the probe port, the gate and the fields of a `Fault`.
  The reply is `ready`.
- `stats`. The reply is `stats`, then for each queue its number and the fields of `QueueCounts` in queues.ts.

The `hit` lines of messages.py may come between the replies.
"""
from link import Link
from messages import Fault
from shaper import Shape

WORDS_PER_QUEUE = 14
# A busy link must not keep requests and delayed packets waiting.
MAX_READS_IN_A_ROW = 256


class Program:
    def __init__(self, netlink, host, own_ports):
        self.netlink = netlink
        self.host = host
        self.own_ports = own_ports
        self.links = {}
        self.partial_line = b""

    def take_input(self, chunk):
        *lines, self.partial_line = (self.partial_line + chunk).split(b"\n")
        for line in lines:
            request, *words = line.decode().split()
            if request == "set":
                self._set_links(words)
            elif request == "stats":
                self._report_counts()

    def read_packets(self):
        try:
            for _ in range(MAX_READS_IN_A_ROW):
                for number, packet_id, ip in self.netlink.receive():
                    self._dispatch(number, packet_id, ip)
        except OSError:
            # There is nothing more to read.
            pass

    def time_to_wait(self):
        """The seconds until the next packet is due, or None if no packet waits for a time."""
        times = [due for link in self.links.values() for due in link.due_times()]
        if not times:
            return None
        return max(0.0, min(times) - self.host.now())

    def release_due(self):
        for link in self.links.values():
            link.release_due()

    def release_all(self):
        for link in self.links.values():
            link.release_all()

    def _dispatch(self, number, packet_id, ip):
        if number in self.links:
            self.links[number].take(packet_id, ip)
        else:
            self.netlink.queue(number).accept(packet_id)

    def _set_links(self, words):
        for at in range(0, len(words), WORDS_PER_QUEUE):
            self._set_link(words[at:at + WORDS_PER_QUEUE])
        self.host.say("ready")

    def _set_link(self, words):
        link = self._link_of(int(words[0]))
        link.shaper.set(Shape(*map(float, words[1:6])))
        link.probe_port = int(words[6])
        gate = words[7]
        fault = Fault(words[8], *map(float, words[9:]))

        may_release = link.may_hold()
        if may_release:
            self.read_packets()
        link.set(gate, fault)
        if may_release and not link.is_stalled:
            # Once the queue is idle, new packets would overtake those that have arrived meanwhile.
            self.read_packets()
        link.configure_queue()

    def _link_of(self, number):
        if number not in self.links:
            queue = self.netlink.queue(number)
            queue.bind()
            self.links[number] = Link(queue, self.host, self.own_ports)
        return self.links[number]

    def _report_counts(self):
        words = []
        for number, link in self.links.items():
            words += [number, *link.counts()]
        self.host.say("stats", *words)
