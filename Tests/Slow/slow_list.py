"""Reads the list of slow tests, tests.toml."""

import os
import shutil
import tomllib
from collections.abc import Callable, Mapping, Sequence
from dataclasses import dataclass
from pathlib import Path
from typing import Any

NEEDS: Mapping[str, Callable[[], bool]] = {
    "root": lambda: os.geteuid() == 0,
    "micromamba": lambda: shutil.which("micromamba") is not None,
}
KEYS = {"minutes", "needs", "packages", "build", "paths", "command", "variants", "variants_from"}


class ListError(Exception):
    """The list, or a name that was asked for, is wrong."""


@dataclass(frozen=True)
class SlowTest:
    name: str
    minutes: int
    needs: tuple[str, ...]
    packages: tuple[str, ...]
    build: str
    paths: tuple[str, ...]
    command: str

    def is_named(self, name: str) -> bool:
        """A name also stands for all tests below it, as `e2e` does for `e2e/upgrade`."""
        return f"{self.name}/".startswith(f"{name.rstrip('/')}/")


def read_list(file: Path, environment: Mapping[str, str]) -> list[SlowTest]:
    try:
        document = tomllib.loads(file.read_text())
    except tomllib.TOMLDecodeError as error:
        raise ListError(f"{file}: {error}") from error
    tests: list[SlowTest] = []
    for name, own in document["tests"].items():
        shared = document.get("defaults", {}).get(name.split("/")[0], {})
        entry = shared | own | {"paths": shared.get("paths", []) + own.get("paths", [])}
        try:
            tests += variants_of(name, entry, document.get("paths", {}), environment)
        except ListError as error:
            raise ListError(f"{file}: {name}: {error}") from error
    return tests


def variants_of(
    name: str, entry: Mapping[str, Any], path_groups: Mapping[str, list[str]], environment: Mapping[str, str]
) -> list[SlowTest]:
    for key in entry.keys() - KEYS:
        raise ListError(f"unknown key {key}; the keys are {', '.join(sorted(KEYS))}")
    for key in ("minutes", "paths", "command"):
        if not entry.get(key):
            raise ListError(f"add the key {key}")
    for need in set(entry.get("needs", [])) - NEEDS.keys():
        raise ListError(f"unknown need {need}; the needs are {', '.join(NEEDS)}")
    variants = environment.get(entry.get("variants_from", ""), "").split() or entry.get("variants", [])
    names = [f"{name}/{variant}" for variant in variants] or [name]
    return [
        SlowTest(
            name=full_name,
            minutes=entry["minutes"],
            needs=tuple(entry.get("needs", [])),
            packages=tuple(entry.get("packages", [])),
            build=entry.get("build", ""),
            paths=tuple(expanded(entry["paths"], path_groups)),
            command=entry["command"].strip().replace("{name}", full_name.split("/")[-1]),
        )
        for full_name in names
    ]


def expanded(paths: Sequence[str], groups: Mapping[str, list[str]]) -> list[str]:
    result: list[str] = []
    for path in paths:
        if not path.startswith("@"):
            result.append(path)
        elif path[1:] in groups:
            result += expanded(groups[path[1:]], groups)
        else:
            raise ListError(f"[paths] has no group {path[1:]}")
    return result


def named(names: Sequence[str], tests: Sequence[SlowTest]) -> list[SlowTest]:
    """Returns the tests with these names, in the order of the names."""
    chosen: list[SlowTest] = []
    for name in names:
        found = [test for test in tests if test.is_named(name)]
        if not found:
            raise ListError(f"there is no slow test {name}: `make slow-status` lists them")
        chosen += [test for test in found if test not in chosen]
    return chosen
