"""Asks faultline about each suspended call, one line of JSON an attempt, and passes the ruling to the kernel."""
from __future__ import annotations

import errno
import json
import socket

import seccomp
from attempts import attempts_of
from router import Calls
from seccomp import Call
from view import View

MAX_REMEMBERED = 10_000


class Gate:
    def __init__(self, calls: Calls, channel: socket.socket, view: View) -> None:
        self.calls = calls
        self.channel = channel
        self.view = view
        self.unread = b''
        self.allowed: set[str] = set()
        # For each open question, the calls that wait for it, with the questions that they have left.
        self.waiting: dict[str, list[tuple[Call, list[str]]]] = {}

    def take_call(self) -> None:
        call = self.calls.receive()
        if call is None:
            return
        try:
            attempts = attempts_of(call)
        except PermissionError:
            attempts = [{'kind': 'unreadable'}]
        except OSError:
            self.refuse(call)
            return
        self.proceed(call, [json.dumps(attempt) for attempt in attempts if not self.view.absorbs(attempt)])

    def take_rulings(self) -> None:
        """Each line is `allow` or `refuse`, and then the question. Raises ConnectionError once faultline is gone."""
        received = self.channel.recv(65536)
        if not received:
            raise ConnectionError()
        *lines, self.unread = (self.unread + received).split(b'\n')
        for line in lines:
            ruling, _, question = line.decode().partition(' ')
            if ruling == 'allow':
                self.remember(question)
            for call, rest in self.waiting.pop(question):
                if ruling == 'allow':
                    self.proceed(call, rest)
                else:
                    self.refuse(call)

    def proceed(self, call: Call, questions: list[str]) -> None:
        unanswered = [question for question in questions if question not in self.allowed]
        if not unanswered:
            seccomp.answer(self.calls.listener, call, 0)
            return
        first, *rest = unanswered
        if first not in self.waiting:
            self.channel.sendall(f'{first}\n'.encode())
        self.waiting.setdefault(first, []).append((call, rest))

    def refuse(self, call: Call) -> None:
        error = errno.ECONNREFUSED if call.name == 'connect' else errno.EACCES
        seccomp.answer(self.calls.listener, call, error)

    def remember(self, question: str) -> None:
        if len(self.allowed) >= MAX_REMEMBERED:
            self.allowed.clear()
        self.allowed.add(question)
