#!/usr/bin/env python3
"""Records the manual's pictures of runs on the practice cluster:  record-pictures.py PROGRAM

It needs tmux, chromium, openssh-server, the font DejaVu Sans Mono and a Korean font, and takes about two minutes.
"""

import html
import os
import re
import subprocess
import sys
import tempfile
import time
from collections.abc import Iterator
from contextlib import contextmanager
from pathlib import Path

DOCS = Path(__file__).resolve().parent.parent / "docs"
PLAYBOOK = "--playbook $EVENKEEL_PRACTICE/update.yaml"
TIMEOUT_SECONDS = 300
FINISHED = "(the command has ended)"


class Terminals:
    """Terminals of 24 lines in which the setup line of one practice cluster has been typed."""

    def __init__(self, folder: Path) -> None:
        self.folder = folder
        self.setup = ":"

    def tmux(self, *arguments: str) -> str:
        command = ["tmux", "-u", "-f", os.devnull, "-S", str(self.folder / "tmux"), *arguments]
        return subprocess.run(command, check=True, capture_output=True, text=True, cwd=self.folder).stdout

    def start(self, name: str, command: str, columns: int = 80) -> None:
        script = f"trap : INT; {self.setup}; {command}; echo '{FINISHED}'; sleep {TIMEOUT_SECONDS}"
        self.tmux("new-session", "-d", "-s", name, "-x", str(columns), "-y", "24", "sh", "-c", script)

    def wait(self, name: str, pattern: str, *options: str) -> str:
        """Returns the terminal's text once it matches. The options are those of tmux's capture-pane."""
        deadline = time.monotonic() + TIMEOUT_SECONDS
        while True:
            text = self.tmux("capture-pane", "-p", "-t", f"={name}:", *options)
            if re.search(pattern, text, re.DOTALL):
                return text.replace(FINISHED, "").rstrip()
            if FINISHED in text or time.monotonic() > deadline:
                sys.exit(f"error: the terminal {name} does not show {pattern!r}:\n{text}")
            time.sleep(0.1)

    def run(self, command: str) -> None:
        self.start("command", command)
        self.wait("command", re.escape(FINISHED))
        self.tmux("kill-session", "-t", "=command")

    def board_link(self) -> str:
        self.start("board", "evenkeel board --listen 127.0.0.1:0")
        return str(re.findall(r"http://\S+", self.wait("board", r"http://\S+\s", "-J"))[0])


@contextmanager
def practice_cluster(faults: str) -> Iterator[Terminals]:
    with tempfile.TemporaryDirectory() as folder:
        terminals = Terminals(Path(folder))
        terminals.start("cluster", f"evenkeel demo --stay {faults}")
        try:
            terminals.setup = re.findall(r"\. /\S+", terminals.wait("cluster", "Press Ctrl-C to stop", "-J", "-S", "-"))[0]
            yield terminals
        finally:
            terminals.tmux("send-keys", "-t", "=cluster:", "C-c")
            terminals.wait("cluster", re.escape(FINISHED))
            terminals.tmux("kill-server")


def as_html(screen: str) -> str:
    page = "margin:16px;background:#161b22;color:#e6edf3;overflow:hidden"
    font = "margin:0;font:14px/20px DejaVu Sans Mono"
    return f'<meta charset="utf-8"><body style="{page}"><pre style="{font}">{html.escape(screen)}</pre>'


def photograph(address: str, name: str, size: str) -> None:
    with tempfile.TemporaryDirectory() as profile:
        options = [f"--user-data-dir={profile}", f"--window-size={size}", f"--screenshot={DOCS / 'images' / name}"]
        # The board never finishes loading, because it keeps a connection open.
        command = ["chromium", "--headless", "--no-sandbox", "--hide-scrollbars", "--timeout=3000", *options, address]
        subprocess.run(command, check=True, capture_output=True, timeout=TIMEOUT_SECONDS)


def record_upgrade() -> None:
    with practice_cluster("") as terminals:
        terminals.run(f"evenkeel plan upgrade --to 1.36.2 {PLAYBOOK} --max-out 3 --save plan.json")
        terminals.start("run", "evenkeel run plan.json", columns=100)
        screen = terminals.wait("run", r"[5-9] of 12 nodes done(?=.*in maintenance).*moving pods")
        page = terminals.folder / "run.html"
        # The first lines say what the practice cluster cannot check, which is not true for the cluster of the guide.
        lines = screen.splitlines()[-14:]
        page.write_text(as_html("\n".join(lines)), encoding="utf-8")
        photograph(page.as_uri(), "run.png", f"880,{32 + 20 * len(lines)}")


def record_slow_node() -> None:
    with practice_cluster("--break hang") as terminals:
        terminals.run(f"evenkeel plan maintenance {PLAYBOOK} --save plan.json")
        terminals.start("run", "evenkeel run plan.json")
        terminals.wait("run", "11 of 12 nodes done")
        photograph(terminals.board_link(), "slow-node.png", "1100,940")
        terminals.run("evenkeel demo --repair hang; evenkeel status --wait")


def record_faults() -> None:
    with practice_cluster("--break hang --break fail") as terminals:
        terminals.run(f"evenkeel plan maintenance {PLAYBOOK} --save plan.json")
        terminals.start("run", "evenkeel run plan.json")
        terminals.wait("run", "STOPPING.*evenkeel skip worker-4")
        photograph(terminals.board_link(), "board.png", "1100,1080")
        terminals.run("evenkeel skip worker-4; evenkeel status --wait")


def main() -> None:
    if len(sys.argv) != 2:
        sys.exit(__doc__)
    with tempfile.TemporaryDirectory() as programs:
        Path(programs, "evenkeel").symlink_to(Path(sys.argv[1]).resolve())
        os.environ["PATH"] = f"{programs}:{os.environ['PATH']}"
        record_upgrade()
        record_faults()
        record_slow_node()


if __name__ == "__main__":
    main()
