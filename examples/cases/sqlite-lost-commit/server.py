"""A key-value store on SQLite. It answers a PUT only after the commit has returned."""
import os
import sqlite3
import threading
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer

lock = threading.Lock()
db = sqlite3.connect("/data/store.db", check_same_thread=False)
db.execute("PRAGMA journal_mode = DELETE")
db.execute(f"PRAGMA synchronous = {os.environ['SYNCHRONOUS']}")
db.execute("CREATE TABLE IF NOT EXISTS kv (key TEXT PRIMARY KEY, value BLOB)")


class Handler(BaseHTTPRequestHandler):
    def do_GET(self):
        with lock:
            row = db.execute("SELECT value FROM kv WHERE key = ?", [self.path]).fetchone()
        if row is None:
            self.answer(404)
        else:
            self.answer(200, row[0])

    def do_PUT(self):
        length = int(self.headers["Content-Length"])
        value = self.rfile.read(length)
        if len(value) < length:
            return  # The client has hung up.
        with lock:
            db.execute("INSERT OR REPLACE INTO kv VALUES (?, ?)", [self.path, value])
            db.commit()
        self.answer(200)

    def answer(self, status, body=b""):
        self.send_response_only(status)
        self.send_header("Content-Length", len(body))
        self.end_headers()
        self.wfile.write(body)


ThreadingHTTPServer(("", 8080), Handler).serve_forever()
