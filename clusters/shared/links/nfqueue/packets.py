"""Reads and builds IPv4 and IPv6 packets. `ip` is always the bytes of a packet, or only its first bytes."""
import struct

TCP = 6
UDP = 17
ICMPV6 = 58
NEIGHBOR_DISCOVERY_TYPES = range(133, 138)

IPV4_HEADER_BYTES = 20
IPV6_HEADER_BYTES = 40
UDP_HEADER_BYTES = 8
HOP_LIMIT = 64
# The length that is assumed if the kernel did not copy the header.
UNKNOWN_LENGTH = 64


def is_ipv4(ip):
    return ip[0] >> 4 == 4


def protocol(ip):
    return ip[9] if is_ipv4(ip) else ip[6]


def header_length(ip):
    return (ip[0] & 15) * 4 if is_ipv4(ip) else IPV6_HEADER_BYTES


def addresses(ip):
    """The source and the destination."""
    if is_ipv4(ip):
        return ip[12:16], ip[16:20]
    return ip[8:24], ip[24:40]


def length(ip):
    """The length of the whole packet, however little of it was copied."""
    if len(ip) < 6:
        return UNKNOWN_LENGTH
    if is_ipv4(ip):
        return struct.unpack_from("!H", ip, 2)[0]
    return IPV6_HEADER_BYTES + struct.unpack_from("!H", ip, 4)[0]


def is_probe(ip, port):
    if len(ip) < IPV4_HEADER_BYTES + UDP_HEADER_BYTES:
        return False
    if not is_ipv4(ip) or protocol(ip) != UDP:
        return False
    return struct.unpack_from("!H", ip, header_length(ip) + 2)[0] == port


def is_neighbor_discovery(ip):
    if len(ip) <= IPV6_HEADER_BYTES or is_ipv4(ip):
        return False
    return protocol(ip) == ICMPV6 and ip[IPV6_HEADER_BYTES] in NEIGHBOR_DISCOVERY_TYPES


def checksum(data):
    """The Internet checksum (RFC 1071)."""
    padded = data + bytes(len(data) % 2)
    # Modulo 0xFFFF, a number equals the sum of its 16-bit words.
    return -int.from_bytes(padded, "big") % 0xFFFF


def tcp_packet(source, destination, tcp):
    """Puts a TCP segment into a packet and fills in its checksum, which must be zero."""
    pseudo_header = source + destination + struct.pack("!HH", TCP, len(tcp))
    segment = bytearray(tcp)
    struct.pack_into("!H", segment, 16, checksum(pseudo_header + tcp))
    if len(source) == 4:
        # The kernel fills in the length and the checksum of this header.
        header = struct.pack("!B7xBB2x", 0x45, HOP_LIMIT, TCP)
    else:
        header = struct.pack("!B3xHBB", 0x60, len(tcp), TCP, HOP_LIMIT)
    return header + source + destination + segment
