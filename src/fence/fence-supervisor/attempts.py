"""Reads from a suspended system call what it would reach. The result has the form of `Attempt` in kernel-fence.ts."""
from __future__ import annotations

import ctypes
import ipaddress
import os
import socket
import stat
import struct

from seccomp import Call

AT_FDCWD = -100
PATH_MAX = 4096
ADDRESS_MAX = 128
# For each path of a call, the argument with the folder that it is relative to, and the argument with the path.
PATHS: dict[str, list[tuple[int | None, int]]] = {
    'open': [(None, 0)],
    'creat': [(None, 0)],
    'truncate': [(None, 0)],
    'unlink': [(None, 0)],
    'rename': [(None, 0), (None, 1)],
    'openat': [(0, 1)],
    'unlinkat': [(0, 1)],
    'renameat': [(0, 1), (2, 3)],
    'renameat2': [(0, 1), (2, 3)],
}
FOLLOWING_LINKS = ('open', 'creat', 'truncate', 'openat')


def attempts_of(call: Call) -> list[dict[str, object]]:
    """A call that reaches nothing, such as one that makes a new file, has none. Raises OSError if it is unreadable."""
    if call.name == 'connect':
        return connection_of(call)
    if call.name == 'listen':
        return [{'kind': 'listen', 'inode': str(os.stat(f'/proc/{call.thread}/fd/{signed(call.arguments[0])}').st_ino)}]
    places = [place_of(call, folder, path) for folder, path in PATHS[call.name]]
    return [{'kind': 'file', 'path': os.path.realpath(place)} for place in places if is_changed(place, call)]


def connection_of(call: Call) -> list[dict[str, object]]:
    descriptor, pointer, length = call.arguments[:3]
    address = read(call, pointer, min(signed(length), ADDRESS_MAX)).ljust(ADDRESS_MAX, b'\0')
    family = struct.unpack_from('H', address)[0]
    if family == socket.AF_UNIX:
        return socket_at(call, address[2:])
    if family not in (socket.AF_INET, socket.AF_INET6):
        return []
    protocol = os.getxattr(f'/proc/{call.thread}/fd/{signed(descriptor)}', 'system.sockprotoname')
    if b'TCP' not in protocol:
        return []
    port = struct.unpack_from('!H', address, 2)[0]
    program = os.path.basename(os.readlink(f'/proc/{call.thread}/exe'))
    return [{'kind': 'tcp', 'host': host_in(family, address), 'port': port, 'program': program}]


def host_in(family: int, address: bytes) -> str:
    if family == socket.AF_INET:
        return str(ipaddress.IPv4Address(address[4:8]))
    host = ipaddress.IPv6Address(address[8:24])
    return str(host.ipv4_mapped or host)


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


def is_changed(place: str, call: Call) -> bool:
    """Whether the call would change an existing file there, or move a folder with all its files."""
    try:
        mode = os.stat(place, follow_symlinks=call.name in FOLLOWING_LINKS).st_mode
    except OSError:
        return False
    return stat.S_ISREG(mode) or (stat.S_ISDIR(mode) and call.name.startswith('rename'))


def read(call: Call, pointer: int, length: int) -> bytes:
    """Returns fewer bytes if the caller's memory ends earlier."""
    memory = os.open(f'/proc/{call.thread}/mem', os.O_RDONLY)
    try:
        return os.pread(memory, length, ctypes.c_long(pointer).value)
    finally:
        os.close(memory)


def signed(argument: int) -> int:
    return ctypes.c_int(argument).value
