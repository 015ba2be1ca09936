"""The connections to PostgreSQL and Redis."""

import os
import threading
from contextlib import contextmanager

import psycopg2
import redis

cache = redis.Redis.from_url(os.environ["RQ_REDIS_URL"], socket_timeout=8, socket_connect_timeout=3)

_thread = threading.local()


def connect():
    return psycopg2.connect(
        connect_timeout=3,
        keepalives_idle=3,
        keepalives_interval=1,
        tcp_user_timeout=8000,
        options="-c idle_in_transaction_session_timeout=8s",
    )


@contextmanager
def atomic():
    """A transaction on this thread's connection. Any error closes the connection, which rolls back."""
    connection = getattr(_thread, "connection", None)
    if connection is None or connection.closed:
        connection = _thread.connection = connect()
    try:
        with connection.cursor() as cursor:
            yield cursor
        connection.commit()
    except BaseException:
        connection.close()
        raise


def run(statement, *values):
    """Commits one statement, and returns its rows."""
    with atomic() as cursor:
        cursor.execute(statement, values)
        return cursor.fetchall() if cursor.description else []


def scalar(statement, *values):
    rows = run(statement, *values)
    return rows[0][0] if rows else None
