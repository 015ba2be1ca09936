"""Reads from a suspended system call what it would reach. The result has the form of `Attempt` in kernel-fence.ts."""
from __future__ import annotations

import ctypes
import ipaddress
import os
import socket
import stat
import struct

from seccomp import FOREIGN_CALL, Call

AT_FDCWD = -100
PATH_MAX = 4096
ADDRESS_MAX = 128
# The address and its length, and the vectors and their number. See `msghdr` in send(2).
MESSAGE = struct.Struct('QI4xQQ24x')
BATCHED_MESSAGE_SIZE, MAX_MESSAGES = MESSAGE.size + 8, 1024
# glibc and musl connect UDP sockets to these ports to sort the addresses of a name.
SORTING_PORTS = (0, 65535)
# For each path of a call, the argument with the folder that it is relative to, and the argument with the path.
PATHS: dict[str, list[tuple[int | None, int]]] = {
    'open': [(None, 0)],
    'creat': [(None, 0)],
    'truncate': [(None, 0)],
    'unlink': [(None, 0)],
    'rmdir': [(None, 0)],
    'rename': [(None, 0), (None, 1)],
    'openat': [(0, 1)],
    'unlinkat': [(0, 1)],
    'renameat': [(0, 1), (2, 3)],
    'renameat2': [(0, 1), (2, 3)],
}
FOLLOWING_LINKS = ('open', 'creat', 'truncate', 'openat')


def attempts_of(call: Call) -> list[dict[str, object]]:
    """A call that reaches nothing, such as one that makes a new file, has none. Raises OSError if it is unreadable."""
    if call.name == FOREIGN_CALL:
        return [{'kind': '32-bit', 'program': program_of(call)}]
    if call.name in ('connect', 'sendto', 'sendmsg', 'sendmmsg'):
        return [attempt for name in names_in(call) for attempt in connection_of(call, *name)]
    if call.name in ('listen', 'bind'):
        is_server = call.name == 'listen' or b'UDP' in protocol_of(call)
        return [{'kind': 'listen', 'inode': str(os.stat(descriptor_of(call)).st_ino)}] if is_server else []
    places = [place_of(call, folder, path) for folder, path in PATHS[call.name]]
    return [{'kind': 'file', 'path': real_path_of(place, call)} for place in places if is_changed(place, call)]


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


def place_of(call: Call, folder: int | None, path: int) -> str:
    descriptor = AT_FDCWD if folder is None else signed(call.arguments[folder])
    return as_seen_by(call, descriptor, read(call, call.arguments[path], PATH_MAX))


def as_seen_by(call: Call, descriptor: int, name: bytes) -> str:
    """A path by which this process reaches what the caller means."""
    process = f'/proc/{call.thread}/'
    path = os.fsdecode(name.partition(b'\0')[0])
    for own, theirs in (('/proc/self/', process), ('/dev/fd/', process + 'fd/')):
        if path.startswith(own):
            return theirs + path[len(own):]
    return os.path.join(process, 'cwd' if descriptor == AT_FDCWD else f'fd/{descriptor}', path)


def real_path_of(place: str, call: Call) -> str:
    if call.name in FOLLOWING_LINKS or not os.path.islink(place):
        return os.path.realpath(place)
    return os.path.join(os.path.realpath(os.path.dirname(place)), os.path.basename(place))


def is_changed(place: str, call: Call) -> bool:
    """Whether the call would change an existing file or link there, or move or remove a folder."""
    try:
        mode = os.stat(place, follow_symlinks=call.name in FOLLOWING_LINKS).st_mode
        if stat.S_ISDIR(mode):
            return call.name.startswith('rename') or (call.name in ('rmdir', 'unlinkat') and not os.listdir(place))
    except OSError:
        return False
    return stat.S_ISREG(mode) or stat.S_ISLNK(mode)


def read(call: Call, pointer: int, length: int) -> bytes:
    """Returns fewer bytes if the caller's memory ends earlier."""
    memory = os.open(f'/proc/{call.thread}/mem', os.O_RDONLY)
    try:
        return os.pread(memory, length, ctypes.c_long(pointer).value)
    finally:
        os.close(memory)


def signed(argument: int) -> int:
    return ctypes.c_int(argument).value
