"""Tells which files a slow test would run on."""

import hashlib
import subprocess
from pathlib import Path

from slow_list import ListError, SlowTest


class Checkout:
    """The files of the working tree at one moment, with the changes that are not committed."""

    def __init__(self, project: Path) -> None:
        self.project = project
        listed = self.git("ls-files", "-z", "--cached", "--others", "--exclude-standard").split("\0")
        # No test is due because its documentation has changed.
        names = sorted({name for name in listed if (project / name).is_file() and Path(name).name != "README.md"})
        self.digests = {name: hashlib.sha256((project / name).read_bytes()).hexdigest() for name in names}

    def git(self, *arguments: str) -> str:
        result = subprocess.run(["git", *arguments], cwd=self.project, capture_output=True, text=True)
        if result.returncode != 0:
            raise ListError(f"the slow tests need a Git clone of the project: {result.stderr.strip()}")
        return result.stdout

    def fingerprint(self, test: SlowTest) -> str:
        """A hash of the test's command and files. Unlike a commit, it stays valid after a rebase and in a shallow clone."""
        lines = [test.command]
        for path in sorted(set(test.paths)):
            found = [f"{name} {digest}" for name, digest in self.digests.items() if f"{name}/".startswith(f"{path}/")]
            if not found:
                raise ListError(f"{test.name}: the project has no {path}: correct the path in Tests/Slow/tests.toml")
            lines += found
        return hashlib.sha256("\n".join(lines).encode()).hexdigest()[:12]

    def commit(self, test: SlowTest) -> str:
        """The commit, with a `+` if files of this test differ from it."""
        is_modified = self.git("status", "--porcelain", "--", *test.paths) != ""
        return self.git("rev-parse", "--short=8", "HEAD").strip() + ("+" if is_modified else "")
