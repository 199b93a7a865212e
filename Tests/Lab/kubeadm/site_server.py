"""site_server.py FOLDER ADDRESS: serves the package sources and a read-only image registry (/v2/) on port 80."""

import hashlib
import http.server
import os
import re
import sys
from pathlib import Path
from typing import BinaryIO


class Handler(http.server.SimpleHTTPRequestHandler):
    def send_head(self) -> BinaryIO | None:
        match = re.fullmatch(r"/v2/([\w/-]+)/(manifests|blobs)/([\w.:-]+)", self.path.split("?")[0])
        if not match:
            # This header has whole seconds, and a case can publish two package lists within one second.
            del self.headers["If-Modified-Since"]
            return super().send_head()
        name, kind, key = match.groups()
        path = Path(f"registry/blobs/{key}" if key.startswith("sha256:") else f"registry/tags/{name}/{key}")
        if not path.is_file():
            self.send_error(404)
            return None
        self.send_response(200)
        self.send_header("Content-Length", str(path.stat().st_size))
        if kind == "manifests":
            self.send_header("Content-Type", "application/vnd.oci.image.manifest.v1+json")
            self.send_header("Docker-Content-Digest", "sha256:" + hashlib.sha256(path.read_bytes()).hexdigest())
        self.end_headers()
        return path.open("rb")


if __name__ == "__main__":
    os.chdir(sys.argv[1])
    http.server.ThreadingHTTPServer((sys.argv[2], 80), Handler).serve_forever()
