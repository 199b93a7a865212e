# clients.py FILE SERVICE[:PORT]…: requests /health from each service 20 times per second, with a new DNS lookup each
# time. Writes one line per request to FILE: the time, the service, and `ok` or `failed` with the reason.
import socket
import sys
import threading
import time
from typing import TextIO


def request_health(service: str) -> None:
    name, _, port = service.partition(":")
    address = socket.getaddrinfo(name, port or 8080, socket.AF_INET, socket.SOCK_STREAM)[0][4][:2]
    with socket.create_connection(address, timeout=2) as connection:
        connection.sendall(b"GET /health HTTP/1.0\r\n\r\n")
        answer = b""
        while part := connection.recv(4096):
            answer += part
    if b" 200 " not in answer.split(b"\r\n")[0]:
        raise OSError(f"{address[0]} answered {answer[:40]!r}")


def request_forever(service: str, file: TextIO) -> None:
    due = time.monotonic()
    while True:
        try:
            request_health(service)
            result = "ok"
        except OSError as error:
            result = f"failed {error}"
        file.write(f"{time.strftime('%T')} {service} {result}\n")
        due = max(due + 0.05, time.monotonic())
        time.sleep(max(0, due - time.monotonic()))


with open(sys.argv[1], "w", buffering=1) as file:
    threads = [threading.Thread(target=request_forever, args=(name, file)) for name in sys.argv[2:]]
    for thread in threads:
        thread.start()
    for thread in threads:
        thread.join()
