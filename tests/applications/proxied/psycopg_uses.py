"""Runs one use of psycopg, and prints its result as JSON. The arguments are its name and a connection string."""
import json
import sys
from decimal import Decimal
from uuid import UUID

import psycopg
from psycopg.types.json import Jsonb


def prepared(db):
    return [db.execute("SELECT %s + 1", [n], prepare=True).fetchone()[0] for n in (1, 2, 3)]


def binary(db):
    values = [
        True,
        2**40,
        1.5,
        Decimal("-12345.06700"),
        Decimal("0.00001"),
        "é",
        UUID(int=1),
        Jsonb([1]),
        b"\1",
        None,
    ]
    return len(db.execute("SELECT " + ", ".join(["%b"] * len(values)), values, binary=True).fetchone())


def pipeline(db):
    with db.pipeline():
        cursors = [db.execute("SELECT %s * 2", [n]) for n in (1, 2)]
        first = [cursor.fetchone()[0] for cursor in cursors]
        last = db.execute("SELECT 6")
    return first + [last.fetchone()[0]]


def copy(db):
    db.execute("CREATE TEMP TABLE t (n int)")
    with db.cursor().copy("COPY t FROM STDIN") as rows:
        for n in range(1000):
            rows.write_row([n])
    with db.cursor().copy("COPY t TO STDOUT") as rows:
        return len(list(rows.rows()))


def encrypted(db):
    db.execute("SELECT 'hello'")
    return db.pgconn.ssl_in_use


with psycopg.connect(sys.argv[2], autocommit=True) as connection:
    print(json.dumps(globals()[sys.argv[1]](connection)))
