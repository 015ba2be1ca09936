"""Reads from a suspended system call what it would reach. The result has the form of `Attempt` in kernel-fence.ts."""
from __future__ import annotations

import ctypes
import ipaddress
import os
import socket
import struct

from seccomp import FOREIGN_CALL, Call

AT_FDCWD = -100
ADDRESS_MAX = 128
POINTER_SIZE = 8
# The address and its length, and the vectors and their number. See `msghdr` in send(2).
MESSAGE = struct.Struct('QI4xQQ24x')
BATCHED_MESSAGE_SIZE, MAX_MESSAGES = MESSAGE.size + 8, 1024
# glibc and musl connect UDP sockets to these ports to sort the addresses of a name.
SORTING_PORTS = (0, 65535)


def attempts_of(call: Call) -> list[dict[str, object]]:
    """A call that reaches nothing has none. Raises OSError if it is unreadable. `files.py` reads the other calls."""
    if call.name == FOREIGN_CALL:
        return [{'kind': '32-bit', 'program': program_of(call)}]
    if call.name in ('connect', 'sendto', 'sendmsg', 'sendmmsg'):
        return [attempt for name in names_in(call) for attempt in connection_of(call, *name)]
    is_server = call.name == 'listen' or b'UDP' in protocol_of(call)
    return [{'kind': 'listen', 'inode': str(os.stat(descriptor_of(call)).st_ino)}] if is_server else []


def is_plain_send(call: Call) -> bool:
    """Whether it is a `sendmsg` without an address, as on TCP. The filter cannot see that, and these calls are many."""
    try:
        return call.name == 'sendmsg' and not any(read(call, call.arguments[1], POINTER_SIZE))
    except OSError:
        return False


def names_in(call: Call) -> list[tuple[int, ...]]:
    """The pointer to each address of the call, with its length."""
    if call.name in ('connect', 'sendto'):
        return [call.arguments[1:3] if call.name == 'connect' else call.arguments[4:6]]
    return [message[:2] for message in messages_of(call).values()]


def messages_of(call: Call) -> dict[int, tuple[int, ...]]:
    """The headers of `sendmsg` or `sendmmsg`, by their places in the caller's memory."""
    count = 1 if call.name == 'sendmsg' else min(signed(call.arguments[2]), MAX_MESSAGES)
    starts = [call.arguments[1] + number * BATCHED_MESSAGE_SIZE for number in range(count)]
    return {start: MESSAGE.unpack(read(call, start, MESSAGE.size).ljust(MESSAGE.size, b'\0')) for start in starts}


def connection_of(call: Call, pointer: int, length: int) -> list[dict[str, object]]:
    if pointer == 0:
        return []
    name = name_at(call, pointer, length)
    family = struct.unpack_from('H', name)[0]
    if family == socket.AF_UNIX:
        return socket_at(call, name[2:])
    if family not in (socket.AF_INET, socket.AF_INET6):
        return []
    host, port = address_of(call, pointer, length)
    place = {'host': host, 'port': port, 'program': program_of(call)}
    protocol = protocol_of(call)
    if b'TCP' in protocol:
        return [{'kind': 'tcp', **place}]
    if b'UDP' not in protocol or port in SORTING_PORTS:
        return []
    return [{'kind': 'udp', **place, 'sends': call.name != 'connect'}]


def name_at(call: Call, pointer: int, length: int) -> bytes:
    return read(call, pointer, max(0, min(signed(length), ADDRESS_MAX))).ljust(ADDRESS_MAX, b'\0')


def address_of(call: Call, pointer: int, length: int) -> tuple[str, int]:
    name = name_at(call, pointer, length)
    port = struct.unpack_from('!H', name, 2)[0]
    if struct.unpack_from('H', name)[0] == socket.AF_INET:
        return str(ipaddress.IPv4Address(name[4:8])), port
    host = ipaddress.IPv6Address(name[8:24])
    return str(host.ipv4_mapped or host), port


def descriptor_of(call: Call) -> str:
    return f'/proc/{call.thread}/fd/{signed(call.arguments[0])}'


def protocol_of(call: Call) -> bytes:
    return os.getxattr(descriptor_of(call), 'system.sockprotoname')


def program_of(call: Call) -> str:
    return os.path.basename(os.readlink(f'/proc/{call.thread}/exe'))


def socket_at(call: Call, name: bytes) -> list[dict[str, object]]:
    if name.startswith(b'\0'):
        return [{'kind': 'socket', 'path': '@' + os.fsdecode(name.strip(b'\0'))}]
    place = as_seen_by(call, AT_FDCWD, name)
    return [{'kind': 'socket', 'path': os.path.realpath(place)}] if os.path.exists(place) else []


def as_seen_by(call: Call, descriptor: int, name: bytes) -> str:
    """A path by which this process reaches what the caller means."""
    process = f'/proc/{call.thread}/'
    path = os.fsdecode(name.partition(b'\0')[0])
    for own, theirs in (('/proc/self/', process), ('/dev/fd/', process + 'fd/')):
        if path.startswith(own):
            return theirs + path[len(own):]
    return os.path.join(process, 'cwd' if descriptor == AT_FDCWD else f'fd/{descriptor}', path)


def read(call: Call, pointer: int, length: int) -> bytes:
    """Returns fewer bytes if the caller's memory ends earlier."""
    memory = os.open(f'/proc/{call.thread}/mem', os.O_RDONLY)
    try:
        return os.pread(memory, length, ctypes.c_long(pointer).value)
    finally:
        os.close(memory)


def signed(argument: int) -> int:
    return ctypes.c_int(argument).value
