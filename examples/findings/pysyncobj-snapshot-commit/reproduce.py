"""Shows that a former PySyncObj leader acknowledges an uncommitted write while it receives a snapshot."""

import argparse
import os
import select
import socket
import time
from collections.abc import Callable
from contextlib import ExitStack

from pysyncobj import FAIL_REASON, SyncObj, SyncObjConf, replicated
from pysyncobj.version import VERSION

HOST = "127.0.0.1"
BYTES_PER_STEP = 16_384
BALLAST_BYTES = 200_000
WAIT_SECONDS = 20
REASONS = {code: name for name, code in vars(FAIL_REASON).items() if name.isupper()}


class Store(SyncObj):  # type: ignore[misc]
    def __init__(self, address: str, peers: list[str], **settings: object) -> None:
        super().__init__(address, peers, SyncObjConf(autoTick=False, connectionRetryTime=0.5, **settings))
        self.values: dict[str, object] = {}

    @replicated  # type: ignore[misc]
    def write(self, key: str, value: object) -> None:
        self.values[key] = value

    @replicated  # type: ignore[misc]
    def read(self, key: str) -> object:
        return self.values.get(key)


class Link:
    """Forwards TCP connections unchanged and a little at a time. It can be cut."""

    def __init__(self, port: int, target: int) -> None:
        self.listener = socket.create_server((HOST, port))
        self.target = target
        self.other_end: dict[socket.socket, socket.socket] = {}
        self.is_up = True

    def step(self) -> None:
        for ready in select.select([self.listener, *self.other_end], [], [], 0)[0]:
            if ready is self.listener:
                self.accept()
            elif ready in self.other_end:
                self.forward(ready)

    def accept(self) -> None:
        incoming = self.listener.accept()[0]
        if not self.is_up:
            incoming.close()
            return
        outgoing = socket.create_connection((HOST, self.target), timeout=WAIT_SECONDS)
        self.other_end.update({incoming: outgoing, outgoing: incoming})

    def forward(self, source: socket.socket) -> None:
        data = source.recv(BYTES_PER_STEP)
        if data:
            self.other_end[source].sendall(data)
        else:
            self.drop(self.other_end[source])
            self.drop(source)

    def drop(self, end: socket.socket) -> None:
        del self.other_end[end]
        end.close()

    def cut(self) -> None:
        self.is_up = False
        for end in list(self.other_end):
            self.drop(end)


def free_ports(count: int) -> list[int]:
    with ExitStack() as stack:
        listeners = [stack.enter_context(socket.create_server((HOST, 0))) for _ in range(count)]
        ports = [listener.getsockname()[1] for listener in listeners]
    return ports


class Cluster:
    """Runs three nodes in turn on one thread. All traffic of node a passes the link."""

    def __init__(self) -> None:
        hidden, *ports = free_ports(4)
        # Of two nodes, the one with the greater address connects, so node a only accepts connections.
        ports.sort(key=str)
        a, b, c = (f"{HOST}:{port}" for port in ports)
        self.link = Link(ports[0], hidden)
        # The election timeouts make a the first leader, and b the second.
        self.a = Store(a, [b, c], bindAddress=f"{HOST}:{hidden}", raftMinTimeout=0.4, raftMaxTimeout=0.5)
        self.b = Store(b, [a, c], raftMinTimeout=2.0, raftMaxTimeout=2.1)
        self.c = Store(c, [a, b], raftMinTimeout=3.3, raftMaxTimeout=3.4)
        self.nodes = (self.a, self.b, self.c)

    def run_until(self, condition: Callable[[], object]) -> None:
        deadline = time.monotonic() + WAIT_SECONDS
        while not condition():
            if time.monotonic() > deadline:
                raise TimeoutError("the cluster did not reach the expected state")
            for node in self.nodes:
                node.doTick()
            self.link.step()
            time.sleep(0.005)

    def start(self, method: Callable[..., None], *arguments: object) -> list[str]:
        """Starts a replicated call. The returned list receives its outcome."""
        outcome: list[str] = []
        method(*arguments, callback=lambda result, reason: outcome.append(f"{REASONS[reason]}, result {result!r}"))
        return outcome

    def call(self, method: Callable[..., None], *arguments: object) -> str:
        outcome = self.start(method, *arguments)
        self.run_until(lambda: outcome)
        return outcome[0]


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("--no-compaction", action="store_true", help="let the former leader catch up from the log")
    options = parser.parse_args()
    print(f"PySyncObj {VERSION}")
    cluster = Cluster()
    a, b = cluster.a, cluster.b
    cluster.run_until(lambda: all(node.getStatus()["leader"] == a.selfNode for node in cluster.nodes))
    # Random bytes do not compress, so a snapshot will need several steps to pass the link.
    for part in range(10):
        cluster.call(a.write, f"ballast {part}", os.urandom(BALLAST_BYTES // 10))
    cluster.call(a.write, "x", "old")

    cluster.link.cut()
    cluster.run_until(lambda: b.getStatus()["leader"] == b.selfNode)
    print("a is cut off, and b is the new leader")
    print("b: write x = 'new':", cluster.call(b.write, "x", "new"))
    for count in range(5):
        cluster.call(b.write, "count", count)
    if not options.no_compaction:
        length = b.getStatus()["log_len"]
        b.forceLogCompaction()
        cluster.run_until(lambda: b.getStatus()["log_len"] < length)
        print("b has compacted its log")

    length = a.getStatus()["log_len"]
    read = cluster.start(a.read, "x")
    write = cluster.start(a.write, "y", "mine")
    cluster.run_until(lambda: a.getStatus()["log_len"] == length + 2)
    cluster.link.is_up = True
    print("a has taken two calls, and is connected again")
    cluster.run_until(lambda: a.values["x"] == "new")
    cluster.call(b.write, "done", True)
    cluster.run_until(lambda: all("done" in node.values for node in cluster.nodes))
    print("a: read x:", read[0] if read else "no answer")
    print("a: write y = 'mine':", write[0] if write else "no answer")
    print("in the end, y on a, b and c:", [node.values.get("y") for node in cluster.nodes])


if __name__ == "__main__":
    main()
