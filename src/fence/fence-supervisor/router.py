"""
A native module can be fenced only by a filter on all of faultline. Everything that faultline starts inherits that
filter, and Linux allows only one supervisor for a process. So a router takes that place. It passes each call to the
supervisor that has signed up for the caller, and lets all others go on.
"""
from __future__ import annotations

import array
import json
import os
import select
import socket
from collections.abc import Iterator
from contextlib import suppress
from typing import NamedTuple

import seccomp
from attempts import is_plain_send
from seccomp import Call

MAX_MESSAGE = 4096


class Charge(NamedTuple):
    """The calls that a supervisor wants."""
    process: int
    # Whether those of the descendants are meant, or those of the process itself.
    descendants: bool
    watches_files: bool


class Router:
    def __init__(self, held: int, watches_files: bool) -> None:
        self.watches_files = watches_files
        self.door = socket.socket(socket.AF_UNIX, socket.SOCK_SEQPACKET)
        self.door.bind(address_for(held))
        self.door.listen()
        self.supervisors: dict[socket.socket, Charge] = {}

    def serve(self, listener: int) -> None:
        """Returns once no process has the filter. Those that clean up after a killed faultline still need it."""
        while True:
            sources = select.poll()
            for source in (listener, self.door.fileno(), *(one.fileno() for one in self.supervisors)):
                sources.register(source, select.POLLIN)
            ready = dict(sources.poll())
            self.supervisors = {one: charge for one, charge in self.supervisors.items() if one.fileno() not in ready}
            if self.door.fileno() in ready:
                self.sign_up(listener)
            elif ready.get(listener, 0) & select.POLLIN:
                self.route(listener)
            elif listener in ready:
                return

    def sign_up(self, listener: int) -> None:
        supervisor, _ = self.door.accept()
        with suppress(OSError, ValueError):
            charge = Charge(*json.loads(supervisor.recv(MAX_MESSAGE)))
            if self.watches_files or not charge.watches_files:
                send_listener(supervisor, listener)
                self.supervisors[supervisor] = charge

    def route(self, listener: int) -> None:
        call = seccomp.receive(listener)
        if call is None:
            return
        supervisor = None if is_plain_send(call) else self.supervisor_of(call)
        if supervisor is None:
            seccomp.answer(listener, call, 0)
            return
        with suppress(OSError):
            supervisor.send(json.dumps(call).encode())

    def supervisor_of(self, call: Call) -> socket.socket | None:
        for generation, process in enumerate(lineage_of(call.thread)):
            for supervisor, charge in self.supervisors.items():
                if (charge.process, charge.descendants) == (process, generation > 0):
                    return supervisor if charge.watches_files or call.name not in seccomp.FILE_CALLS else None
        return None


class Calls(NamedTuple):
    """Where a supervisor gets its calls, and where it answers them."""
    listener: int
    router: socket.socket | None = None

    def fileno(self) -> int:
        return self.listener if self.router is None else self.router.fileno()

    def receive(self) -> Call | None:
        if self.router is None:
            return seccomp.receive(self.listener)
        message = self.router.recv(MAX_MESSAGE)
        if not message:
            raise ConnectionError()
        return Call(*json.loads(message))


def routed_calls(charge: Charge) -> Calls | None:
    """Signs up with the router of this process. Returns None if it has none."""
    for process in lineage_of(os.getpid()):
        router = socket.socket(socket.AF_UNIX, socket.SOCK_SEQPACKET)
        if router.connect_ex(address_for(process)) == 0:
            router.send(json.dumps(charge).encode())
            return Calls(receive_listener(router), router)
    return None


def address_for(held: int) -> str:
    return f"\0faultline-router-{os.stat('/proc/self/ns/pid').st_ino}-{held}"


def lineage_of(thread: int) -> Iterator[int]:
    """The process of a thread, and then its ancestors."""
    with suppress(OSError):
        while thread != 0:
            with open(f'/proc/{thread}/status', 'rb') as file:
                fields = {name: value for name, _, value in (line.partition(b':') for line in file)}
            yield int(fields[b'Tgid'])
            thread = int(fields[b'PPid'])


def send_listener(to: socket.socket, listener: int) -> None:
    to.sendmsg([b'.'], [(socket.SOL_SOCKET, socket.SCM_RIGHTS, array.array('i', [listener]))], seccomp.HAND_OVER)


def receive_listener(sender: socket.socket) -> int:
    listener = array.array('i')
    _, messages, _, _ = sender.recvmsg(1, socket.CMSG_LEN(listener.itemsize))
    if not messages:
        raise ConnectionError()
    listener.frombytes(messages[0][2])
    os.set_inheritable(listener[0], False)
    seccomp.switch_directly(listener[0])
    return listener[0]
