"""A client of the register service in ../kv-server.mjs.

It reads calls from standard input and writes responses to standard output, one line of JSON each.
"""
import http.client
import json
import sys

server = None


def request(method, key, body=None):
    connection = http.client.HTTPConnection(server["host"], server["port"])
    try:
        connection.connect()
    except OSError as error:
        # Nothing was sent, so the operation definitely failed.
        return {"type": "fail", "error": "not-connected", "message": str(error)}
    try:
        connection.request(method, "/" + key, None if body is None else json.dumps(body))
        response = connection.getresponse()
        value = json.loads(response.read())
    except (OSError, http.client.HTTPException) as error:
        # The outcome is unknown. The operation may have taken effect, or may do so later.
        return {"type": "info", "error": "lost", "message": str(error)}
    finally:
        connection.close()
    if response.status == 409:
        return {"type": "fail", "error": "cas-mismatch"}
    return {"type": "ok", "value": value}


def perform(call):
    global server
    f, key, value = call["f"], call.get("key"), call.get("value")
    if f == "open":
        server = call["endpoints"]["client"]
        return {"type": "ok"}
    if f == "read":
        return request("GET", key)
    if f == "write":
        return request("PUT", key, {"value": value})
    if f == "cas":
        answer = request("POST", key, {"from": value[0], "value": value[1]})
        return {**answer, "value": value}
    return {"type": "fail", "error": "unknown-operation", "message": f}


for line in sys.stdin:
    asked = json.loads(line)
    print(json.dumps({"id": asked["id"], **perform(asked)}), flush=True)
