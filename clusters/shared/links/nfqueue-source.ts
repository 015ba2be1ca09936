import { HOLD_SOURCE } from './hold-source.js';
import { MESSAGE_SOURCE } from './message-source.js';

/**
 * The user-space end of the netfilter queues, one per sender. It is written in Python, using only the standard library,
 * because Node.js cannot open netlink sockets. Requests are lines of words, since Debian's minimal Python has no JSON
 * module:
 *
 * - `set`, then for each queue its number, delay and jitter in milliseconds, loss and reorder probabilities, bytes per
 *   second (0 for unlimited), probe port and gate. The gate is `stall` to hold packets, `reset` to discard those that
 *   are held, or `open`. The fields of a `MessageFault` follow: the action or `none`, the share, the most hits, the
 *   rest and the bounds of a hold. The reply is `ready`.
 * - `stats`. The reply is `stats`, then for each queue its number and the fields of `QueueCounts`.
 *
 * For each message that it hits, the program prints `hit`, the queue, the monotonic time and the length of the hold in
 * milliseconds (0 for a cut), 1 for a reply or 0 for a request, the server's port, and the first bytes in hexadecimal.
 * Its arguments, if any, are the only ports whose messages may be hit.
 *
 * The program exits when its input closes. The rules bypass a queue that has no listener.
 */
export const NFQUEUE_SOURCE = String.raw`
import heapq, os, random, select, socket, struct, sys, time

PACKET, VERDICT, CONFIG = 0x300, 0x301, 0x302
DROP, ACCEPT = 0, 1
FAIL_OPEN, GSO = 1, 4
ERROR, SO_RCVBUFFORCE = 2, 33
# A throttled link queues this many seconds of traffic and drops the rest.
LONGEST_QUEUE = 1.0
# How many bytes of a packet the program gets. Large copies would overflow its socket while a link is busy.
HEADERS, SMALL_PACKET, WHOLE_PACKET = 128, 1500, 0xFFFF

sock = socket.socket(16, socket.SOCK_RAW, 12)
try:
    sock.setsockopt(socket.SOL_SOCKET, SO_RCVBUFFORCE, 8 << 20)
except PermissionError:
    # Only the machine's root may exceed net.core.rmem_max.
    sock.setsockopt(socket.SOL_SOCKET, socket.SO_RCVBUF, 8 << 20)
# Suppress errors about kernel buffer overflows. Those packets are simply lost.
sock.setsockopt(270, 5, 1)
sock.bind((0, 0))
sock.setblocking(False)

def say(*words):
    try:
        os.write(1, (" ".join(map(str, words)) + "\n").encode())
    except BrokenPipeError:
        # The agent is gone. The end of the input follows, and releases what is held.
        pass

def attribute(kind, payload):
    size = 4 + len(payload)
    return struct.pack("=HH", size, kind) + payload + b"\0" * (-size % 4)

def message(kind, queue, payload):
    body = struct.pack("!BBH", 0, 0, queue) + payload
    return struct.pack("=IHHII", 16 + len(body), kind, 1, 0, 0) + body

def bind(queue):
    sock.send(message(CONFIG, queue, attribute(1, struct.pack("!BBH", 1, 0, 0))))

def configure(queue, copied, is_idle):
    # Large segments stay whole (GSO). Packets pass a full queue unless it may hold them, so an idle one has no room.
    flags = GSO | FAIL_OPEN if copied == HEADERS else GSO
    sock.send(message(CONFIG, queue, b"".join((
        attribute(2, struct.pack("!IB", copied, 2)),
        attribute(3, struct.pack("!I", 0 if is_idle else 65536)),
        attribute(4, struct.pack("!I", GSO | FAIL_OPEN)),
        attribute(5, struct.pack("!I", flags)),
    ))))

def verdict(queue, packet, what):
    try:
        sock.send(message(VERDICT, queue, attribute(2, struct.pack("!II", what, packet))))
    except BlockingIOError:
        select.select([], [sock], [], 1)
        sock.send(message(VERDICT, queue, attribute(2, struct.pack("!II", what, packet))))

${HOLD_SOURCE}
${MESSAGE_SOURCE}
class Queue:
    def __init__(self, number):
        self.config, self.last, self.free, self.delayed, self.disturbed = {}, 0.0, 0.0, 0, 0
        self.holds, self.hold, self.messages = False, Hold(number), Messages(number)

    def counts(self):
        hold = self.hold
        return self.delayed, self.disturbed, hold.stalled, hold.withheld_packets, hold.withheld_bytes, hold.bytes

queues, heap, order = {}, [], 0

def length(ip):
    if len(ip) >= 4 and ip[0] >> 4 == 4:
        return struct.unpack_from("!H", ip, 2)[0]
    return 40 + struct.unpack_from("!H", ip, 4)[0] if len(ip) >= 6 else 64

def is_probe(ip, port):
    if len(ip) < 28 or ip[0] >> 4 != 4 or ip[9] != 17:
        return False
    return struct.unpack_from("!H", ip, (ip[0] & 15) * 4 + 2)[0] == port

def deliver(number, packet, ip):
    queue = queues[number]
    if queue.messages.takes(packet, ip):
        return
    if not queue.holds:
        verdict(number, packet, ACCEPT)
    elif is_probe(ip, queue.config["probePort"]):
        verdict(number, packet, DROP)
    else:
        queue.hold.take(packet, ip)

def arrived(number, packet, ip):
    global order
    queue = queues.get(number)
    if queue is None:
        return verdict(number, packet, ACCEPT)
    config, now = queue.config, time.monotonic()
    counts = 0 if is_probe(ip, config.get("probePort", 0)) else 1
    if random.random() < config.get("lossRate", 0):
        queue.disturbed += counts
        return verdict(number, packet, DROP)
    due = now + (config.get("delayMs", 0) + random.random() * config.get("jitterMs", 0)) / 1000
    rate = config.get("bytesPerSecond")
    if rate:
        begin = max(due, queue.free)
        if begin - due > LONGEST_QUEUE:
            queue.delayed += counts
            return verdict(number, packet, DROP)
        queue.free = begin + length(ip) / rate
        due = queue.free
    if random.random() < config.get("reorderRate", 0):
        queue.disturbed += counts
        due += 0.015 + random.random() * 0.03
    else:
        # Preserve order unless reordering was requested.
        due = queue.last = max(due, queue.last)
    if due - now < 0.0002:
        return deliver(number, packet, ip)
    queue.delayed += counts
    order += 1
    heapq.heappush(heap, (due, order, number, packet, ip))

def received(data):
    at = 0
    while at + 20 <= len(data):
        size, kind = struct.unpack_from("=IH", data, at)
        if size < 20:
            return
        if kind == ERROR and size >= 26:
            code, _, request = struct.unpack_from("=iIH", data, at + 16)
            if code != 0 and request == CONFIG:
                sys.exit("cannot bind a netfilter queue: " + os.strerror(-code))
        if kind == PACKET:
            number = struct.unpack_from("!H", data, at + 18)[0]
            packet, ip, field = None, b"", at + 20
            while field + 4 <= at + size:
                length_, what = struct.unpack_from("=HH", data, field)
                if length_ < 4:
                    break
                if what & 0x7FFF == 1:
                    packet = struct.unpack_from("!I", data, field + 4)[0]
                elif what & 0x7FFF == 10:
                    ip = data[field + 4:field + length_]
                field += (length_ + 3) & ~3
            if packet is not None:
                arrived(number, packet, ip)
        at += (size + 3) & ~3

def read_packets():
    for _ in range(256):
        try:
            received(sock.recv(1 << 17))
        except OSError:
            break

NAMES = ("delayMs", "jitterMs", "lossRate", "reorderRate", "bytesPerSecond", "probePort")

def set_queue(number, values, gate, message_fault):
    if number not in queues:
        queues[number] = Queue(number)
        bind(number)
    queue, config = queues[number], dict(zip(NAMES, map(float, values)))
    if config != queue.config:
        # Delayed packets stay ahead of later ones.
        queue.config, queue.free = config, 0.0
    may_release = queue.holds or queue.messages.is_active()
    if may_release:
        read_packets()
    queue.messages.set(message_fault, gate)
    queue.holds = gate == b"stall"
    if may_release and not queue.holds:
        queue.hold.discard() if gate == b"reset" else queue.hold.release()
        # Once the queue is idle, new packets would overtake those that have arrived meanwhile.
        read_packets()
    if queue.holds:
        configure(number, WHOLE_PACKET, False)
    elif queue.messages.is_active():
        configure(number, SMALL_PACKET, False)
    else:
        configure(number, HEADERS, not any(config[name] for name in NAMES[:-1]))

def handle(line):
    what, *words = line.split()
    if what == b"set":
        for at in range(0, len(words), 14):
            set_queue(int(words[at]), words[at + 1:at + 7], words[at + 7], words[at + 8:at + 14])
        say("ready")
    if what == b"stats":
        say("stats", *(count for number, queue in queues.items() for count in (number, *queue.counts())))

def time_to_wait():
    times = [due for queue in queues.values() for due in queue.messages.due_times()]
    if heap:
        times.append(heap[0][0])
    return max(0.0, min(times) - time.monotonic()) if times else None

text = b""
while True:
    ready, _, _ = select.select([sock, 0], [], [], time_to_wait())
    if sock in ready:
        read_packets()
    if 0 in ready:
        chunk = os.read(0, 65536)
        if not chunk:
            # Release held packets, which would otherwise be lost with the queues.
            for queue in queues.values():
                queue.messages.release_until(float("inf"))
                queue.hold.release()
            for _, _, number, packet, _ in sorted(heap):
                verdict(number, packet, ACCEPT)
            break
        *lines, text = (text + chunk).split(b"\n")
        for line in lines:
            handle(line)
    now = time.monotonic()
    while heap and heap[0][0] <= now:
        deliver(*heapq.heappop(heap)[2:])
    for queue in queues.values():
        queue.messages.release_due()
`;
