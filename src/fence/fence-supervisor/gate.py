"""Asks faultline about each suspended call, one line of JSON an attempt, and passes the ruling to the kernel."""
from __future__ import annotations

import errno
import json
import math
import os
import signal
import socket
import time
from collections.abc import Callable
from contextlib import suppress

import datagrams
import seccomp
from attempts import attempts_of, is_plain_send
from files import changes_of
from router import Calls
from seccomp import Call
from view import View

MAX_REMEMBERED = 10_000
# Telemetry is sent again and again, so the refusal of a datagram holds for this long.
DROP_SECONDS = 5


class Gate:
    def __init__(self, calls: Calls, channel: socket.socket, view: View, own_since_ms: float = math.inf) -> None:
        self.calls = calls
        self.channel = channel
        self.view = view
        self.own_since_ms = own_since_ms
        self.unread = b''
        self.allowed: set[str] = set()
        self.dropped_until: dict[str, float] = {}
        self.sinks = datagrams.Sinks()
        # For each open question, the calls that wait for it, with the questions that they have left.
        self.waiting: dict[str, list[tuple[Call, list[str]]]] = {}

    def news(self) -> dict[int, Callable[[], None]]:
        """The descriptors to watch beside that of the calls, with what to do when one is ready."""
        return {self.channel.fileno(): self.take_rulings, self.sinks.arrivals.fileno(): self.take_datagrams}

    def take_call(self) -> None:
        call = self.calls.receive()
        if call is None:
            return
        if is_plain_send(call):
            seccomp.answer(self.calls.listener, call, 0)
            return
        try:
            attempts = changes_of(call, self.own_since_ms) if call.name in seccomp.FILE_CALLS else attempts_of(call)
        except PermissionError:
            attempts = [{'kind': 'unreadable'}]
        except OSError:
            self.refuse(call, {})
            return
        self.proceed(call, [json.dumps(attempt) for attempt in attempts if not self.view.absorbs(attempt)])

    def take_rulings(self) -> None:
        """A line is `forget`, or `allow` or `refuse` and a question. Raises ConnectionError once faultline is gone."""
        received = self.channel.recv(65536)
        if not received:
            raise ConnectionError()
        *lines, self.unread = (self.unread + received).split(b'\n')
        for line in lines:
            ruling, _, question = line.decode().partition(' ')
            if ruling == 'forget':
                self.allowed.clear()
                self.dropped_until.clear()
                continue
            if ruling == 'allow':
                self.remember(question)
            elif json.loads(question)['kind'] == 'udp':
                self.dropped_until[question] = time.monotonic() + DROP_SECONDS
            for call, rest in self.waiting.pop(question):
                if ruling == 'allow':
                    self.proceed(call, rest)
                else:
                    self.refuse(call, json.loads(question))

    def take_datagrams(self) -> None:
        """Tells faultline of the refused peers to which something has now been sent."""
        for question in self.sinks.newly_used():
            self.ask(question)

    def settle(self) -> None:
        """Lets faultline learn of a program's last datagrams before it learns of its end."""
        self.take_datagrams()
        while [] in self.waiting.values():
            self.take_rulings()

    def proceed(self, call: Call, questions: list[str]) -> None:
        unanswered = [question for question in questions if question not in self.allowed]
        if not unanswered:
            seccomp.answer(self.calls.listener, call, 0)
            return
        first, *rest = unanswered
        if time.monotonic() < self.dropped_until.get(first, 0):
            self.refuse(call, json.loads(first))
            return
        self.ask(first)
        self.waiting[first].append((call, rest))

    def ask(self, question: str) -> None:
        if question not in self.waiting:
            self.channel.sendall(f'{question}\n'.encode())
            self.waiting[question] = []

    def refuse(self, call: Call, attempt: dict[str, object]) -> None:
        if attempt.get('kind') == 'udp':
            self.drop(call, attempt)
            return
        if call.name == seccomp.FOREIGN_CALL:
            # It could not even exit.
            with suppress(OSError):
                os.kill(call.thread, signal.SIGKILL)
        error = errno.ECONNREFUSED if call.name == 'connect' else errno.EACCES
        seccomp.answer(self.calls.listener, call, error)

    def drop(self, call: Call, attempt: dict[str, object]) -> None:
        listener = self.calls.listener
        try:
            if call.name == 'connect':
                self.sinks.divert(listener, call, json.dumps({**attempt, 'sends': True}))
            seccomp.finish(listener, call, 0 if call.name == 'connect' else datagrams.discard(call))
        except OSError:
            seccomp.answer(listener, call, errno.ENETUNREACH)

    def remember(self, question: str) -> None:
        if len(self.allowed) >= MAX_REMEMBERED:
            self.allowed.clear()
        self.allowed.add(question)
