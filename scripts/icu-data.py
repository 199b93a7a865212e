#!/usr/bin/env python3
"""Writes an object file with the part of Foundation's ICU data that Evenkeel uses:  icu-data.py OBJECT

Foundation brings 34 MB of tables for all languages. Evenkeel needs only time zones and calendars from them: its Korean
and its formats are its own. The script prints the symbol that the linker must `--wrap`, to take this object instead.
The format is described at https://unicode-org.github.io/icu/userguide/icu_data/.
"""

import json
import re
import struct
import subprocess
import sys
import tempfile
from pathlib import Path

MEMBER = "icu_packaged_data.cpp.o"
UNUSED = re.compile(r"/(brkitr|coll|rbnf|translit)/|\.cnv$|/unames\.icu$")
LOCALE = re.compile(r"[a-z]{2,3}(_\w*)?\.res")
KEPT_LOCALES = {"en.res", "en_001.res", "en_US.res", "en_US_POSIX.res", "res_index.res"}


def is_used(name: str) -> bool:
    file = name.rpartition("/")[2]
    return not UNUSED.search(name) and (file in KEPT_LOCALES or not LOCALE.fullmatch(file))


def padded(data: bytes) -> bytes:
    return data + bytes(-len(data) % 16)


def read_items(table: bytes) -> dict[str, bytes]:
    (count,) = struct.unpack_from("=I", table)
    entries = list(struct.iter_unpack("=II", table[4 : 4 + 8 * count]))
    ends = [start for _, start in entries[1:]] + [len(table)]
    return {table[name : table.index(0, name)].decode(): table[start:end] for (name, start), end in zip(entries, ends)}


def write_items(items: dict[str, bytes]) -> bytes:
    names = b"".join(name.encode() + b"\0" for name in items)
    name_offset = 4 + 8 * len(items)
    data_offset = len(padded(bytes(name_offset) + names))
    index = struct.pack("=I", len(items))
    for name, data in items.items():
        index += struct.pack("=II", name_offset, data_offset)
        name_offset += len(name) + 1
        data_offset += len(padded(data))
    return padded(index + names) + b"".join(map(padded, items.values()))


def main(target: Path, folder: Path) -> None:
    def run(*command: str | Path) -> str:
        return subprocess.check_output(command, cwd=folder, text=True)

    runtime = json.loads(run("swift", "-print-target-info"))["paths"]["runtimeResourcePath"]
    run("ar", "x", f"{runtime}_static/linux/lib_FoundationICU.a", MEMBER)
    run("objcopy", "-O", "binary", "--only-section=.rodata", MEMBER, "all.dat")
    package = (folder / "all.dat").read_bytes()
    if package[12:16] != b"CmnD":
        sys.exit(f"icu-data: {MEMBER} of this Swift is no ICU package: adapt this script")
    (header_size,) = struct.unpack_from("=H", package)
    items = {name: data for name, data in read_items(package[header_size:]).items() if is_used(name)}
    (folder / "used.dat").write_bytes(package[:header_size] + write_items(items))
    symbol = run("nm", "--defined-only", "--extern-only", MEMBER).split()[-1]
    own = f"__wrap_{symbol}"
    (folder / "used.s").write_text(f'.section .rodata\n.balign 16\n.globl {own}\n{own}: .incbin "used.dat"\n')
    run("cc", "-c", "-Wa,--noexecstack", "used.s", "-o", target)
    print(symbol)


if __name__ == "__main__":
    with tempfile.TemporaryDirectory() as scratch:
        main(Path(sys.argv[1]).resolve(), Path(scratch))
