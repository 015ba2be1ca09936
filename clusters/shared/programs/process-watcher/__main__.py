"""Reports how the descendants of one process end, without tracing them.

The argument is the PID of that process. The program exits with it, or when standard input closes. It prints a line
`running PROCESS` for each descendant that it finds at first, then `watching`, and from then on
`ended PROCESS STATUS MILLISECONDS`. PROCESS is the PID, the parent's PID, `fork` or `program`, the ports that it
listens on, and its command line in hexadecimal. STATUS is that of wait(2), `unknown`, or `memory` if
the kernel has killed the process for lack of that.

It needs Linux 5.3, and only the modules of Debian's python3-minimal.
"""

from __future__ import annotations

import fcntl
import os
import select
import struct
import sys
import time

SCAN_SECONDS = 0.2
# Reading the socket tables and all command lines takes more time, so only every fifth scan does it.
SCANS_PER_SURVEY = 5

# Positions in /proc/PID/stat, counted from the state. See proc_pid_stat(5).
STATE, PARENT, SESSION, FLAGS, START, EXIT_CODE = 0, 1, 3, 6, 19, 49
PF_FORKNOEXEC = 0x40
LISTEN = b"0A"
SYS_PIDFD_OPEN = 434
SIGKILL = 9

# Since Linux 6.15, a pidfd keeps the status of a process that its parent has reaped. See linux/pidfd.h.
PIDFD_GET_INFO = 0xC040FF0B
PIDFD_INFO_EXIT = 8
PIDFD_INFO = struct.Struct("=Q52xi")


def read(path: str) -> bytes:
    """Returns nothing if the process is gone."""
    try:
        with open(path, "rb", buffering=0) as file:
            return file.read(4096)
    except OSError:
        return b""


def open_pidfd(pid: int) -> int:
    """Portable builds of Python lack os.pidfd_open, whereas python3-minimal lacks ctypes."""
    if hasattr(os, "pidfd_open"):
        return os.pidfd_open(pid)
    import ctypes

    pidfd = int(ctypes.CDLL(None, use_errno=True).syscall(SYS_PIDFD_OPEN, pid, 0))
    if pidfd < 0:
        raise OSError(ctypes.get_errno(), "pidfd_open failed")
    return pidfd


def stat_of(pid: int) -> list[bytes]:
    return read(f"/proc/{pid}/stat").rpartition(b")")[2].split()


def listening_ports(pid: int) -> dict[str, int]:
    """The listening TCP sockets in the network of a process, by the target of their links in /proc/PID/fd."""
    ports = {}
    for table in ("tcp", "tcp6"):
        try:
            with open(f"/proc/{pid}/net/{table}", "rb") as rows:
                rows.readline()
                for row in rows:
                    fields = row.split()
                    # The kernel lists the listening sockets first.
                    if fields[3] != LISTEN:
                        break
                    ports[f"socket:[{int(fields[9])}]"] = int(fields[1].rpartition(b":")[2], 16)
        except OSError:
            continue
    return ports


def memory_kills(pid: int) -> bytes:
    """How often the kernel has killed for lack of memory in the container of a process, with cgroup v2 or v1."""
    folder = f"/proc/{pid}/root/sys/fs/cgroup"
    counters = read(f"{folder}/memory.events") or read(f"{folder}/memory/memory.oom_control")
    return counters.partition(b"oom_kill ")[2].partition(b"\n")[0]


class Process:
    def __init__(self, pid: int, stat: list[bytes]) -> None:
        self.pidfd = open_pidfd(pid)
        self.pid = pid
        self.parent = int(stat[PARENT])
        self.start = stat[START]
        self.found_at = time.monotonic()
        self.is_fork = True
        self.command = b""
        self.ports: set[int] = set()
        self.refresh()

    def refresh(self) -> None:
        """A process may execute another program at any time. One that is exiting has no command line."""
        stat = stat_of(self.pid)
        command = read(f"/proc/{self.pid}/cmdline").rstrip(b"\0")
        if stat and command:
            self.is_fork = int(stat[FLAGS]) & PF_FORKNOEXEC != 0
            self.command = command

    def open_files(self) -> set[str]:
        targets = set()
        try:
            names = os.listdir(f"/proc/{self.pid}/fd")
        except OSError:
            return set()
        for name in names:
            try:
                targets.add(os.readlink(f"/proc/{self.pid}/fd/{name}"))
            except OSError:
                continue
        return targets

    def status(self) -> int | None:
        """How it has ended. /proc shows that until its parent has reaped it."""
        stat = stat_of(self.pid)
        if stat and stat[START] == self.start and stat[STATE] in (b"Z", b"X"):
            return int(stat[EXIT_CODE])
        try:
            mask, status = PIDFD_INFO.unpack(
                fcntl.ioctl(self.pidfd, PIDFD_GET_INFO, PIDFD_INFO.pack(PIDFD_INFO_EXIT, 0))
            )
        except OSError:
            return None
        return int(status) if mask & PIDFD_INFO_EXIT else None

    def __str__(self) -> str:
        kind = "fork" if self.is_fork else "program"
        ports = ",".join(str(port) for port in sorted(self.ports))
        return f"{self.pid} {self.parent} {kind} {ports} {self.command.hex()}"


class Watcher:
    def __init__(self, root: int) -> None:
        self.root = Process(root, stat_of(root))
        # The oldest come first.
        self.processes = {root: self.root}
        self.listed = {root}
        self.sockets: set[str] = set()
        self.memory_kills = memory_kills(root)
        self.poll = select.poll()
        self.poll.register(sys.stdin, select.POLLIN)
        self.poll.register(self.root.pidfd, select.POLLIN)

    def run(self) -> None:
        self.scan()
        self.survey()
        for process in self.processes.values():
            if process is not self.root:
                print("running", process)
        print("watching", flush=True)
        while True:
            for _ in range(SCANS_PER_SURVEY):
                if not self.report_ends_until(time.monotonic() + SCAN_SECONDS):
                    return
                self.scan()
            self.survey()

    def scan(self) -> None:
        """Looks only at the processes that are new since the last scan."""
        listed = {int(name) for name in os.listdir("/proc") if name.isdigit()}
        stats = [(pid, stat) for pid in listed - self.listed if (stat := stat_of(pid))]
        self.listed = listed
        for pid, stat in sorted(stats, key=lambda entry: (int(entry[1][START]), entry[0])):
            is_ours = int(stat[PARENT]) in self.processes or int(stat[SESSION]) == self.root.pid
            if is_ours and stat[STATE] != b"Z" and pid not in self.processes:
                self.add(pid, stat)

    def add(self, pid: int, stat: list[bytes]) -> None:
        try:
            process = Process(pid, stat)
        except OSError:
            return
        self.processes[pid] = process
        self.poll.register(process.pidfd, select.POLLIN)

    def survey(self) -> None:
        """Gives each new listening socket to its oldest holder. The others have only inherited it."""
        ports = listening_ports(self.root.pid)
        unowned = ports.keys() - self.sockets
        self.sockets = set(ports)
        for process in self.processes.values():
            process.refresh()
            owned = unowned & process.open_files() if unowned else set()
            process.ports.update(ports[socket] for socket in owned)
            unowned -= owned

    def report_ends_until(self, deadline: float) -> bool:
        """Returns false once there is nothing left to watch."""
        while (seconds := deadline - time.monotonic()) > 0:
            ready = {descriptor for descriptor, _ in self.poll.poll(1000 * seconds)}
            # A wrapper ends after its child, so the youngest come first.
            for process in reversed(list(self.processes.values())):
                if process.pidfd in ready and process is not self.root:
                    self.report_end(process)
            if self.root.pidfd in ready or sys.stdin.fileno() in ready:
                return False
        return True

    def report_end(self, process: Process) -> None:
        milliseconds = round(1000 * (time.monotonic() - process.found_at))
        print("ended", process, self.status_of(process), milliseconds, flush=True)
        self.poll.unregister(process.pidfd)
        os.close(process.pidfd)
        del self.processes[process.pid]

    def status_of(self, process: Process) -> str:
        status = process.status()
        if status in (None, SIGKILL) and (kills := memory_kills(self.root.pid)) != self.memory_kills:
            self.memory_kills = kills
            return "memory"
        return "unknown" if status is None else str(status)


if __name__ == "__main__":
    try:
        Watcher(int(sys.argv[1])).run()
    except (ProcessLookupError, BrokenPipeError):
        sys.exit(0)
