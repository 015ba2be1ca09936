"""The packets of one sender. They pass the shaper, then the fault for messages, then the gate."""
import packets
from hold import RESET, STALL, Hold
from messages import Messages
from shaper import Shaper

# How many bytes of a packet the program gets. Large copies would overflow its socket while a link is busy.
HEADERS = 128
SMALL_PACKET = 1500
WHOLE_PACKET = 0xFFFF


class Link:
    def __init__(self, queue, host, own_ports):
        self.queue = queue
        self.shaper = Shaper(queue, host, self._deliver)
        self.messages = Messages(queue, host, own_ports)
        self.hold = Hold(queue, host)
        self.is_stalled = False
        self.probe_port = 0

    def may_hold(self):
        return self.is_stalled or self.messages.is_active()

    def set(self, gate, fault):
        self.messages.set(gate, fault)
        self.is_stalled = gate == STALL
        if gate == RESET:
            self.hold.discard()
        elif not self.is_stalled:
            self.hold.release()

    def configure_queue(self):
        if self.is_stalled:
            self.queue.configure(WHOLE_PACKET)
        elif self.messages.is_active():
            self.queue.configure(SMALL_PACKET)
        else:
            # An idle queue has no room, so that all packets pass it.
            self.queue.configure(HEADERS, passes_if_full=True, has_room=self.shaper.is_active())

    def take(self, packet_id, ip):
        self.shaper.take(packet_id, ip, is_counted=not packets.is_probe(ip, self.probe_port))

    def due_times(self):
        return self.shaper.due_times() + self.messages.due_times()

    def release_due(self):
        self.shaper.release_due()
        self.messages.release_due()

    def release_all(self):
        self.messages.release_all()
        self.hold.release()
        self.shaper.release_all()

    def counts(self):
        return (
            self.shaper.delayed,
            self.shaper.disturbed,
            self.hold.stalled,
            self.hold.withheld_packets,
            self.hold.withheld_bytes,
            self.hold.held_bytes,
        )

    def _deliver(self, packet_id, ip):
        if self.messages.takes(packet_id, ip):
            return
        if not self.is_stalled:
            self.queue.accept(packet_id)
        elif packets.is_probe(ip, self.probe_port):
            self.queue.drop(packet_id)
        else:
            self.hold.take(packet_id, ip)
