"""Holds a link's packets back, and delivers them at once when the link opens.

It keeps the programs from hearing each other, but not the two TCPs:

- Handshakes and acknowledgments pass, so that the other direction keeps flowing. An acknowledgment that travels with
  held data is delivered as a packet of its own. Held data is never acknowledged, so TCP resends whatever is lost.
- A SYN waits if nothing listens on its port, because its refusal would make the program back off.
- The kernel discards a segment whose acknowledgment is more than a window old (RFC 5961), so a fresh copy follows.
- The last segment of each connection is delivered twice, which makes the receiver acknowledge at once. The sender
  may be waiting for that with more data, because of Nagle's algorithm or after a timeout.
"""
import packets
from tcp import ACK, FIN, RST, distance, segment_of

# The states of a link's gate. `stall` holds packets, and `reset` discards those that are held.
OPEN = "open"
STALL = "stall"
RESET = "reset"

# What one link holds. Later packets are dropped.
MAX_PACKETS = 4096
MAX_BYTES = 4 << 20
# An acknowledgment that is behind by fewer bytes is within any usual window.
STALE_BYTES = 8192


class Hold:
    def __init__(self, queue, host, max_packets=MAX_PACKETS, max_bytes=MAX_BYTES):
        self.queue = queue
        self.host = host
        self.max_packets = max_packets
        self.max_bytes = max_bytes
        # The ID of each waiting packet, with its segment if it is TCP.
        self.held = []
        self.held_bytes = 0
        # The segment with the highest acknowledgment, for each connection that has one waiting.
        self.latest = {}
        # How many packets were not let through at once.
        self.stalled = 0
        # What arrived during a hold and does not count as delivered.
        self.withheld_packets = 0
        self.withheld_bytes = 0

    def take(self, packet_id, ip):
        length = packets.length(ip)
        self.withheld_packets += 1
        self.withheld_bytes += length
        segment = segment_of(ip)
        is_passing = self._passes(ip, segment)
        if segment and self._has_new_ack(segment, is_passing):
            self.latest[segment.flow] = segment
            if not is_passing:
                self.host.send(segment.bare_ack())
        if is_passing:
            self.queue.accept(packet_id)
            return
        self.stalled += 1
        if self._has_room_for(length):
            self.held.append((packet_id, segment))
            self.held_bytes += length
        else:
            self.queue.drop(packet_id)

    def release(self):
        last = {segment.flow: segment for _, segment in self.held if segment}
        for packet_id, segment in self.held:
            self.queue.accept(packet_id)
            if segment:
                self._copy_if_needed(segment, is_last=segment is last[segment.flow])
        self.withheld_packets -= len(self.held)
        self.withheld_bytes -= self.held_bytes
        self._clear()

    def discard(self):
        for packet_id, _ in self.held:
            self.queue.drop(packet_id)
        self._clear()

    def _passes(self, ip, segment):
        if segment is None:
            return packets.is_neighbor_discovery(ip)
        if segment.size != 0 or segment.has(FIN | RST):
            return False
        return segment.has(ACK) or self.host.listens(segment.port)

    def _has_new_ack(self, segment, is_passing):
        if not segment.is_ordinary():
            return False
        known = self.latest.get(segment.flow)
        if known is None:
            return not is_passing and len(self.latest) < MAX_PACKETS
        if segment.ack == known.ack:
            return segment.window > known.window
        return distance(segment.ack, known.ack) > 0

    def _has_room_for(self, length):
        return len(self.held) < self.max_packets and self.held_bytes + length <= self.max_bytes

    def _copy_if_needed(self, segment, is_last):
        latest = self.latest.get(segment.flow)
        if latest is None:
            return
        if not segment.is_ordinary() or not segment.is_whole():
            return
        is_stale = distance(latest.ack, segment.ack) > STALE_BYTES
        if is_stale or is_last:
            self.host.send(segment.copy_with_ack_of(latest))

    def _clear(self):
        self.held = []
        self.held_bytes = 0
        self.latest = {}
