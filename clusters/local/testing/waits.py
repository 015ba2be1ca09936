"""Waits with each mechanism that Python has, in separate threads,
and prints the mechanism's name and whether the wait ended early or failed."""
import select
import threading
import time

WAIT = 0.05


def again(way, wait):
    while True:
        began = time.monotonic()
        try:
            wait()
            print(way, "early" if time.monotonic() - began < WAIT * 0.98 else "true", flush=True)
        except Exception as error:
            print(way, "failed", error, flush=True)
            return


lock = threading.Lock()
lock.acquire()
condition = threading.Condition()


def wait_for_condition():
    with condition:
        condition.wait(WAIT)


ways = {
    "sleep": lambda: time.sleep(WAIT),
    "event": lambda: threading.Event().wait(WAIT),
    "lock": lambda: lock.acquire(timeout=WAIT),
    "condition": wait_for_condition,
    "select": lambda: select.select([], [], [], WAIT),
}
for way, wait in ways.items():
    threading.Thread(target=again, args=(way, wait)).start()
