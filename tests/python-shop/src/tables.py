"""Waits for PostgreSQL, and creates the tables."""

import time

import psycopg2

from stores import run

TABLES = [
    "product (sku text PRIMARY KEY, supply int NOT NULL, sold int NOT NULL DEFAULT 0)",
    "basket (owner text PRIMARY KEY, items int[] NOT NULL DEFAULT '{}')",
    "balance (owner text, kind text, cents int NOT NULL, PRIMARY KEY (owner, kind))",
    "invoice (owner text, id serial, number int NOT NULL, PRIMARY KEY (owner, id))",
    "fence (owner text PRIMARY KEY, token int NOT NULL)",
    "purchase (owner text, number int, shipped_at timestamptz, PRIMARY KEY (owner, number))",
    "unsent (owner text, number int, sent_at timestamptz NOT NULL DEFAULT '-infinity', PRIMARY KEY (owner, number))",
    "payment (owner text, id serial, cents int NOT NULL, PRIMARY KEY (owner, id))",
    "seen_request (owner text, key text, PRIMARY KEY (owner, key))",
    "price (sku text PRIMARY KEY, cents int NOT NULL, revision int NOT NULL DEFAULT 0)",
]

for attempts_left in reversed(range(240)):
    try:
        run("SELECT 1")
        break
    except psycopg2.OperationalError:
        if attempts_left == 0:
            raise
        time.sleep(0.5)

for table in TABLES:
    run(f"CREATE TABLE IF NOT EXISTS {table}")
