"""What the short programs of layer.live.test.ts begin with. The argument is the folder that they work in."""

import ctypes
import mmap
import os
import signal
import sys

os.chdir(sys.argv[1])
libc = ctypes.CDLL(None, use_errno=True)


def page(byte):
    memory = mmap.mmap(-1, 4096)
    memory.write(byte * 4096)
    return memory


def pages(path="f"):
    """The first byte of each page."""
    return open(path, "rb").read()[::4096].replace(b"\0", b"0").decode()


def rw(flags=0, path="f"):
    return os.open(path, os.O_RDWR | flags)


def put(path, text):
    descriptor = rw(os.O_CREAT, path)
    os.write(descriptor, text)
    return descriptor


def sync(path):
    os.fsync(os.open(path, os.O_RDONLY))


def die():
    os.kill(os.getpid(), signal.SIGKILL)


def names(path="."):
    return sorted(os.listdir(path))
