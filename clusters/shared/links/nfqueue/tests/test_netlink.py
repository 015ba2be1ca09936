import errno
import struct
import unittest
from unittest.mock import Mock

from netlink import MSG_CONFIG, MSG_PACKET, MSG_VERDICT, NLMSG_ERROR, BindError, Netlink


def message(kind, body):
    return struct.pack("=IHHII", 16 + len(body), kind, 1, 0, 0) + body + bytes(-len(body) % 4)


def queued(number, packet_id, ip):
    packet_header = struct.pack("=HH", 11, 1) + struct.pack("!I4x", packet_id)
    payload = struct.pack("=HH", 4 + len(ip), 10) + ip
    return message(MSG_PACKET, struct.pack("!I", number) + packet_header + payload)


def refusal_of(kind):
    return message(NLMSG_ERROR, struct.pack("=i", -errno.EPERM) + message(kind, b""))


def received(data):
    return list(Netlink(Mock(recv=lambda _: data)).receive())


class Protocol(unittest.TestCase):
    def test_splits_a_read_into_packets_without_their_padding(self):
        self.assertEqual(received(queued(1, 7, b"odd") + queued(300, 8, b"even")), [(1, 7, b"odd"), (300, 8, b"even")])

    def test_fails_on_a_refused_queue_but_not_on_a_refused_verdict(self):
        self.assertEqual(received(refusal_of(MSG_VERDICT)), [])
        with self.assertRaisesRegex(BindError, "not permitted"):
            received(refusal_of(MSG_CONFIG))

    def test_sends_verdicts(self):
        sent = []
        queue = Netlink(Mock(send=sent.append)).queue(3)
        queue.drop(7)
        queue.accept(8)
        start = struct.pack("!I", 3) + struct.pack("=HH", 12, 2)
        drop = message(MSG_VERDICT, start + struct.pack("!II", 0, 7))
        accept = message(MSG_VERDICT, start + struct.pack("!II", 1, 8))
        self.assertEqual(sent, [drop, accept])
