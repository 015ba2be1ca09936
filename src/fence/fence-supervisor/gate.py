"""Asks faultline about each suspended call, one line of JSON an attempt, and passes the ruling to the kernel."""
from __future__ import annotations

import errno
import json
import socket

import seccomp
from attempts import attempts_of
from seccomp import Call

MAX_REMEMBERED = 10_000


class Gate:
    def __init__(self, listener: int, channel: socket.socket) -> None:
        self.listener = listener
        self.channel = channel
        self.unread = b''
        self.allowed: set[str] = set()
        # For each open question, the calls that wait for it, with the questions that they have left.
        self.waiting: dict[str, list[tuple[Call, list[str]]]] = {}

    def take_call(self) -> None:
        call = seccomp.receive(self.listener)
        if call is None:
            return
        try:
            attempts = attempts_of(call)
        except PermissionError:
            attempts = [{'kind': 'unreadable'}]
        except OSError:
            self.refuse(call)
            return
        self.proceed(call, [json.dumps(attempt) for attempt in attempts])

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
            seccomp.answer(self.listener, call, 0)
            return
        first, *rest = unanswered
        if first not in self.waiting:
            self.channel.sendall(f'{first}\n'.encode())
        self.waiting.setdefault(first, []).append((call, rest))

    def refuse(self, call: Call) -> None:
        seccomp.answer(self.listener, call, errno.ECONNREFUSED if call.name == 'connect' else errno.EACCES)

    def remember(self, question: str) -> None:
        if len(self.allowed) >= MAX_REMEMBERED:
            self.allowed.clear()
        self.allowed.add(question)
