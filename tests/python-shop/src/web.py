"""The HTTP interface."""

import os

import psycopg2
from flask import Flask, jsonify, request
from redis import RedisError

import buggy
import fixed
from stores import run, scalar

FEATURES = {"stock", "cart", "transfers", "invoices", "orders", "charges", "prices"}
KINDS = ("credit", "giftCard")

chosen = set(os.environ.get("FIXED", "").replace(",", " ").split())
if not chosen <= FEATURES | {"all"}:
    raise SystemExit(f"FIXED takes all, or some of: {', '.join(sorted(FEATURES))}")

app = Flask(__name__)


def code_of(feature):
    return fixed if chosen & {feature, "all"} else buggy


@app.errorhandler(psycopg2.OperationalError)
@app.errorhandler(RedisError)
def unavailable(error):
    app.logger.warning("%s %s: %s", request.method, request.path, error)
    return {"error": str(error)}, 503


@app.put("/products/<sku>")
def create_product(sku):
    run("INSERT INTO product VALUES (%s, %s) ON CONFLICT DO NOTHING", sku, request.json["stock"])
    return "", 204


@app.post("/products/<sku>/buy")
def buy(sku):
    if not code_of("stock").buy(sku):
        return {"error": "sold out"}, 409
    return {"bought": True}


@app.get("/products/<sku>")
def show_product(sku):
    rows = run("SELECT supply, sold FROM product WHERE sku = %s", sku)
    if not rows:
        return {"error": "no such product"}, 404
    supply, sold = rows[0]
    return {"stock": supply - sold, "sold": sold}


@app.post("/carts/<owner>/items")
def add_item(owner):
    item = request.json["item"]
    code_of("cart").add_item(owner, item)
    return {"item": item}, 201


@app.get("/carts/<owner>")
def show_cart(owner):
    return {"items": scalar("SELECT items FROM basket WHERE owner = %s", owner) or []}


@app.put("/customers/<owner>/accounts")
def open_accounts(owner):
    rows = [(owner, kind, request.json[kind]) for kind in KINDS]
    run("INSERT INTO balance VALUES %s, %s ON CONFLICT DO NOTHING", *rows)
    return "", 204


@app.post("/customers/<owner>/transfers")
def transfer(owner):
    source, target, cents = (request.json[field] for field in ("from", "to", "amount"))
    if source not in KINDS or target not in KINDS or cents <= 0:
        return {"error": "name two accounts and a positive amount"}, 400
    if not code_of("transfers").transfer(owner, source, target, cents):
        return {"error": "not enough money"}, 409
    return {"amount": cents}, 201


@app.get("/customers/<owner>/accounts")
def show_accounts(owner):
    rows = run("SELECT kind, cents FROM balance WHERE owner = %s", owner)
    if not rows:
        return {"error": "no such customer"}, 404
    return dict(rows)


@app.post("/customers/<owner>/invoices")
def issue_invoice(owner):
    number = code_of("invoices").issue_invoice(owner)
    if number is None:
        return {"error": "locked"}, 423
    return {"number": number}, 201


@app.get("/customers/<owner>/invoices")
def list_invoices(owner):
    rows = run("SELECT number FROM invoice WHERE owner = %s ORDER BY number", owner)
    return jsonify([number for (number,) in rows])


@app.put("/customers/<owner>/orders/<int:number>")
def place_order(owner, number):
    code_of("orders").place_order(owner, number)
    return {"number": number}, 202


@app.get("/customers/<owner>/orders")
def list_orders(owner):
    rows = run("SELECT number, shipped_at IS NOT NULL FROM purchase WHERE owner = %s ORDER BY number", owner)
    return jsonify([{"number": number, "shipped": shipped} for number, shipped in rows])


@app.post("/customers/<owner>/charges")
def charge(owner):
    cents = request.json["amount"]
    code_of("charges").charge(owner, cents, request.headers.get("Idempotency-Key"))
    return {"amount": cents}, 201


@app.get("/customers/<owner>/charges")
def total_charges(owner):
    return jsonify(scalar("SELECT coalesce(sum(cents), 0) FROM payment WHERE owner = %s", owner))


@app.put("/products/<sku>/price")
def set_price(sku):
    code_of("prices").set_price(sku, request.json["price"])
    return "", 204


@app.get("/products/<sku>/price")
def get_price(sku):
    return {"price": code_of("prices").get_price(sku)}
