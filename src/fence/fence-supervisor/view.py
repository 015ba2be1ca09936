"""Gives a program its own view of some folders. It sees their files, but its changes go to a layer above them."""
from __future__ import annotations

import os
import re
from contextlib import suppress

from seccomp import libc

NEW_MOUNTS, NEW_USERS = 0x20000, 0x10000000
BIND, RECURSIVE, SLAVE = 0x1000, 0x4000, 0x80000


class View:
    def __init__(self) -> None:
        # The layer with the changes of each folder.
        self.layers: dict[str, str] = {}
        # The folders inside those that are the real ones.
        self.holes: list[str] = []

    def enter(self, store: str, folders: list[str], shared: list[str]) -> None:
        """Covers as many of the folders as the machine allows, apart from those in `shared`. Outer ones come first."""
        if not can_isolate():
            return
        is_administrator = isolate()
        working_folder = os.getcwd()
        for number, folder in enumerate(folders):
            if not any(is_within(folder, other) for other in (*self.layers, *shared)):
                with suppress(OSError):
                    self.cover(folder, f'{store}/{number}', shared, is_administrator)
        os.chdir(working_folder)

    def cover(self, folder: str, place: str, shared: list[str], is_administrator: bool) -> None:
        inner = sorted({path for path in (*mount_points(), *shared) if path != folder and is_within(path, folder)})
        holes = {path: handle_of(path) for path in inner if os.path.exists(path)}
        upper, work = f'{place}/changes', f'{place}/work'
        for part in (upper, work):
            os.makedirs(part, exist_ok=True)
        layers = f'lowerdir={handle_of(folder)},upperdir={handle_of(upper)},workdir={handle_of(work)}'
        mount('overlay', folder, 0, 'overlay', f"{layers},{'index=off' if is_administrator else 'userxattr'}")
        self.layers[folder] = upper
        for path, handle in holes.items():
            mount(handle, path, BIND | RECURSIVE)
            self.holes.append(path)

    def absorbs(self, attempt: dict[str, object]) -> bool:
        """Whether the attempt changes only a layer, or connects to a socket that was made in one."""
        path = str(attempt.get('path', ''))
        for folder, layer in self.layers.items():
            if is_within(path, folder) and not any(is_within(path, hole) for hole in self.holes):
                return attempt['kind'] == 'file' or os.path.lexists(layer + path[len(folder):])
        return False


def can_isolate() -> bool:
    """A process that fails halfway cannot go back, so a child tries it first."""
    child = os.fork()
    if child == 0:
        try:
            isolate()
        except OSError:
            os._exit(1)
        os._exit(0)
    return os.waitpid(child, 0)[1] == 0


def isolate() -> bool:
    """Gives this process its own mounts. Returns false if that needed a namespace of users."""
    user, group = os.geteuid(), os.getegid()
    is_administrator: bool = libc.unshare(NEW_MOUNTS) == 0
    if not is_administrator:
        if libc.unshare(NEW_MOUNTS | NEW_USERS) != 0:
            raise OSError('unshare')
        for name, text in (('setgroups', 'deny'), ('uid_map', f'{user} {user} 1'), ('gid_map', f'{group} {group} 1')):
            with open(f'/proc/self/{name}', 'w') as file:
                file.write(text)
    mount('none', '/', SLAVE | RECURSIVE)
    return is_administrator


def mount(source: str, target: str, flags: int, kind: str = '', options: str = '') -> None:
    if libc.mount(source.encode(), os.fsencode(target), kind.encode(), flags, options.encode()) != 0:
        raise OSError(f'cannot mount {target}')


def mount_points() -> list[str]:
    with open('/proc/self/mounts', 'rb') as table:
        escaped = [row.split()[1] for row in table]
    return [os.fsdecode(re.sub(rb'\\(\d{3})', lambda code: bytes([int(code[1], 8)]), path)) for path in escaped]


def handle_of(path: str) -> str:
    """A name that needs no escaping, and that still leads there once the path is covered."""
    return f'/proc/self/fd/{os.open(path, os.O_PATH)}'


def is_within(path: str, folder: str) -> bool:
    return f'{path}/'.startswith(f'{folder}/')
