"""The seven features without their bugs."""

import json
from contextlib import suppress

from redis import RedisError

from stores import atomic, cache, run, scalar


def buy(sku):
    """Locks the row from the check until the commit."""
    with atomic() as cursor:
        cursor.execute("SELECT sold < supply FROM product WHERE sku = %s FOR UPDATE", [sku])
        if cursor.fetchone() != (True,):
            return False
        cursor.execute("UPDATE product SET sold = sold + 1 WHERE sku = %s", [sku])
        return True


def add_item(owner, item):
    """Writes only if the basket is still as it was read, and otherwise starts again."""
    run("INSERT INTO basket (owner) VALUES (%s) ON CONFLICT DO NOTHING", owner)
    swap = "UPDATE basket SET items = %s WHERE owner = %s AND items = %s RETURNING owner"
    while True:
        items = scalar("SELECT items FROM basket WHERE owner = %s", owner)
        if run(swap, items + [item], owner, items):
            return


def transfer(owner, source, target, cents):
    """Commits once."""
    with atomic() as cursor:
        cursor.execute("SELECT kind, cents FROM balance WHERE owner = %s ORDER BY kind FOR UPDATE", [owner])
        if dict(cursor.fetchall()).get(source, 0) < cents:
            return False
        change = "UPDATE balance SET cents = cents + %s WHERE owner = %s AND kind = %s"
        cursor.executemany(change, [(-cents, owner, source), (cents, owner, target)])
        return True


def issue_invoice(owner):
    """Fences: each holder of the lock draws a higher token, and the database accepts only the latest."""
    lock = cache.lock(f"invoicing/{owner}", timeout=1)
    if not lock.acquire(blocking=False):
        return None
    try:
        draw = "INSERT INTO fence VALUES (%s, 1) ON CONFLICT (owner) DO UPDATE SET token = fence.token + 1"
        token = scalar(f"{draw} RETURNING token", owner)
        number = scalar("SELECT count(*) + 1 FROM invoice WHERE owner = %s", owner)
        with atomic() as cursor:
            cursor.execute("SELECT token FROM fence WHERE owner = %s FOR UPDATE", [owner])
            if cursor.fetchone() != (token,):
                return None
            cursor.execute("INSERT INTO invoice (owner, number) VALUES (%s, %s)", [owner, number])
            return number
    finally:
        with suppress(RedisError):
            lock.release()


def place_order(owner, number):
    """Commits a row of the outbox with the purchase. parcels.py takes it from there."""
    with atomic() as cursor:
        cursor.execute("INSERT INTO purchase VALUES (%s, %s) ON CONFLICT DO NOTHING", [owner, number])
        if cursor.rowcount == 1:
            cursor.execute("INSERT INTO unsent VALUES (%s, %s)", [owner, number])


def charge(owner, cents, key):
    """Commits the key with the payment. An overlapping retry waits at the key's index."""
    with atomic() as cursor:
        if key is not None:
            cursor.execute("INSERT INTO seen_request VALUES (%s, %s) ON CONFLICT DO NOTHING", [owner, key])
            if cursor.rowcount == 0:
                return
        cursor.execute("INSERT INTO payment (owner, cents) VALUES (%s, %s)", [owner, cents])


def get_price(sku):
    """Uses a cached price only if the database confirms its revision."""
    cached = cache.get(f"checked-price/{sku}")
    if cached is not None:
        cents, revision = json.loads(cached)
        if revision == scalar("SELECT revision FROM price WHERE sku = %s", sku):
            return cents
    rows = run("SELECT cents, revision FROM price WHERE sku = %s", sku)
    if not rows:
        return None
    cache.setex(f"checked-price/{sku}", 600, json.dumps(rows[0]))
    return rows[0][0]


def set_price(sku, cents):
    update = "UPDATE SET cents = excluded.cents, revision = price.revision + 1"
    run(f"INSERT INTO price VALUES (%s, %s) ON CONFLICT (sku) DO {update}", sku, cents)
