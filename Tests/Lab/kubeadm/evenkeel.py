"""The program under test, as an operator uses it."""

import json
import re
import shlex
import subprocess
from collections.abc import Iterator, Sequence
from contextlib import contextmanager
from pathlib import Path
from typing import Any

from cluster import LAB, PROJECT, CaseError, Cluster

RIGHTS = PROJECT / "docs/rbac.yaml"
COMMAND_SECONDS = 2400


class Evenkeel:
    """Runs as the cluster's user `evenkeel`, logs in to the nodes as `ops`, and works in the folder of the logs."""

    def __init__(self, program: Path, cluster: Cluster, rights: Sequence[Path]) -> None:
        self.program = program
        self.folder = cluster.logs
        self.log = self.folder / "evenkeel.log"
        cluster.grant(rights)
        # kubeadm writes the node's own address, and the operator uses the load balancer.
        kubeconfig = cluster.ssh("cp-1", "kubeadm kubeconfig user --client-name evenkeel")
        self.kubeconfig = cluster.folder / "evenkeel.conf"
        self.kubeconfig.write_text(re.sub(r"server: \S+", "server: https://10.78.0.1:6443", kubeconfig))
        key, known_hosts = str(cluster.folder / "id_ed25519"), str(cluster.folder / "known_hosts")
        self.succeed("init", "--user", "ops", "--identity", key, "--known-hosts", known_hosts)

    @contextmanager
    def started(self, *arguments: str) -> Iterator[subprocess.Popen[bytes]]:
        """Runs a command during the block, and kills it if it still runs at the end."""
        environment = [f"KUBECONFIG={self.kubeconfig}", f"XDG_STATE_HOME={self.folder / 'state'}"]
        with self.log.open("a") as log:
            print(f"$ evenkeel {shlex.join(arguments)}", file=log, flush=True)
            command = [LAB, "run", "env", *environment, str(self.program), *arguments]
            process = subprocess.Popen(command, cwd=self.folder, stdin=subprocess.DEVNULL, stdout=log, stderr=log)
            try:
                yield process
            finally:
                process.kill()
                print(f"exit code {process.wait()}", file=log)

    def attempt(self, *arguments: str) -> tuple[int, str]:
        """Returns the exit code, and what the command wrote to both streams."""
        start = self.log.stat().st_size if self.log.exists() else 0
        with self.started(*arguments) as process:
            code = process.wait(COMMAND_SECONDS)
        lines = self.log.read_bytes()[start:].decode().splitlines()
        return code, "\n".join(lines[1:-1])

    def succeed(self, *arguments: str) -> str:
        code, output = self.attempt(*arguments)
        if code != 0:
            last_line = output.strip().rpartition("\n")[2]
            raise CaseError(f"evenkeel {shlex.join(arguments)}: exit code {code}: {last_line}")
        return output

    def plan(self, *arguments: str, playbook: str | Path) -> None:
        """Saves plan.json. A playbook that is given by its name is a shipped one."""
        path = playbook if isinstance(playbook, Path) else PROJECT / "playbooks" / f"{playbook}.yaml"
        self.succeed("plan", *arguments, "--playbook", str(path), "--save", "plan.json")

    def run(self, *arguments: str) -> str:
        return self.succeed("run", "plan.json", *arguments)

    def report(self) -> Any:
        return json.loads(self.succeed("report", "--output", "json"))

    def outages(self) -> dict[str, list[float]]:
        """The seconds of each outage that the report has, by workload and in the order in which they began."""
        period = json.loads(self.succeed("report", "--last", "2h", "--output", "json"))
        return {each["workload"]: [outage["seconds"] for outage in each["outages"]] for each in period["workloads"]}

    def add_policy(self, line: str) -> None:
        settings = self.folder / "evenkeel.yaml"
        settings.write_text(settings.read_text().replace("\npolicy:\n", f"\npolicy:\n  {line}\n"))

    def add_settings(self, text: str) -> None:
        with (self.folder / "evenkeel.yaml").open("a") as settings:
            print(text, file=settings)
