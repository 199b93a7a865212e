"""An SSH agent with one FIDO key in software (PROTOCOL.u2f of OpenSSH). It writes `key.pub`, and listens on `agent`."""

import base64
import hashlib
import socket
import subprocess
from pathlib import Path

KIND = b"sk-ssh-ed25519@openssh.com"
APPLICATION = b"ssh:"
TOUCHED_AND_COUNTER = b"\x01\0\0\0\x01"


def string(data: bytes) -> bytes:
    return len(data).to_bytes(4, "big") + data


def openssl(arguments: str) -> bytes:
    return subprocess.check_output(["openssl", *arguments.split()])


def answer(request: bytes, key: bytes) -> bytes:
    if request[0] == 11:
        return b"\x0c\0\0\0\x01" + string(key) + string(b"fido")
    data = request[1 + len(string(key)) + 4:-4]
    Path("signed").write_bytes(hashlib.sha256(APPLICATION).digest() + TOUCHED_AND_COUNTER + hashlib.sha256(data).digest())
    signature = openssl("pkeyutl -sign -rawin -inkey fido.pem -in signed")
    return b"\x0e" + string(string(KIND) + string(signature) + TOUCHED_AND_COUNTER)


def main() -> None:
    openssl("genpkey -algorithm ed25519 -out fido.pem")
    key = string(KIND) + string(openssl("pkey -in fido.pem -pubout -outform DER")[-32:]) + string(APPLICATION)
    Path("key.pub").write_bytes(KIND + b" " + base64.b64encode(key) + b"\n")
    with socket.socket(socket.AF_UNIX) as server:
        server.bind("agent")
        server.listen()
        while True:
            with server.accept()[0] as client, client.makefile("rb") as requests:
                while length := requests.read(4):
                    client.sendall(string(answer(requests.read(int.from_bytes(length, "big")), key)))


if __name__ == "__main__":
    main()
