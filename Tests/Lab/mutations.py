#!/usr/bin/env python3
"""Tells whether the tests find faults:  mutations.py [NUMBER…]

All faults of mutations.txt are compiled into one copy of the project, each behind a switch, so that one build serves them all.
For each fault the tests of its row run, and if these pass, all that `make test` runs. It fails if a fault survives.
"""
import os
import re
import signal
import subprocess
import sys
from pathlib import Path

PROJECT = Path(__file__).resolve().parents[2]
COPY = PROJECT / ".build-mutations"
# A file and no variable, as tests start the program with an environment of their own.
SWITCH = COPY / ".build" / "mutation"
# Seconds without a word after which tests count as hanging.
SILENCE = 180
READER = """
private let mutation: Int32 = {
    guard let file = fopen("%s", "r") else { return 0 }
    defer { fclose(file) }
    return fgetc(file)
}()
"""


def rows():
    lines = (PROJECT / "Tests/Lab/mutations.txt").read_text().splitlines()
    return dict(enumerate((line.split(" ¦ ") for line in lines if not line.startswith("#")), start=1))


def mutated(name, text):
    """The file's text with its faults, if it has any."""
    own = {number: row for number, row in rows().items() if name == "Sources/" + row[1]}
    if not own:
        return text
    source = text.decode()
    for number, (_, _, right, wrong) in own.items():
        source = source.replace(right, f"(mutation == {number} ? ({wrong}) : ({right}))")
    imports = "" if "import Glibc" in source else "import Glibc\n"
    return (imports + source + READER % SWITCH).encode()


def build():
    """Writes only what has changed, so that a second build is short."""
    listed = subprocess.check_output(["git", "ls-files", "--cached", "--others", "--exclude-standard"], cwd=PROJECT, text=True)
    names = {name for name in listed.splitlines() if (PROJECT / name).is_file()}
    for path in [*COPY.glob("Sources/**/*"), *COPY.glob("Tests/**/*")]:
        if path.is_file() and str(path.relative_to(COPY)) not in names:
            path.unlink()
    for name in names:
        text, target = mutated(name, (PROJECT / name).read_bytes()), COPY / name
        if not target.exists() or target.read_bytes() != text:
            target.parent.mkdir(parents=True, exist_ok=True)
            target.write_bytes(text)
            target.chmod((PROJECT / name).stat().st_mode)
    subprocess.run(["swift", "build", "--build-tests"], cwd=COPY, check=True)


def first_failure(*choice):
    """The first test that fails, or None. ArchitectureTests would find the switches, and not the fault."""
    program = [COPY / ".build/debug/evenkeelPackageTests.xctest", "--testing-library", "swift-testing", "--no-parallel"]
    command = [*program, "--skip", r"^(Architecture|Conformance)Tests\.", *choice]
    output = {"stdout": subprocess.PIPE, "stderr": subprocess.STDOUT, "text": True, "errors": "replace"}
    with subprocess.Popen(command, cwd=COPY, start_new_session=True, **output) as tests:
        signal.signal(signal.SIGALRM, lambda *_: os.killpg(tests.pid, signal.SIGKILL))
        try:
            for line in tests.stdout:
                signal.alarm(SILENCE)
                if found := re.search(r'Test (".*?") (recorded an issue|failed after)', line):
                    os.killpg(tests.pid, signal.SIGKILL)
                    return found[1]
            return None if tests.wait() == 0 else "the tests crash or hang"
        finally:
            signal.alarm(0)


def survives(number, first, file):
    SWITCH.write_bytes(bytes([number]))
    finder = first_failure("--filter", first) or first_failure("--skip", first)
    SWITCH.unlink()
    print(f"{number:2} {file}: {'found by ' + finder if finder else 'SURVIVES'}", flush=True)
    return finder is None


if __name__ == "__main__":
    build()
    chosen = [int(word) for word in sys.argv[1:]] or list(rows())
    survivors = sum(survives(number, *rows()[number][:2]) for number in chosen)
    print(f"{survivors} of {len(chosen)} faults survive")
    sys.exit(survivors > 0)
