"""A client of ../kv-server.mjs that also starts its node, so it needs nothing else:

npx faultline test --client examples/adapter/python/client.py --time 10s
"""

import json
import sys
from http import HTTPStatus
from http.client import HTTPConnection, HTTPException
from pathlib import Path

# In your own project, put the helper beside this file.
sys.dont_write_bytecode = True
sys.path.insert(0, str(Path(__file__).parents[2] / "programs/python"))
import faultline  # noqa: E402


def install(node):
    """Returns the files to copy into the node's data folder, because a container cannot see those of this machine."""
    return {".server.mjs": "../kv-server.mjs"}


def start(node):
    """Returns the command line of a program that stays in the foreground."""
    address, folder = node["listen"]["client"], node["dataDir"]
    return ["node", f"{folder}/.server.mjs", address["port"], address["host"], folder]


def connect(node):
    db = HTTPConnection(node.host, node.port, timeout=30)
    db.connect()
    return db


def ask(db, method, key, body=None):
    """Does not retry or catch errors: faultline needs to see them."""
    db.request(method, f"/{key}", None if body is None else json.dumps(body))
    response = db.getresponse()
    value = json.loads(response.read())
    if response.status not in (HTTPStatus.OK, HTTPStatus.CONFLICT):
        raise HTTPException(f"the server answered with status {response.status}")
    return response.status, value


def read(db, key):
    _, value = ask(db, "GET", key)
    return value


def write(db, key, value):
    ask(db, "PUT", key, {"value": value})


def cas(db, key, old, new):
    status, _ = ask(db, "POST", key, {"from": old, "value": new})
    return status == HTTPStatus.OK


if __name__ == "__main__":
    faultline.serve(
        name="kv-python",
        links="packets",
        install=install,
        start=start,
        connect=connect,
        read=read,
        write=write,
        cas=cas,
    )
