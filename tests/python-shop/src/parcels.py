"""The shipping job. As a program, it turns the rows of the outbox into jobs."""

import logging
import time

from rq import Queue, Retry

from stores import cache, run

queue = Queue("parcels", connection=cache)


def enqueue(purchases):
    queue.enqueue("parcels.ship", purchases, result_ttl=0, retry=Retry(max=1000))


def ship(purchases):
    keys = tuple(purchases)
    run("UPDATE purchase SET shipped_at = now() WHERE (owner, number) IN %s AND shipped_at IS NULL", keys)
    run("DELETE FROM unsent WHERE (owner, number) IN %s", keys)


def dispatch():
    """RQ can lose a job. Only the job removes its rows from the outbox, so they are sent until one has run."""
    due = run("UPDATE unsent SET sent_at = now() WHERE sent_at < now() - interval '8s' RETURNING owner, number")
    if due:
        enqueue(due)


if __name__ == "__main__":
    while True:
        try:
            dispatch()
        except Exception as error:
            logging.warning("cannot dispatch: %s", error)
        time.sleep(0.25)
