"""A program that starts server.mjs, and is its client."""

import json
import socket
from pathlib import Path

import faultline


class Connection:
    def __init__(self, address):
        self._socket = socket.create_connection(address)
        self._answers = self._socket.makefile()

    def ask(self, *request):
        self._socket.sendall(json.dumps(request).encode() + b"\n")
        return json.loads(self._answers.readline())

    def close(self):
        self._socket.close()


def given(node):
    return node.host, node.port


def learned(node):
    """Ignores the address that it is given, as a driver does that has learned another."""
    return "10.77.1.1", 7001


def advertised(node):
    seed = Connection(given(node))
    port = seed.ask("advertise")
    seed.close()
    return node.host, port


def serve(node_js, address_of, hides_errors=False, in_memory=False, **settings):
    def start(node):
        address = node["listen"]["client"]
        folder = [] if in_memory else [node["dataDir"]]
        return [node_js, str(Path(__file__).with_name("server.mjs")), address["host"], address["port"], *folder]

    def book(db, key):
        try:
            return db.ask("book", key)
        except (OSError, ValueError):
            if hides_errors:
                return False
            raise

    faultline.serve(start=start, connect=lambda node: Connection(address_of(node)), book=book, **settings)
