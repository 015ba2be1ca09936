"""The kernel's side of the fence: a filter that suspends some system calls. See seccomp_unotify(2)."""
from __future__ import annotations

import ctypes
import errno
import fcntl
import os
import socket
import struct
from contextlib import suppress
from typing import NamedTuple

# The numbers of system calls on x86-64 and on ARM64, which lacks the older ones.
FILE_CALLS = {
    'open': (2, None), 'openat': (257, 56), 'creat': (85, None), 'truncate': (76, 45),
    'unlink': (87, None), 'unlinkat': (263, 35), 'rmdir': (84, None),
    'rename': (82, None), 'renameat': (264, 38), 'renameat2': (316, 276),
    'chmod': (90, None), 'fchmod': (91, 52), 'fchmodat': (268, 53), 'fchmodat2': (452, 452),
    'chown': (92, None), 'fchown': (93, 55), 'lchown': (94, None), 'fchownat': (260, 54),
    'setxattr': (188, 5), 'lsetxattr': (189, 6), 'fsetxattr': (190, 7),
    'removexattr': (197, 14), 'lremovexattr': (198, 15), 'fremovexattr': (199, 16),
}
SOCKET_CALLS = {
    'connect': (42, 203), 'listen': (50, 201), 'bind': (49, 200),
    'sendto': (44, 206), 'sendmsg': (46, 211), 'sendmmsg': (307, 269),
}
# The supervisor makes these itself.
OWN_CALLS = {'seccomp': (317, 277), 'statx': (332, 291)}
AUDIT_CODE, COLUMN = {'x86_64': (0xC000003E, 0), 'aarch64': (0xC00000B7, 1)}[os.uname().machine]
NUMBERS = {
    name: number
    for name, numbers in {**FILE_CALLS, **SOCKET_CALLS, **OWN_CALLS}.items()
    if (number := numbers[COLUMN]) is not None
}
NAMES = {number: name for name, number in NUMBERS.items() if name not in OWN_CALLS}
# The name of every call of a 32-bit program. Those have other numbers and other structures.
FOREIGN_CALL = 'foreign'
# The filter lets a `sendmsg` with these flags pass, because the supervisor has no listener before that call sends it.
# They mean nothing to a sender.
HAND_OVER = int(socket.MSG_CTRUNC | socket.MSG_PEEK)
# The numbers of the 32-bit ABI of x86-64. A debugger uses the number -1 to skip a call.
X32_BIT, SKIPPED = 0x40000000, 0xFFFFFFFF
ALL_BITS = 0xFFFFFFFF
# io_uring_setup, openat2, setxattrat and removexattrat would bypass the filter. Programs do without them, as they must
# on older kernels.
HIDDEN_CALLS = (425, 437, 463, 466)
# Which argument has the flags. These calls matter only if they may open an existing file for writing.
FLAGS_ARGUMENT = {'open': 1, 'openat': 2}
WRITING = os.O_WRONLY | os.O_RDWR | os.O_TRUNC
ONLY_NEW = os.O_CREAT | os.O_EXCL

LOAD, AND, JUMP_IF_EQUAL, JUMP_IF_SET, RETURN = 0x20, 0x54, 0x15, 0x45, 0x06
NUMBER_OFFSET, ARCHITECTURE_OFFSET, ARGUMENTS_OFFSET = 0, 4, 16
ALLOW, NOTIFY, FAIL = 0x7FFF0000, 0x7FC00000, 0x00050000
SET_MODE_FILTER = 1
# Without the second flag, older kernels slow a filtered process down with a mitigation of Spectre.
NEW_LISTENER, SPEC_ALLOW = 8, 4
# With this flag of Linux 5.19, a signal does not interrupt a call that the supervisor has received.
WAIT_KILLABLE = 32
RECEIVE, SEND, ADD_DESCRIPTOR = 0xC0502100, 0xC0182101, 0x40182103
SET_FLAGS, SYNC_WAKE_UP = 0x40082104, 1
CONTINUE = 1
AT_THIS_NUMBER = 1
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
        instruction(RETURN, NOTIFY),
        instruction(LOAD, NUMBER_OFFSET),
        instruction(JUMP_IF_EQUAL, SKIPPED, skip_if_true=2),
        instruction(JUMP_IF_SET, X32_BIT, skip_if_false=1),
        instruction(RETURN, NOTIFY),
    ]
    rules = {number: rule_for(name) for number, name in NAMES.items() if watches_files or name not in FILE_CALLS}
    rules.update({number: [instruction(RETURN, FAIL | errno.ENOSYS)] for number in HIDDEN_CALLS})
    for number, rule in rules.items():
        program += [instruction(JUMP_IF_EQUAL, number, skip_if_false=len(rule)), *rule]
    return [*program, instruction(RETURN, ALLOW)]


def rule_for(name: str) -> list[bytes]:
    exceptions = []
    if name in FLAGS_ARGUMENT:
        exceptions = allow_if(FLAGS_ARGUMENT[name], 0, WRITING) + allow_if(FLAGS_ARGUMENT[name], ONLY_NEW, ONLY_NEW)
    elif name == 'sendto':
        # The length of the address is 0 on a connected socket.
        exceptions = allow_if(5, 0)
    elif name == 'sendmsg':
        exceptions = allow_if(2, HAND_OVER)
    return [*exceptions, instruction(RETURN, NOTIFY)]


def allow_if(argument: int, value: int, mask: int = ALL_BITS) -> list[bytes]:
    return [
        instruction(LOAD, ARGUMENTS_OFFSET + 8 * argument),
        instruction(AND, mask),
        instruction(JUMP_IF_EQUAL, value, skip_if_false=1),
        instruction(RETURN, ALLOW),
    ]


def instruction(operation: int, value: int, skip_if_true: int = 0, skip_if_false: int = 0) -> bytes:
    return struct.pack('HBBI', operation, skip_if_true, skip_if_false, value)


def switch_directly(listener: int) -> None:
    """Since Linux 6.6, a caller and its supervisor can take turns on one processor, which is several times as fast."""
    with suppress(OSError):
        fcntl.ioctl(listener, SET_FLAGS, SYNC_WAKE_UP)


def receive(listener: int) -> Call | None:
    """Returns None if a signal has interrupted the call meanwhile."""
    buffer = bytearray(NOTIFICATION.size)
    try:
        fcntl.ioctl(listener, RECEIVE, buffer)
    except (FileNotFoundError, InterruptedError):
        return None
    call_id, thread, _flags, number, architecture, _pointer, *arguments = NOTIFICATION.unpack(buffer)
    name = NAMES.get(number, FOREIGN_CALL) if architecture == AUDIT_CODE else FOREIGN_CALL
    return Call(call_id, thread, name, tuple(arguments))


def answer(listener: int, call: Call, error: int) -> None:
    """Makes the call fail with this error number, or lets it proceed if that is 0."""
    respond(listener, RESPONSE.pack(call.id, 0, -error, 0 if error else CONTINUE))


def finish(listener: int, call: Call, result: int) -> None:
    """Makes the call return this result without being carried out."""
    respond(listener, RESPONSE.pack(call.id, result, 0, 0))


def place(listener: int, call: Call, descriptor: int, number: int, flags: int) -> None:
    """Gives the caller a copy of our descriptor under this number. Raises OSError before Linux 5.9."""
    fcntl.ioctl(listener, ADD_DESCRIPTOR, struct.pack('QIIII', call.id, AT_THIS_NUMBER, descriptor, number, flags))


def respond(listener: int, response: bytes) -> None:
    while True:
        try:
            fcntl.ioctl(listener, SEND, response)
            return
        except InterruptedError:
            continue
        except FileNotFoundError:
            # The caller has died, or will repeat the call after a signal.
            return
