"""A registry on 127.0.0.1:5000 that has every manifest. It returns when it listens, and serves in the background."""

import hashlib
import os
from http.server import BaseHTTPRequestHandler, HTTPServer

MANIFEST = b'{"schemaVersion": 2}'


class Registry(BaseHTTPRequestHandler):
    def do_HEAD(self) -> None:
        self.send_response(200)
        self.send_header("Content-Type", "application/vnd.oci.image.manifest.v1+json")
        self.send_header("Docker-Content-Digest", f"sha256:{hashlib.sha256(MANIFEST).hexdigest()}")
        self.send_header("Content-Length", str(len(MANIFEST)))
        self.end_headers()

    def do_GET(self) -> None:
        self.do_HEAD()
        self.wfile.write(MANIFEST)


server = HTTPServer(("127.0.0.1", 5000), Registry)
if os.fork() == 0:
    server.serve_forever()
