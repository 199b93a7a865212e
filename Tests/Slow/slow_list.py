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
# Each group includes the ones before it.
GROUPS = ("change", "night", "release")
OCCASIONS = (*GROUPS, "by-name")
REQUIRED_KEYS = {"occasion", "minutes", "needs", "subject", "command"}
KEYS = REQUIRED_KEYS | {"packages", "build", "variants", "variants_from"}


class ListError(Exception):
    """The list, or a name that was asked for, is wrong."""


@dataclass(frozen=True)
class SlowTest:
    name: str
    occasion: str
    minutes: int
    needs: tuple[str, ...]
    subject: str
    packages: tuple[str, ...]
    build: str
    command: str

    def is_in(self, group: str) -> bool:
        return OCCASIONS.index(self.occasion) <= OCCASIONS.index(group)

    def is_named(self, name: str) -> bool:
        """A name also stands for all tests below it, as `e2e` does for `e2e/upgrade`."""
        return f"{self.name}/".startswith(f"{name.rstrip('/')}/")


def read_list(file: Path, environment: Mapping[str, str]) -> list[SlowTest]:
    """Returns the tests in the order of their occasions, so that a long run begins with the short tests of broad reach."""
    try:
        document = tomllib.loads(file.read_text())
    except tomllib.TOMLDecodeError as error:
        raise ListError(f"{file}: {error}") from error
    tests: list[SlowTest] = []
    for name, own in document["tests"].items():
        shared = document.get("defaults", {}).get(name.split("/")[0], {})
        try:
            tests += variants_of(name, shared | own, environment)
        except ListError as error:
            raise ListError(f"{file}: {name}: {error}") from error
    return sorted(tests, key=lambda test: OCCASIONS.index(test.occasion))


def variants_of(name: str, entry: Mapping[str, Any], environment: Mapping[str, str]) -> list[SlowTest]:
    for key in entry.keys() - KEYS:
        raise ListError(f"unknown key {key}; the keys are {', '.join(sorted(KEYS))}")
    for key in REQUIRED_KEYS - entry.keys():
        raise ListError(f"add the key {key}")
    if entry["occasion"] not in OCCASIONS:
        raise ListError(f"unknown occasion {entry['occasion']}; the occasions are {', '.join(OCCASIONS)}")
    for need in set(entry["needs"]) - NEEDS.keys():
        raise ListError(f"unknown need {need}; the needs are {', '.join(NEEDS)}")
    variants = environment.get(entry.get("variants_from", ""), "").split() or entry.get("variants", [])
    names = [f"{name}/{variant}" for variant in variants] or [name]
    return [
        SlowTest(
            name=full_name,
            occasion=entry["occasion"],
            minutes=entry["minutes"],
            needs=tuple(entry["needs"]),
            subject=with_name(entry["subject"], full_name),
            packages=tuple(entry.get("packages", [])),
            build=with_name(entry.get("build", ""), full_name),
            command=with_name(entry["command"], full_name),
        )
        for full_name in names
    ]


def with_name(text: str, full_name: str) -> str:
    return text.strip().replace("{name}", full_name.split("/")[-1])


def named(names: Sequence[str], tests: Sequence[SlowTest]) -> list[SlowTest]:
    """Returns the tests with these names or in these groups, in the order of the names."""
    chosen: list[SlowTest] = []
    for name in names:
        found = [test for test in tests if (test.is_in(name) if name in GROUPS else test.is_named(name))]
        if not found:
            raise ListError(f"there is no slow test {name}: `make slow-status` lists them")
        chosen += [test for test in found if test not in chosen]
    return chosen
