/**
 * The part of the queue program (nfqueue-source.ts) that holds a link's packets back, and delivers them at once when
 * the link opens. It keeps the programs from hearing each other, but not the two TCPs:
 *
 * - Handshakes and acknowledgments pass, so that the other direction keeps flowing. An acknowledgment that travels with
 *   held data is delivered as a packet of its own. Held data is never acknowledged, so TCP resends whatever is lost.
 * - A SYN waits if nothing listens on its port, because its refusal would make the program back off.
 * - The kernel discards a segment whose acknowledgment is more than a window old (RFC 5961), so a fresh copy follows.
 * - The last segment of each connection is delivered twice, which makes the receiver acknowledge at once. The sender
 *   may be waiting for that with more data, because of Nagle's algorithm or after a timeout.
 */
export const HOLD_SOURCE = String.raw`
FIN, SYN, RST, PSH, ACK = 1, 2, 4, 8, 16
# What one link holds. Later packets are dropped.
MOST_PACKETS, MOST_BYTES = 4096, 4 << 20
# An acknowledgment that is behind by fewer bytes is within any usual window.
STALE_BYTES = 8192

def distance(seq, earlier):
    return (seq - earlier + (1 << 31)) % (1 << 32) - (1 << 31)

def send_tcp(addresses, tcp):
    """Sends a segment from the first address to the second. Its checksum must be zero."""
    summed = addresses + struct.pack("!HH", 6, len(tcp)) + tcp + bytes(len(tcp) % 2)
    struct.pack_into("!H", tcp, 16, -int.from_bytes(summed, "big") % 0xFFFF)
    if len(addresses) == 8:
        # The kernel fills in the length and the checksum.
        family, head = socket.AF_INET, struct.pack("!B7xBB2x", 0x45, 64, 6)
    else:
        family, head = socket.AF_INET6, struct.pack("!B3xHBB", 0x60, len(tcp), 6, 64)
    destination = socket.inet_ntop(family, addresses[len(addresses) // 2:])
    try:
        with socket.socket(family, socket.SOCK_RAW, socket.IPPROTO_RAW) as raw:
            raw.sendto(head + addresses + tcp, socket.MSG_DONTWAIT, (destination, 0))
    except OSError:
        # Like any lost packet, it is made up for when TCP retransmits.
        pass

class Segment:
    def __init__(self, ip, start):
        self.ip, self.start = ip, start
        self.addresses = ip[12:20] if ip[0] >> 4 == 4 else ip[8:40]
        self.flow = self.addresses + ip[start:start + 4]
        self.source_port, self.port = struct.unpack_from("!HH", ip, start)
        self.seq, self.ack, offset, self.flags, self.window = struct.unpack_from("!IIBBH", ip, start + 4)
        self.body = start + (offset >> 4) * 4
        self.size = length(ip) - self.body
        self.end = (self.seq + self.size) % (1 << 32)

    def is_ordinary(self):
        return self.flags & (SYN | RST | ACK) == ACK

    def ahead_of(self, other):
        return distance(self.ack, other.ack)

    def deliver_ack(self):
        # An earlier sequence number would make its timestamp count, and the held segments look outdated (PAWS).
        self.inject(self.body, self.end, ACK, self)

    def deliver_copy(self, latest):
        if len(self.ip) == self.body + self.size:
            self.inject(len(self.ip), self.seq, self.flags, latest)

    def inject(self, end, seq, flags, latest):
        tcp = bytearray(self.ip[self.start:end])
        struct.pack_into("!IIBBHH", tcp, 4, seq, latest.ack, tcp[12], flags, latest.window, 0)
        send_tcp(self.addresses, tcp)

def segment_of(ip):
    if len(ip) < 40:
        return None
    protocol, start = (ip[9], (ip[0] & 15) * 4) if ip[0] >> 4 == 4 else (ip[6], 40)
    return Segment(ip, start) if protocol == 6 and len(ip) >= start + 20 else None

def is_neighbor_discovery(ip):
    return len(ip) > 40 and ip[0] >> 4 == 6 and ip[6] == 58 and 133 <= ip[40] <= 137

def listens(port):
    for name in ("tcp", "tcp6"):
        try:
            with open("/proc/net/" + name, "rb") as table:
                table.readline()
                # Listeners come first.
                for _, local, _, state, *_ in map(bytes.split, table):
                    if state != b"0A":
                        break
                    if int(local[-4:], 16) == port:
                        return True
        except OSError:
            pass
    return False

def passes(ip, segment):
    if segment is None:
        return is_neighbor_discovery(ip)
    if segment.size != 0 or segment.flags & (FIN | RST):
        return False
    return segment.flags & ACK or listens(segment.port)

class Hold:
    def __init__(self, number, most_packets=MOST_PACKETS, most_bytes=MOST_BYTES):
        self.number, self.packets, self.bytes = number, [], 0
        self.most_packets, self.most_bytes = most_packets, most_bytes
        # The segment with the highest acknowledgment, for each connection that has one waiting.
        self.latest = {}
        # What was held, and what arrived during a hold and does not count as delivered.
        self.stalled, self.withheld_packets, self.withheld_bytes = 0, 0, 0

    def take(self, packet, ip):
        self.withheld_packets += 1
        self.withheld_bytes += length(ip)
        segment = segment_of(ip)
        is_passing = passes(ip, segment)
        if segment and segment.is_ordinary():
            self.note_ack(segment, is_passing)
        if is_passing:
            return verdict(self.number, packet, ACCEPT)
        self.stalled += 1
        if len(self.packets) >= self.most_packets or self.bytes + length(ip) > self.most_bytes:
            return verdict(self.number, packet, DROP)
        self.packets.append((packet, length(ip), segment))
        self.bytes += length(ip)

    def note_ack(self, segment, is_passing):
        known = self.latest.get(segment.flow)
        if known is None and (is_passing or len(self.latest) >= MOST_PACKETS):
            return
        if known is None or (segment.ahead_of(known), segment.window) > (0, known.window):
            self.latest[segment.flow] = segment
            if not is_passing:
                segment.deliver_ack()

    def release(self):
        last = {segment.flow: segment for _, _, segment in self.packets if segment}
        for packet, _, segment in self.packets:
            verdict(self.number, packet, ACCEPT)
            latest = self.latest.get(segment.flow) if segment and segment.is_ordinary() else None
            if latest and (latest.ahead_of(segment) > STALE_BYTES or segment is last[segment.flow]):
                segment.deliver_copy(latest)
        self.withheld_packets -= len(self.packets)
        self.withheld_bytes -= self.bytes
        self.packets, self.bytes, self.latest = [], 0, {}

    def discard(self):
        for packet, _, _ in self.packets:
            verdict(self.number, packet, DROP)
        self.packets, self.bytes, self.latest = [], 0, {}
`;
