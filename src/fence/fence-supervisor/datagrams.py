"""
What the fence does with UDP sockets. A refused datagram is lost without an error, as any datagram may be, so a program
that only sends telemetry goes on.
"""
from __future__ import annotations

import os
import select
import socket
import struct
from contextlib import suppress

import seccomp
from attempts import MESSAGE, address_of, messages_of, read, signed
from seccomp import Call

PIDFD_OPEN, PIDFD_GETFD = 434, 438
VECTOR = struct.Struct('QQ')


def discard(call: Call) -> int:
    """Returns what the call would if it had sent its datagrams. Those of one `sendmmsg` share their fate."""
    if call.name == 'sendto':
        return call.arguments[2]
    sizes = {
        start: sum(size for _, size in VECTOR.iter_unpack(read(call, vectors, count * VECTOR.size)))
        for start, (_, _, vectors, count) in messages_of(call).items()
    }
    if call.name == 'sendmsg':
        return sum(sizes.values())
    with open(f'/proc/{call.thread}/mem', 'r+b', buffering=0) as memory:
        for start, size in sizes.items():
            os.pwrite(memory.fileno(), struct.pack('I', size), start + MESSAGE.size)
    return len(sizes)


class Sinks:
    """
    Many programs connect a UDP socket only to learn their own address. So a refused `connect` succeeds, but leads to a
    sink at that address. Only a datagram that arrives there shows that the program meant to send.
    """

    def __init__(self) -> None:
        self.arrivals = select.epoll()
        self.sinks: dict[tuple[str, int], socket.socket] = {}

    def divert(self, listener: int, call: Call, name: str) -> None:
        """Connects the caller's socket to the sink with this name. Raises OSError if there is no route."""
        with socket_of(listener, call) as theirs:
            key = (name, theirs.family)
            if key not in self.sinks:
                self.sinks[key] = sink_for(theirs.family, address_of(call, *call.arguments[1:3]))
                self.arrivals.register(self.sinks[key], select.EPOLLIN | select.EPOLLONESHOT)
            theirs.connect(self.sinks[key].getsockname())

    def newly_used(self) -> list[str]:
        ready = dict(self.arrivals.poll(0))
        return [name for (name, _), sink in self.sinks.items() if sink.fileno() in ready]


def sink_for(family: int, peer: tuple[str, int]) -> socket.socket:
    host, port = peer
    with socket.socket(family, socket.SOCK_DGRAM) as probe:
        probe.setsockopt(socket.SOL_SOCKET, socket.SO_BROADCAST, 1)
        probe.connect((f'::ffff:{host}' if family == socket.AF_INET6 and ':' not in host else host, port))
        source, _, *scope = probe.getsockname()
    sink = socket.socket(family, socket.SOCK_DGRAM)
    sink.bind((source, 0, *scope))
    return sink


def socket_of(listener: int, call: Call) -> socket.socket:
    """The caller's socket. Containers forbid taking it, so there the caller gets a new one in its place."""
    number = signed(call.arguments[0])
    with suppress(OSError):
        process = seccomp.libc.syscall(PIDFD_OPEN, int(field_of(f'/proc/{call.thread}/status', b'Tgid')), 0)
        descriptor = seccomp.libc.syscall(PIDFD_GETFD, process, number, 0)
        os.close(process)
        if descriptor >= 0:
            return socket.socket(fileno=descriptor)
    flags = int(field_of(f'/proc/{call.thread}/fdinfo/{number}', b'flags'), 8)
    is_ipv6 = b'v6' in os.getxattr(f'/proc/{call.thread}/fd/{number}', 'system.sockprotoname')
    other = socket.socket(socket.AF_INET6 if is_ipv6 else socket.AF_INET, socket.SOCK_DGRAM | flags & os.O_NONBLOCK)
    seccomp.place(listener, call, other.fileno(), number, flags & os.O_CLOEXEC)
    return other


def field_of(path: str, name: bytes) -> bytes:
    with open(path, 'rb') as file:
        return next(line.partition(b':')[2] for line in file if line.startswith(name + b':'))
