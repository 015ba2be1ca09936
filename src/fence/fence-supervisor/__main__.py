"""
Usage: fence-supervisor run SETTINGS PROGRAM [ARGUMENT...]
  Runs a program, and lets it and its descendants connect or change an existing file only if faultline allows that. It
  ends as the program does. SETTINGS is the JSON of `Settings` in kernel-fence.ts.

fence-supervisor try
  Tries the filter, and prints the path of this Python.

fence-supervisor route connections|files
fence-supervisor hold CHANNEL
  These fence the parent itself. See runner/shared/fence/process-fence.ts.
"""
from __future__ import annotations

import json
import math
import os
import resource
import select
import signal
import socket
import sys
from collections.abc import Callable
from contextlib import suppress
from typing import NoReturn

import seccomp
from files import changes_of
from gate import Gate
from router import Calls, Charge, Router, receive_listener, routed_calls, send_listener
from signals import confine_signals
from view import View

SET_PARENT_DEATH_SIGNAL = 1
SET_CHILD_SUBREAPER = 36
# The program needs the supervisor while it shuts down.
SURVIVED = (signal.SIGTERM, signal.SIGINT, signal.SIGHUP, signal.SIGQUIT, signal.SIGUSR1, signal.SIGUSR2)
CANNOT_START = 127


def run(text: str, *argv: str) -> None:
    settings = json.loads(text)
    channel = connect(settings['channel'])
    view = View()
    if 'view' in settings:
        view.enter(**settings['view'])
    signal.pthread_sigmask(signal.SIG_BLOCK, SURVIVED)
    program, calls = launch(argv, settings.get('watchesFiles', False))
    gate = Gate(calls, channel, view, settings.get('ownSinceMs', math.inf))
    supervise(gate, program, settings.get('standsIn', False))


def try_out() -> None:
    """The shell makes one call that the filter suspends. It must be readable, and must then go on."""
    if routed_calls(Charge(os.getpid(), True, False)) is None:
        program, calls = launch(('/bin/sh', '-c', ': > /dev/null'), True)
        call = calls.receive()
        assert call is not None
        changes_of(call, math.inf)
        seccomp.answer(calls.listener, call, 0)
        assert os.waitpid(program, 0)[1] == 0
    print(sys.executable)


def route(scope: str) -> None:
    """Its input is a socket. It sends the filter there, and gets the listener back."""
    parent = socket.socket(fileno=0)
    router = Router(os.getppid(), scope == 'files')
    code = b''.join(seccomp.instructions(router.watches_files))
    description = {'seccomp': seccomp.NUMBERS['seccomp'], 'code': code.hex(), 'handOver': seccomp.HAND_OVER}
    parent.sendall(json.dumps(description).encode())
    router.serve(receive_listener(parent))


def hold(name: str) -> None:
    """Leaves a process behind that supervises the parent, and prints its ID. Prints nothing if there is no router."""
    calls = routed_calls(Charge(os.getppid(), False, False))
    if calls is None:
        return
    gate = Gate(calls, connect(name), View())
    supervisor = os.fork()
    if supervisor != 0:
        print(supervisor)
        return
    release_streams()
    handlers = {**gate.news(), calls.fileno(): gate.take_call}
    while True:
        for source in select.select(list(handlers), [], [])[0]:
            handlers[source]()


def connect(name: str) -> socket.socket:
    channel = socket.socket(socket.AF_UNIX)
    channel.connect(f'\0{name}')
    return channel


def launch(argv: tuple[str, ...], watches_files: bool) -> tuple[int, Calls]:
    # With Yama, only an ancestor may read the memory of a process, so orphans must stay below this one.
    seccomp.prctl(SET_CHILD_SUBREAPER, 1)
    routed = routed_calls(Charge(os.getpid(), True, watches_files))
    ours, theirs = socket.socketpair()
    program = os.fork()
    if program == 0:
        start(argv, watches_files, theirs if routed is None else None)
    theirs.close()
    with ours:
        return program, routed or Calls(receive_listener(ours))


def start(argv: tuple[str, ...], watches_files: bool, parent: socket.socket | None) -> NoReturn:
    """Without a parent to send a listener to, the program keeps the filter that it has."""
    try:
        seccomp.prctl(SET_PARENT_DEATH_SIGNAL, signal.SIGKILL)
        for ignored_by_python in (signal.SIGPIPE, signal.SIGXFSZ):
            signal.signal(ignored_by_python, signal.SIG_DFL)
        signal.pthread_sigmask(signal.SIG_UNBLOCK, SURVIVED)
        if parent is not None:
            send_listener(parent, seccomp.install(watches_files))
        # Only the commands of an application have their files watched. A client's programs may stop each other.
        if watches_files:
            confine_signals()
        os.execvpe(argv[0], list(argv), original_environment())
    except OSError as error:
        print(f'cannot start {argv[0]}: {error}', file=sys.stderr, flush=True)
    os._exit(CANNOT_START)


def original_environment() -> dict[bytes, bytes]:
    """Python may have changed the locale in its own."""
    with open('/proc/self/environ', 'rb') as file:
        entries = [entry.partition(b'=') for entry in file.read().split(b'\0')]
    return {name: value for name, _, value in entries if name}


def supervise(gate: Gate, program: int, stands_in: bool) -> NoReturn:
    """If it stands in for the program, it passes on signals, and stays for the daemons that the program leaves."""
    if stands_in:
        release_streams()
    signals, wakeup = os.pipe()
    os.set_blocking(wakeup, False)
    signal.set_wakeup_fd(wakeup)
    for number in (signal.SIGCHLD, *SURVIVED):
        signal.signal(number, lambda *_: None)
    signal.pthread_sigmask(signal.SIG_UNBLOCK, SURVIVED)
    signal.raise_signal(signal.SIGCHLD)
    sources = select.poll()
    news = gate.news()
    for source in (signals, gate.calls.fileno(), *news):
        sources.register(source, select.POLLIN)
    while True:
        for source, events in sources.poll():
            if source == signals:
                if not take_signals(os.read(signals, 4096), gate, program, stands_in):
                    sources.unregister(signals)
            elif source in news:
                news[source]()
            elif events & select.POLLIN:
                gate.take_call()
            elif not has_children():
                os._exit(0)


def release_streams() -> None:
    """Whoever reads the program's output waits until nobody holds it open."""
    nothing = os.open(os.devnull, os.O_RDWR)
    for descriptor in map(int, os.listdir('/proc/self/fd')):
        if os.path.exists(f'/proc/self/fd/{descriptor}') and os.get_inheritable(descriptor):
            os.dup2(nothing, descriptor)


def take_signals(numbers: bytes, gate: Gate, program: int, stands_in: bool) -> bool:
    """Ends this process once the program has ended. Returns false in the copy that then serves its daemons."""
    for number in numbers:
        if stands_in and number != signal.SIGCHLD:
            os.kill(program, number)
    while True:
        child, status = os.waitpid(-1, os.WNOHANG)
        if child == 0:
            return True
        if child != program:
            continue
        gate.settle()
        if stands_in and has_children() and os.fork() == 0:
            signal.set_wakeup_fd(-1)
            return False
        end_with(status)


def has_children() -> bool:
    try:
        os.waitid(os.P_ALL, 0, os.WEXITED | os.WNOHANG | os.WNOWAIT)
    except ChildProcessError:
        return False
    return True


def kill_descendants() -> None:
    """Once faultline is gone, only this process still knows the orphans below it. Each becomes its child in turn."""
    while has_children():
        for name in filter(str.isdigit, os.listdir('/proc')):
            with suppress(ChildProcessError):
                if os.waitpid(int(name), os.WNOHANG)[0] == 0:
                    os.kill(int(name), signal.SIGKILL)


def end_with(status: int) -> NoReturn:
    if os.WIFSIGNALED(status):
        number = os.WTERMSIG(status)
        resource.setrlimit(resource.RLIMIT_CORE, (0, 0))
        if number != signal.SIGKILL:
            signal.signal(number, signal.SIG_DFL)
        os.kill(os.getpid(), number)
    os._exit(os.WEXITSTATUS(status))


COMMANDS: dict[str, Callable[..., None]] = {'run': run, 'try': try_out, 'route': route, 'hold': hold}
try:
    COMMANDS[sys.argv[1]](*sys.argv[2:])
except ConnectionError:
    kill_descendants()
    sys.exit(CANNOT_START)
