"""A client of the API, through the load balancer: five times a second it reads the Nodes, and writes a ConfigMap.

Each request has a new connection, and none is repeated. The client ends when its standard input ends, or after an hour,
and prints its counts as JSON. Start it with `lab.sh run`.
"""

import http.client
import json
import select
import ssl
import sys
import threading
import time
from concurrent.futures import ThreadPoolExecutor
from typing import TypedDict

from client import API_ADDRESS, MAX_SECONDS, admin_context, log

CONFIGMAP = "api-client"
PATHS = {"GET": "/api/v1/nodes", "PATCH": f"/api/v1/namespaces/default/configmaps/{CONFIGMAP}"}


class APICounts(TypedDict):
    requests: int
    failures: list[str]


def request_error(method: str, context: ssl.SSLContext) -> str | None:
    connection = http.client.HTTPSConnection(API_ADDRESS, 6443, timeout=10, context=context)
    body = json.dumps({"data": {"time": str(time.time())}}) if method == "PATCH" else None
    try:
        connection.request(method, PATHS[method], body, {"Content-Type": "application/merge-patch+json"})
        response = connection.getresponse()
        answer = response.read()
        return None if response.status == 200 else f"status {response.status}: {answer[:200]!r}"
    except (OSError, http.client.HTTPException) as error:
        return repr(error)
    finally:
        connection.close()


def count_requests(method: str, stop: threading.Event) -> APICounts:
    context = admin_context()
    counts: APICounts = {"requests": 0, "failures": []}
    while not stop.wait(0.2):
        counts["requests"] += 1
        if (error := request_error(method, context)) is not None:
            counts["failures"].append(error)
            log(f"{method} fails: {error}")
    return counts


def main() -> None:
    stop = threading.Event()
    with ThreadPoolExecutor(len(PATHS)) as pool:
        jobs = {method: pool.submit(count_requests, method, stop) for method in PATHS}
        try:
            select.select([sys.stdin], [], [], MAX_SECONDS)
        finally:
            stop.set()
    json.dump({method: job.result() for method, job in jobs.items()}, sys.stdout)


if __name__ == "__main__":
    main()
