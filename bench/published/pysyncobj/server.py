"""Serves a key-value store over HTTP from one node of a PySyncObj cluster."""

import argparse
import json
import signal
import threading
from collections.abc import Callable
from http import HTTPStatus
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer
from pathlib import Path
from typing import Any

from pysyncobj import (
    FAIL_REASON,
    SyncObj,
    SyncObjConf,
    SyncObjConsumer,
    SyncObjException,
    replicated,
)

CALL_TIMEOUT_SECONDS = 10
ROLES = ("follower", "candidate", "leader")


class Store(SyncObjConsumer):  # type: ignore[misc]
    """This is the replicated object. Its replicated methods may be called on any node."""

    def __init__(self) -> None:
        super().__init__()
        self.values: dict[str, object] = {}

    @replicated  # type: ignore[misc]
    def read(self, key: str) -> object:
        """Reads through the log, because the copy of any one node may lag."""
        return self.values.get(key)

    @replicated  # type: ignore[misc]
    def write(self, key: str, value: object) -> None:
        self.values[key] = value

    @replicated  # type: ignore[misc]
    def cas(self, key: str, expected: object, value: object) -> bool:
        if self.values.get(key) != expected:
            return False
        self.values[key] = value
        return True

    @replicated  # type: ignore[misc]
    def delete(self, key: str) -> None:
        self.values.pop(key, None)

    def read_replica(self, key: str) -> object:
        return self.values.get(key)


def blocking(method: Callable[..., object]) -> Callable[..., object]:
    """Makes a replicated method wait for its result."""
    return lambda *arguments: method(*arguments, sync=True, timeout=CALL_TIMEOUT_SECONDS)


class Node:
    """A node joins the store to the cluster and names the calls that clients may make."""

    def __init__(self, options: argparse.Namespace) -> None:
        config = SyncObjConf(
            bindAddress=options.bind,
            journalFile=str(options.data / "journal"),
            fullDumpFile=str(options.data / "dump"),
            logCompactionMinEntries=options.compact_after,
        )
        store = Store()
        self.view: dict[str, object] = {"role": "starting"}
        self.raft = SyncObj(options.advertise, options.peers, conf=config, consumers=[store])
        self.raft.addOnTickCallback(self.record_view)
        self.calls: dict[str, Callable[..., object]] = {
            "/read": blocking(store.read),
            "/write": blocking(store.write),
            "/cas": blocking(store.cas),
            "/delete": blocking(store.delete),
            "/read-replica": store.read_replica,
            "/status": lambda: self.view,
            "/compact": self.raft.forceLogCompaction,
            "/transfer": self.transfer,
        }

    def record_view(self) -> None:
        """Runs on the library's own thread, so that the role and the term belong together."""
        status = self.raft.getStatus()
        self.view = {
            "role": ROLES[status["state"]],
            "term": status["raft_term"],
            "gauges": {"commit": status["commit_idx"]},
        }

    def transfer(self) -> None:
        """Hands over to a follower that the library chooses. The library calls back before it returns."""
        reasons: list[int] = []
        self.raft.transferLeadership(callback=lambda _result, reason: reasons.append(reason))
        if reasons != [FAIL_REASON.SUCCESS]:
            raise SyncObjException(reasons)


class Server(ThreadingHTTPServer):
    request_queue_size = 128

    def __init__(self, address: tuple[str, int], node: Node) -> None:
        super().__init__(address, Handler)
        self.node = node


class Handler(BaseHTTPRequestHandler):
    """The path of a request names the call, and its body is a JSON list of the arguments."""

    server: Server
    protocol_version = "HTTP/1.1"
    disable_nagle_algorithm = True

    def handle(self) -> None:
        try:
            super().handle()
        except ConnectionError:
            # A client that times out closes its connection, so nobody is left to answer.
            return

    def do_POST(self) -> None:
        length = int(self.headers["Content-Length"])
        body = self.rfile.read(length)
        if len(body) < length:
            raise ConnectionAbortedError
        call = self.server.node.calls[self.path]
        try:
            result = call(*json.loads(body))
        except SyncObjException as error:
            self.answer(HTTPStatus.SERVICE_UNAVAILABLE, {"error": error.errorCode})
        else:
            self.answer(HTTPStatus.OK, result)

    def answer(self, status: HTTPStatus, result: object) -> None:
        body = json.dumps(result).encode()
        self.send_response(status)
        self.send_header("Content-Length", str(len(body)))
        self.end_headers()
        self.wfile.write(body)

    def log_message(self, format: str, *args: Any) -> None:
        """Keeps the log free of a line for each request."""


def parse_options() -> argparse.Namespace:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("--data", type=Path, required=True, help="the folder for the journal and the dump")
    parser.add_argument("--host", required=True, help="the host to listen on for clients")
    parser.add_argument("--port", type=int, required=True, help="the port to listen on for clients")
    parser.add_argument("--bind", required=True, help="the address to listen on for peers")
    parser.add_argument("--advertise", required=True, help="the address by which peers know this node")
    parser.add_argument("--compact-after", type=int, required=True, help="the log length that causes a dump")
    parser.add_argument("--peers", nargs="*", default=[], help="the addresses of the other nodes")
    return parser.parse_args()


def main() -> None:
    options = parse_options()
    stopping = threading.Event()
    signal.signal(signal.SIGTERM, lambda _signal, _frame: stopping.set())
    node = Node(options)
    server = Server((options.host, options.port), node)
    threading.Thread(target=server.serve_forever, daemon=True).start()
    stopping.wait()
    node.raft.destroy_synchronous()


if __name__ == "__main__":
    main()
