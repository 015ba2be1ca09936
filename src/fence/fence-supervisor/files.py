"""Reads from a suspended system call which of the user's files it would change."""
from __future__ import annotations

import ctypes
import errno
import os
import stat
import struct
from typing import NamedTuple

from attempts import AT_FDCWD, as_seen_by, read, signed
from seccomp import NUMBERS, Call, libc

PATH_MAX = 4096
NO_FOLLOW, EMPTY_PATH = 0x100, 0x1000
RENAME_NO_REPLACE = 1
# The fields of `Status` in the structure of statx(2), after the mask that says which of them are known.
STATUS = struct.Struct('I12xIIIH50xqI164x')
BASIC_FIELDS, BIRTH_FIELD = 0x7FF, 0x800
UNCHANGED_ID = -1


class Target(NamedTuple):
    """What a call changes, and which of its arguments say where. A new mode or owner comes right after these."""
    part: str
    # A folder that the path is relative to, or the file itself if there is no path.
    descriptor: int | None
    path: int | None
    follows_links: bool = True
    flags: int | None = None


class Status(NamedTuple):
    links: int
    user: int
    group: int
    mode: int
    # It is 0 if the file system does not record it.
    birth_ms: float


TARGETS = {
    **dict.fromkeys(('open', 'creat', 'truncate'), [Target('contents', None, 0)]),
    'openat': [Target('contents', 0, 1)],
    **dict.fromkeys(('unlink', 'rmdir'), [Target('name', None, 0, False)]),
    'unlinkat': [Target('name', 0, 1, False)],
    'rename': [Target('name', None, 0, False), Target('name', None, 1, False)],
    **dict.fromkeys(('renameat', 'renameat2'), [Target('name', 0, 1, False), Target('name', 2, 3, False)]),
    'chmod': [Target('mode', None, 0)],
    'fchmod': [Target('mode', 0, None)],
    'fchmodat': [Target('mode', 0, 1)],
    'fchmodat2': [Target('mode', 0, 1, flags=3)],
    'chown': [Target('owner', None, 0)],
    'lchown': [Target('owner', None, 0, False)],
    'fchown': [Target('owner', 0, None)],
    'fchownat': [Target('owner', 0, 1, flags=4)],
    # An access control list is such an attribute, and sets the mode too.
    **dict.fromkeys(('setxattr', 'removexattr'), [Target('attributes', None, 0)]),
    **dict.fromkeys(('lsetxattr', 'lremovexattr'), [Target('attributes', None, 0, False)]),
    **dict.fromkeys(('fsetxattr', 'fremovexattr'), [Target('attributes', 0, None)]),
}


def changes_of(call: Call, own_since_ms: float) -> list[dict[str, object]]:
    """Leaves out the files that were made since that time. Raises OSError if the call is unreadable."""
    targets = TARGETS[call.name]
    if call.name == 'renameat2' and call.arguments[4] & RENAME_NO_REPLACE:
        targets = targets[:1]
    changes: list[dict[str, object]] = []
    for target in targets:
        place, follows_links = place_of(call, target)
        status = status_of(place, follows_links)
        if status is None or status.birth_ms >= own_since_ms or not is_changed(call, target, place, status):
            continue
        path = real_path_of(place, follows_links)
        # A pipe or a deleted file may have a descriptor, but has no name.
        if status.links > 0 and os.path.lexists(path):
            changes.append({'kind': 'file', 'path': path})
    return changes


def place_of(call: Call, target: Target) -> tuple[str, bool]:
    """A path by which this process reaches the target, and whether to follow a link at its end."""
    descriptor = AT_FDCWD if target.descriptor is None else signed(call.arguments[target.descriptor])
    flags = 0 if target.flags is None else call.arguments[target.flags]
    name = b'\0' if target.path is None else read(call, call.arguments[target.path], PATH_MAX)
    if name.startswith(b'\0'):
        is_descriptor = target.path is None or flags & EMPTY_PATH
        return as_seen_by(call, descriptor, name).rstrip('/') if is_descriptor else '', True
    return as_seen_by(call, descriptor, name), target.follows_links and not flags & NO_FOLLOW


def status_of(place: str, follows_links: bool) -> Status | None:
    """Returns None if nothing is there. `os.stat` lacks the time of birth."""
    buffer = ctypes.create_string_buffer(STATUS.size)
    flags = 0 if follows_links else NO_FOLLOW
    if libc.syscall(NUMBERS['statx'], AT_FDCWD, os.fsencode(place), flags, BASIC_FIELDS | BIRTH_FIELD, buffer) != 0:
        if ctypes.get_errno() == errno.EACCES and place.startswith('/proc/'):
            # This raises PermissionError if it is the process that is closed to us, and not a folder on the way.
            os.readlink('/'.join(place.split('/')[:3]) + '/cwd')
        return None
    known, links, user, group, mode, seconds, nanoseconds = STATUS.unpack(buffer)
    return Status(links, user, group, mode, seconds * 1e3 + nanoseconds / 1e6 if known & BIRTH_FIELD else 0)


def is_changed(call: Call, target: Target, place: str, status: Status) -> bool:
    """Scripts often set a mode or an owner that the file has already, as in `chmod +x gradlew`."""
    values = call.arguments[(target.path or 0) + 1:]
    if target.part == 'contents':
        return stat.S_ISREG(status.mode)
    if target.part == 'mode':
        return stat.S_IMODE(values[0] & 0xFFFF) != stat.S_IMODE(status.mode)
    if target.part == 'owner':
        owners = zip(values, (status.user, status.group))
        return any(signed(new) not in (UNCHANGED_ID, signed(old)) for new, old in owners)
    if target.part == 'name' and stat.S_ISDIR(status.mode) and not call.name.startswith('rename'):
        return call.name != 'unlink' and not has_entries(place)
    return True


def has_entries(folder: str) -> bool:
    try:
        return bool(os.listdir(folder))
    except OSError:
        return False


def real_path_of(place: str, follows_links: bool) -> str:
    if follows_links or not os.path.islink(place):
        return os.path.realpath(place)
    return os.path.join(os.path.realpath(os.path.dirname(place)), os.path.basename(place))
