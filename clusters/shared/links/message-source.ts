/**
 * The part of the queue program (nfqueue-source.ts) that cuts or holds single messages. It sees only the direction of a
 * connection that leads to its own node, and needs no handshake, so it also hits connections that were opened earlier.
 *
 * - A message begins where the acknowledgment number has moved, because the other end has then sent data in between.
 *   If that number stands still, the connection is one-way, and every write begins a message.
 * - A cut drops the segment and sends both ends a reset. TCP accepts a reset only with the exact sequence number
 *   (RFC 5961), which data in flight can outdate, so every later segment is dropped and answered in the same way.
 * - A hold works like that of a whole link (hold-source.ts), but for one connection.
 * - While the link itself is cut, nothing is hit and nothing is released.
 */
export const MESSAGE_SOURCE = String.raw`
# How many connections of a link are remembered and held, and what is held of each. TCP resends the rest.
MOST_FLOWS, MOST_HOLDS, FLOW_PACKETS, FLOW_BYTES = 4096, 128, 256, 512 << 10
# Writes that follow the start of a message within this many seconds belong to it.
ONE_MESSAGE = 0.1
HEAD_BYTES = 200
# If any are given, connections without one of these ports are left alone.
OWN_PORTS = set(map(int, sys.argv[1:]))

def send_reset(addresses, source, destination, seq):
    send_tcp(addresses, bytearray(struct.pack("!HHIIBBHI", source, destination, seq, 0, 5 << 4, RST, 0, 0)))

def reset_both_ends(segment):
    # The receiver expects the second number if the segment repeats what arrived before the fault.
    for seq in {segment.seq, segment.end}:
        send_reset(segment.addresses, segment.source_port, segment.port, seq)
    half = len(segment.addresses) // 2
    send_reset(segment.addresses[half:] + segment.addresses[:half], segment.port, segment.source_port, segment.ack)

class Flow:
    """One direction of one connection."""

    def __init__(self, syn=None):
        self.first_seq = syn.seq if syn else None
        self.is_reply = bool(syn.flags & ACK) if syn else None
        # The end of the data so far, its acknowledgment number, and when that last moved.
        self.end, self.ack, self.turned_at = None, None, 0.0
        self.is_pushed, self.is_cut = False, False

    def advance(self, segment, now):
        """Notes a segment with data, and returns whether it begins a message."""
        if self.end is not None and distance(segment.end, self.end) <= 0:
            return False
        is_next = self.end in (None, segment.seq)
        has_turned = segment.ack != self.ack
        is_new_write = self.is_pushed and now - self.turned_at > ONE_MESSAGE
        if has_turned:
            self.ack, self.turned_at = segment.ack, now
        self.end, self.is_pushed = segment.end, bool(segment.flags & PSH)
        return is_next and (has_turned or is_new_write)

class MessageHold(Hold):
    def __init__(self, number, seq, due):
        super().__init__(number, FLOW_PACKETS, FLOW_BYTES)
        self.seq, self.due = seq, due

    def is_overtaken_by(self, segment):
        # A sender's own reset follows its data. One that does not is a cut of the other direction.
        return segment.flags & RST and distance(segment.seq, self.seq) <= 0

class Messages:
    """The fault for the messages on one link."""

    def __init__(self, number):
        self.number, self.gate, self.words = number, b"open", None
        self.action, self.share, self.rest_ms, self.hold_ms = b"none", 0.0, 0.0, None
        self.hits_left, self.rests_until = 0, 0.0
        # Both are by connection. The flow that has been silent for longest comes first.
        self.flows, self.holds = {}, {}

    def is_active(self):
        return self.action != b"none" or bool(self.holds)

    def set(self, words, gate):
        if words != self.words:
            self.words, self.action, self.rests_until = words, words[0], 0.0
            self.share, self.hits_left, self.rest_ms, *self.hold_ms = map(float, words[1:])
            for hold in self.holds.values():
                hold.due = 0.0
        if self.action == b"none":
            self.flows = {}
        self.gate = gate
        if gate == b"reset":
            while self.holds:
                self.holds.popitem()[1].discard()
        self.release_due()

    def due_times(self):
        return [hold.due for hold in self.holds.values()] if self.gate == b"open" else []

    def release_due(self):
        if self.holds and self.gate == b"open":
            self.release_until(time.monotonic())

    def release_until(self, limit):
        for key in [key for key, hold in self.holds.items() if hold.due <= limit]:
            self.holds.pop(key).release()

    def takes(self, packet, ip):
        """Returns whether the packet has been dealt with."""
        segment = segment_of(ip) if self.is_active() else None
        if segment is None:
            return False
        if OWN_PORTS and OWN_PORTS.isdisjoint((segment.port, segment.source_port)):
            return False
        flow, now = self.flow_of(segment), time.monotonic()
        begins = segment.size > 0 and segment.is_ordinary() and flow.advance(segment, now)
        hold = self.holds.get(segment.flow)
        if flow.is_cut and not segment.flags & RST:
            self.cut(packet, segment)
        elif hold and not hold.is_overtaken_by(segment):
            hold.take(packet, ip)
        elif begins and self.may_hit(now) and random.random() < self.share:
            self.hit(packet, segment, flow, now)
        else:
            return False
        return True

    def flow_of(self, segment):
        flow = self.flows.pop(segment.flow, None) or Flow()
        if segment.flags & SYN and segment.seq != flow.first_seq:
            flow = Flow(segment)
        if len(self.flows) >= MOST_FLOWS:
            del self.flows[next(iter(self.flows))]
        self.flows[segment.flow] = flow
        return flow

    def may_hit(self, now):
        if self.gate != b"open" or len(self.holds) >= MOST_HOLDS:
            return False
        return self.hits_left >= 1 and now >= self.rests_until

    def cut(self, packet, segment):
        verdict(self.number, packet, DROP)
        reset_both_ends(segment)

    def hit(self, packet, segment, flow, now):
        self.hits_left -= 1
        self.rests_until = now + self.rest_ms / 1000
        if self.action == b"cut":
            flow.is_cut, hold_ms = True, 0
            self.cut(packet, segment)
        else:
            least, most = self.hold_ms
            hold_ms = least * (most / least) ** random.random()
            hold = self.holds[segment.flow] = MessageHold(self.number, segment.seq, now + hold_ms / 1000)
            hold.take(packet, segment.ip)
        if flow.is_reply is None:
            flow.is_reply = not listens(segment.port)
        port = segment.source_port if flow.is_reply else segment.port
        head = segment.ip[segment.body:segment.body + min(segment.size, HEAD_BYTES)]
        say("hit", self.number, now * 1000, hold_ms, int(flow.is_reply), port, head.hex())
`;
