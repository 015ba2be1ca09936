"""The kernel's side of the fence: a filter that suspends some system calls. See seccomp_unotify(2)."""
from __future__ import annotations

import ctypes
import errno
import fcntl
import os
import struct
from typing import NamedTuple

# The audit code of each architecture, and the numbers of its system calls.
ARCHITECTURES = {
    'x86_64': (0xC000003E, {
        'seccomp': 317, 'connect': 42, 'listen': 50, 'open': 2, 'openat': 257, 'creat': 85, 'truncate': 76,
        'unlink': 87, 'unlinkat': 263, 'rename': 82, 'renameat': 264, 'renameat2': 316,
    }),
    'aarch64': (0xC00000B7, {
        'seccomp': 277, 'connect': 203, 'listen': 201, 'openat': 56, 'truncate': 45,
        'unlinkat': 35, 'renameat': 38, 'renameat2': 276,
    }),
}
AUDIT_CODE, NUMBERS = ARCHITECTURES[os.uname().machine]
NAMES = {number: name for name, number in NUMBERS.items() if name != 'seccomp'}
SOCKET_CALLS = ('connect', 'listen')
# io_uring_setup and openat2 would bypass the filter. Programs do without them, as they must on older kernels.
HIDDEN_CALLS = (425, 437)
# Which argument has the flags. These calls matter only if they open a file for writing.
FLAGS_ARGUMENT = {'open': 1, 'openat': 2}
WRITING = os.O_WRONLY | os.O_RDWR | os.O_TRUNC

LOAD, JUMP_IF_EQUAL, JUMP_IF_SET, RETURN = 0x20, 0x15, 0x45, 0x06
NUMBER_OFFSET, ARCHITECTURE_OFFSET, ARGUMENTS_OFFSET = 0, 4, 16
ALLOW, NOTIFY, FAIL = 0x7FFF0000, 0x7FC00000, 0x00050000
SET_MODE_FILTER = 1
# Without the second flag, older kernels slow a filtered process down with a mitigation of Spectre.
NEW_LISTENER, SPEC_ALLOW = 8, 4
# With this flag of Linux 5.19, a signal does not interrupt a call that the supervisor has received.
WAIT_KILLABLE = 32
RECEIVE, SEND = 0xC0502100, 0xC0182101
CONTINUE = 1
NOTIFICATION = struct.Struct('QIIiIQ6Q')
RESPONSE = struct.Struct('QqiI')
SET_NO_NEW_PRIVS = 38

libc = ctypes.CDLL(None, use_errno=True)


class Call(NamedTuple):
    """A system call that waits for an answer."""
    id: int
    thread: int
    name: str
    arguments: tuple[int, ...]


def prctl(option: int, value: int) -> None:
    libc.prctl(option, *(ctypes.c_ulong(word) for word in (value, 0, 0, 0)))


def install(watches_files: bool) -> int:
    """Filters this process and all its future descendants. Returns the descriptor at which their calls arrive."""
    code = b''.join(instructions(watches_files))
    flags = NEW_LISTENER | SPEC_ALLOW | WAIT_KILLABLE
    listener = load(code, flags)
    if listener == -errno.EINVAL:
        flags &= ~WAIT_KILLABLE
        listener = load(code, flags)
    if listener == -errno.EACCES:
        # Only an administrator may keep the use of programs such as sudo.
        prctl(SET_NO_NEW_PRIVS, 1)
        listener = load(code, flags)
    if listener < 0:
        raise OSError(f'seccomp: {os.strerror(-listener)}')
    return listener


def load(code: bytes, flags: int) -> int:
    """Returns a descriptor, or a negated error number."""
    buffer = ctypes.create_string_buffer(code)
    program = struct.pack('HP', len(code) // 8, ctypes.addressof(buffer))
    words = [ctypes.c_long(word) for word in (NUMBERS['seccomp'], SET_MODE_FILTER, flags)]
    result: int = libc.syscall(*words, program)
    return result if result >= 0 else -ctypes.get_errno()


def instructions(watches_files: bool) -> list[bytes]:
    program = [
        instruction(LOAD, ARCHITECTURE_OFFSET),
        instruction(JUMP_IF_EQUAL, AUDIT_CODE, skip_if_true=1),
        instruction(RETURN, ALLOW),
        instruction(LOAD, NUMBER_OFFSET),
    ]
    rules = {number: rule_for(name) for number, name in NAMES.items() if watches_files or name in SOCKET_CALLS}
    rules.update({number: [instruction(RETURN, FAIL | errno.ENOSYS)] for number in HIDDEN_CALLS})
    for number, rule in rules.items():
        program += [instruction(JUMP_IF_EQUAL, number, skip_if_false=len(rule)), *rule]
    return [*program, instruction(RETURN, ALLOW)]


def rule_for(name: str) -> list[bytes]:
    if name not in FLAGS_ARGUMENT:
        return [instruction(RETURN, NOTIFY)]
    return [
        instruction(LOAD, ARGUMENTS_OFFSET + 8 * FLAGS_ARGUMENT[name]),
        instruction(JUMP_IF_SET, WRITING, skip_if_false=1),
        instruction(RETURN, NOTIFY),
        instruction(RETURN, ALLOW),
    ]


def instruction(operation: int, value: int, skip_if_true: int = 0, skip_if_false: int = 0) -> bytes:
    return struct.pack('HBBI', operation, skip_if_true, skip_if_false, value)


def receive(listener: int) -> Call | None:
    """Returns None if a signal has interrupted the call meanwhile."""
    buffer = bytearray(NOTIFICATION.size)
    try:
        fcntl.ioctl(listener, RECEIVE, buffer)
    except (FileNotFoundError, InterruptedError):
        return None
    call_id, thread, _flags, number, _architecture, _pointer, *arguments = NOTIFICATION.unpack(buffer)
    return Call(call_id, thread, NAMES[number], tuple(arguments))


def answer(listener: int, call: Call, error: int) -> None:
    """Makes the call fail with this error number, or lets it proceed if that is 0."""
    response = RESPONSE.pack(call.id, 0, -error, 0 if error else CONTINUE)
    while True:
        try:
            fcntl.ioctl(listener, SEND, response)
            return
        except InterruptedError:
            continue
        except FileNotFoundError:
            # The caller has died, or will repeat the call after a signal.
            return
