"""Keeps a command from signalling processes outside it, as `pkill node` in a start script would. See landlock(7)."""
import ctypes
import os
import struct

from seccomp import libc

CREATE_RULESET, RESTRICT_SELF = 444, 446
SCOPE_SIGNAL = 2


def confine_signals() -> None:
    """Applies to this process and all its future descendants. Does nothing before Linux 6.12, or without Landlock."""
    rules = struct.pack('QQQ', 0, 0, SCOPE_SIGNAL)
    ruleset = libc.syscall(CREATE_RULESET, rules, ctypes.c_size_t(len(rules)), 0)
    if ruleset >= 0:
        libc.syscall(RESTRICT_SELF, ruleset, 0)
        os.close(ruleset)
