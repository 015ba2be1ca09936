"""
Usage: fence-supervisor SOCKET connections|files PROGRAM [ARGUMENT...]

Runs a program, and lets it and its descendants connect only if faultline allows that at the socket. With `files`, the
same goes for changing an existing file. It ends as the program does. Node.js cannot make these system calls itself.
"""
from __future__ import annotations

import array
import os
import resource
import select
import signal
import socket
import sys
from typing import NoReturn

import seccomp
from gate import Gate

SET_PARENT_DEATH_SIGNAL = 1
SET_CHILD_SUBREAPER = 36
# The program gets these through its process group, and needs the supervisor while it shuts down.
SURVIVED = (signal.SIGTERM, signal.SIGINT, signal.SIGHUP, signal.SIGQUIT, signal.SIGUSR1, signal.SIGUSR2)
CANNOT_START = 127


def main(path: str, scope: str, *argv: str) -> None:
    channel = socket.socket(socket.AF_UNIX)
    channel.connect(path)
    # With Yama, only an ancestor may read the memory of a process, so orphans must stay below this one.
    seccomp.prctl(SET_CHILD_SUBREAPER, 1)
    ours, theirs = socket.socketpair()
    program = os.fork()
    if program == 0:
        start(argv, scope == 'files', theirs)
    theirs.close()
    try:
        supervise(Gate(receive_listener(ours), channel), program)
    except ConnectionError:
        sys.exit(CANNOT_START)


def start(argv: tuple[str, ...], watches_files: bool, parent: socket.socket) -> NoReturn:
    try:
        seccomp.prctl(SET_PARENT_DEATH_SIGNAL, signal.SIGKILL)
        for ignored_by_python in (signal.SIGPIPE, signal.SIGXFSZ):
            signal.signal(ignored_by_python, signal.SIG_DFL)
        listener = array.array('i', [seccomp.install(watches_files)])
        parent.sendmsg([b'.'], [(socket.SOL_SOCKET, socket.SCM_RIGHTS, listener)])
        os.execvpe(argv[0], list(argv), original_environment())
    except OSError as error:
        print(f'cannot start {argv[0]}: {error}', file=sys.stderr, flush=True)
    os._exit(CANNOT_START)


def original_environment() -> dict[bytes, bytes]:
    """Python may have changed the locale in its own."""
    with open('/proc/self/environ', 'rb') as file:
        entries = [entry.partition(b'=') for entry in file.read().split(b'\0')]
    return {name: value for name, _, value in entries if name}


def receive_listener(child: socket.socket) -> int:
    listener = array.array('i')
    _, messages, _, _ = child.recvmsg(1, socket.CMSG_LEN(listener.itemsize))
    if not messages:
        raise ConnectionError()
    listener.frombytes(messages[0][2])
    return listener[0]


def supervise(gate: Gate, program: int) -> NoReturn:
    signals, wakeup = os.pipe()
    os.set_blocking(wakeup, False)
    signal.set_wakeup_fd(wakeup)
    for number in (signal.SIGCHLD, *SURVIVED):
        signal.signal(number, lambda *_: None)
    sources = select.poll()
    for source in (signals, gate.listener, gate.channel.fileno()):
        sources.register(source, select.POLLIN)
    reap(program)
    while True:
        for source, events in sources.poll():
            if source == signals:
                os.read(signals, 4096)
                reap(program)
            elif source != gate.listener:
                gate.take_rulings()
            elif events & select.POLLIN:
                gate.take_call()


def reap(program: int) -> None:
    while True:
        child, status = os.waitpid(-1, os.WNOHANG)
        if child == 0:
            return
        if child == program:
            end_with(status)


def end_with(status: int) -> NoReturn:
    if os.WIFSIGNALED(status):
        number = os.WTERMSIG(status)
        resource.setrlimit(resource.RLIMIT_CORE, (0, 0))
        if number != signal.SIGKILL:
            signal.signal(number, signal.SIG_DFL)
        os.kill(os.getpid(), number)
    os._exit(os.WEXITSTATUS(status))


main(*sys.argv[1:])
