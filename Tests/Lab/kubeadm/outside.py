"""outside.py ADDRESS...: the world around a site. It has a DNS server, a database, and a client of each node's ingress.

It ends when its standard input ends, or after an hour. Start it with `lab.sh run`.
"""

import http.client
import http.server
import select
import socket
import socketserver
import subprocess
import sys
import threading
import time
from collections.abc import Sequence
from contextlib import closing, suppress

from client import MAX_SECONDS

DNS_SERVER = "10.78.0.1"
DATABASE_ADDRESS, DATABASE_PORT = "10.79.0.1", 5432
DATABASE = f"{DATABASE_ADDRESS}:{DATABASE_PORT}"
DATABASE_NAME = "db.site.test"
INGRESS_PORT = 8000


class Database(http.server.BaseHTTPRequestHandler):
    """Speaks HTTP, because the pods have only `wget`. A request for /stop closes its port."""

    def do_GET(self) -> None:
        self.send_response(200)
        self.end_headers()
        if self.path == "/stop":
            self.server.shutdown()
            self.server.socket.close()


class Names(socketserver.DatagramRequestHandler):
    """Knows the database's name, and answers NXDOMAIN for all others."""

    def handle(self) -> None:
        query = self.rfile.read()
        name = query[12 : query.index(0, 12)]
        question = query[12 : 12 + len(name) + 5]
        is_known = name == b"".join(bytes([len(label)]) + label for label in DATABASE_NAME.encode().split(b"."))
        has_record = is_known and question[-4:-2] == b"\0\1"
        self.wfile.write(query[:2] + bytes([0x81, 0x80 if is_known else 0x83, 0, 1, 0, has_record, 0, 0, 0, 0]) + question)
        if has_record:
            # The record points to the name in the question, has the type A, and is valid for one second.
            self.wfile.write(b"\xc0\x0c\0\1\0\1\0\0\0\1\0\4" + socket.inet_aton(DATABASE_ADDRESS))


def use_ingress(address: str) -> None:
    for _ in range(MAX_SECONDS):
        connection = http.client.HTTPConnection(address, INGRESS_PORT, timeout=2)
        with closing(connection), suppress(OSError, http.client.HTTPException):
            connection.request("GET", "/")
            connection.getresponse().read()
        time.sleep(1)


def main(nodes: Sequence[str]) -> None:
    subprocess.run(["ip", "addr", "replace", f"{DATABASE_ADDRESS}/32", "dev", "lo"], check=True)
    # The database has no way back to the pods' addresses, so a pod reaches it only through its node's NAT.
    subprocess.run(["ip", "rule", "add", "from", DATABASE_ADDRESS, "to", "10.89.0.0/16", "blackhole"], check=True)
    database = http.server.ThreadingHTTPServer((DATABASE_ADDRESS, DATABASE_PORT), Database)
    for server in (database, socketserver.UDPServer((DNS_SERVER, 53), Names)):
        threading.Thread(target=server.serve_forever, daemon=True).start()
    for address in nodes:
        threading.Thread(target=use_ingress, args=(address,), daemon=True).start()
    select.select([sys.stdin], [], [], MAX_SECONDS)


if __name__ == "__main__":
    main(sys.argv[1:])
