"""The kernel's protocol for netfilter queues. See linux/netlink.h and linux/netfilter/nfnetlink_queue.h."""
import os
import select
import socket
import struct

NETLINK_NETFILTER = 12
SOL_NETLINK = 270
NETLINK_NO_ENOBUFS = 5
SO_RCVBUFFORCE = 33

NLM_F_REQUEST = 1
NLMSG_ERROR = 2
# The high byte names the subsystem of the queues.
MSG_PACKET = 0x300
MSG_VERDICT = 0x301
MSG_CONFIG = 0x302

NLA_F_NESTED = 0x8000
NFQA_PACKET_HDR = 1
NFQA_VERDICT_HDR = 2
NFQA_PAYLOAD = 10

NFQA_CFG_CMD = 1
NFQA_CFG_PARAMS = 2
NFQA_CFG_QUEUE_MAXLEN = 3
NFQA_CFG_MASK = 4
NFQA_CFG_FLAGS = 5

NFQNL_CFG_CMD_BIND = 1
NFQNL_COPY_PACKET = 2
NFQA_CFG_F_FAIL_OPEN = 1
NFQA_CFG_F_GSO = 4

NF_DROP = 0
NF_ACCEPT = 1

# A message has netlink's header, then netfilter's with the queue's number, then attributes.
NETLINK_HEADER_BYTES = 16
BOTH_HEADERS_BYTES = 20
ATTRIBUTE_HEADER_BYTES = 4
# An error has its code, followed by the length and type of the request that failed.
ERROR = struct.Struct("=iIH")

SOCKET_BUFFER_BYTES = 8 << 20
MAX_READ_BYTES = 1 << 17
MAX_QUEUED_PACKETS = 65536


class BindError(Exception):
    """The kernel has refused to bind or configure a queue."""


def open_socket():
    sock = socket.socket(socket.AF_NETLINK, socket.SOCK_RAW, NETLINK_NETFILTER)
    try:
        sock.setsockopt(socket.SOL_SOCKET, SO_RCVBUFFORCE, SOCKET_BUFFER_BYTES)
    except PermissionError:
        # Only the machine's root may exceed net.core.rmem_max.
        sock.setsockopt(socket.SOL_SOCKET, socket.SO_RCVBUF, SOCKET_BUFFER_BYTES)
    # Suppress errors about kernel buffer overflows. Those packets are simply lost.
    sock.setsockopt(SOL_NETLINK, NETLINK_NO_ENOBUFS, 1)
    sock.bind((0, 0))
    sock.setblocking(False)
    return sock


class Netlink:
    def __init__(self, sock):
        self.sock = sock

    def queue(self, number):
        return Queue(self.sock, number)

    def receive(self):
        """Yields the queue's number, the ID and the bytes of each packet of one read. Raises OSError if none waits."""
        for kind, message in _messages_in(self.sock.recv(MAX_READ_BYTES)):
            if kind == NLMSG_ERROR:
                _raise_if_refused(message)
            if kind != MSG_PACKET:
                continue
            attributes = _attributes_of(message)
            if NFQA_PACKET_HDR in attributes:
                number = struct.unpack_from("!2xH", message, NETLINK_HEADER_BYTES)[0]
                packet_id = struct.unpack_from("!I", attributes[NFQA_PACKET_HDR])[0]
                yield number, packet_id, attributes.get(NFQA_PAYLOAD, b"")


class Queue:
    """A queue in the kernel, where each packet waits until it is accepted or dropped."""

    def __init__(self, sock, number):
        self.sock = sock
        self.number = number

    def bind(self):
        self._send(MSG_CONFIG, _attribute(NFQA_CFG_CMD, "!B3x", NFQNL_CFG_CMD_BIND))

    def configure(self, copied_bytes, passes_if_full=False, has_room=True):
        # Large segments stay whole.
        flags = NFQA_CFG_F_GSO
        if passes_if_full:
            flags |= NFQA_CFG_F_FAIL_OPEN
        attributes = [
            _attribute(NFQA_CFG_PARAMS, "!IB", copied_bytes, NFQNL_COPY_PACKET),
            _attribute(NFQA_CFG_QUEUE_MAXLEN, "!I", MAX_QUEUED_PACKETS if has_room else 0),
            _attribute(NFQA_CFG_MASK, "!I", NFQA_CFG_F_GSO | NFQA_CFG_F_FAIL_OPEN),
            _attribute(NFQA_CFG_FLAGS, "!I", flags),
        ]
        self._send(MSG_CONFIG, b"".join(attributes))

    def accept(self, packet_id):
        self._send(MSG_VERDICT, _attribute(NFQA_VERDICT_HDR, "!II", NF_ACCEPT, packet_id))

    def drop(self, packet_id):
        self._send(MSG_VERDICT, _attribute(NFQA_VERDICT_HDR, "!II", NF_DROP, packet_id))

    def _send(self, kind, attributes):
        header = struct.pack("=IHH8x", BOTH_HEADERS_BYTES + len(attributes), kind, NLM_F_REQUEST)
        message = header + struct.pack("!2xH", self.number) + attributes
        try:
            self.sock.send(message)
        except BlockingIOError:
            select.select([], [self.sock], [], 1)
            self.sock.send(message)


def _padding(size):
    return -size % 4


def _attribute(kind, layout, *values):
    payload = struct.pack(layout, *values)
    size = ATTRIBUTE_HEADER_BYTES + len(payload)
    return struct.pack("=HH", size, kind) + payload + bytes(_padding(size))


def _messages_in(data):
    at = 0
    while at + BOTH_HEADERS_BYTES <= len(data):
        size, kind = struct.unpack_from("=IH", data, at)
        if size < BOTH_HEADERS_BYTES:
            return
        yield kind, data[at:at + size]
        at += size + _padding(size)


def _attributes_of(message):
    attributes = {}
    at = BOTH_HEADERS_BYTES
    while at + ATTRIBUTE_HEADER_BYTES <= len(message):
        size, kind = struct.unpack_from("=HH", message, at)
        if size < ATTRIBUTE_HEADER_BYTES:
            break
        attributes[kind & ~NLA_F_NESTED] = message[at + ATTRIBUTE_HEADER_BYTES:at + size]
        at += size + _padding(size)
    return attributes


def _raise_if_refused(message):
    if len(message) < NETLINK_HEADER_BYTES + ERROR.size:
        return
    code, _, request = ERROR.unpack_from(message, NETLINK_HEADER_BYTES)
    if code != 0 and request == MSG_CONFIG:
        raise BindError(os.strerror(-code))
