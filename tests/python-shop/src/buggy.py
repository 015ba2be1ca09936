"""The seven features, each with its bug. fixed.py has functions of the same names."""

import parcels
from stores import cache, run, scalar


def buy(sku):
    """Checks, then acts."""
    if not scalar("SELECT sold < supply FROM product WHERE sku = %s", sku):
        return False
    run("UPDATE product SET sold = sold + 1 WHERE sku = %s", sku)
    return True


def add_item(owner, item):
    """Reads, modifies and writes."""
    run("INSERT INTO basket (owner) VALUES (%s) ON CONFLICT DO NOTHING", owner)
    items = scalar("SELECT items FROM basket WHERE owner = %s", owner)
    run("UPDATE basket SET items = %s WHERE owner = %s", items + [item], owner)


def transfer(owner, source, target, cents):
    """Commits twice."""
    debit = "UPDATE balance SET cents = cents - %s WHERE owner = %s AND kind = %s AND cents >= %s RETURNING cents"
    if not run(debit, cents, owner, source, cents):
        return False
    run("UPDATE balance SET cents = cents + %s WHERE owner = %s AND kind = %s", cents, owner, target)
    return True


def issue_invoice(owner):
    """Trusts a lock that can expire."""
    lock = cache.lock(f"invoicing/{owner}", timeout=1)
    if not lock.acquire(blocking=False):
        return None
    try:
        number = scalar("SELECT count(*) + 1 FROM invoice WHERE owner = %s", owner)
        run("INSERT INTO invoice (owner, number) VALUES (%s, %s)", owner, number)
        return number
    finally:
        lock.release()


def place_order(owner, number):
    """Commits, then enqueues."""
    run("INSERT INTO purchase VALUES (%s, %s) ON CONFLICT DO NOTHING", owner, number)
    parcels.enqueue([(owner, number)])


def charge(owner, cents, _key):
    """Ignores the idempotency key."""
    run("INSERT INTO payment (owner, cents) VALUES (%s, %s)", owner, cents)


def get_price(sku):
    """May fill the cache after set_price has deleted the entry."""
    cached = cache.get(f"price/{sku}")
    if cached is not None:
        return int(cached)
    cents = scalar("SELECT cents FROM price WHERE sku = %s", sku)
    if cents is not None:
        cache.setex(f"price/{sku}", 600, cents)
    return cents


def set_price(sku, cents):
    run("INSERT INTO price VALUES (%s, %s) ON CONFLICT (sku) DO UPDATE SET cents = excluded.cents", sku, cents)
    cache.delete(f"price/{sku}")
