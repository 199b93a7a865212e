"""Real ansible-playbook is the step, and Evenkeel is killed while it runs."""

import re

from checks import expect, expect_equal, expect_in_service
from cluster import PROJECT, Cluster, wait_until
from evenkeel import COMMAND_SECONDS, Evenkeel

RECORD = "/var/log/ansible-step"
PERMISSION = "/run/ansible-may-end"
# Ansible waits on this node until the case has killed and resumed the run.
HELD_NODE = "worker-1"

PLAYBOOK = f"""\
- hosts: all
  become: true
  gather_facts: false
  tasks:
    - shell: echo start >>{RECORD}
    - debug: {{msg: "begun on {{{{ inventory_hostname }}}}"}}
    - wait_for: {{path: {PERMISSION}, timeout: 600}}
    - shell: echo end >>{RECORD}
"""

# The inventory knows worker-2 only by its address.
INVENTORY = """\
cp-1
worker-1
10.78.0.22

[all:vars]
ansible_user=ops
ansible_python_interpreter=/usr/bin/python3
"""


def install_python(cluster: Cluster, node: str) -> None:
    """The nodes have no Python. They have the Debian release of this machine, so its files work there."""
    files = "usr/bin/python3 usr/bin/python3.11 usr/lib/python3.11"
    ssh = f"ssh -F {cluster.folder / 'ssh_config'} {node}"
    cluster.run("bash", "-o", "pipefail", "-c", f"tar -C / --exclude 'config-*' -c {files} | {ssh} tar -C / -x")


def record(cluster: Cluster, node: str) -> list[str]:
    return cluster.ssh(node, f"cat {RECORD} 2>/dev/null || :").split()


def ansible_step(cluster: Cluster, evenkeel: Evenkeel) -> str:
    def log_since(command: str) -> str:
        return evenkeel.log.read_text().rpartition(f"$ evenkeel {command}")[2]

    (cluster.logs / "change.yml").write_text(PLAYBOOK)
    (cluster.logs / "hosts").write_text(INVENTORY)
    (cluster.logs / "ansible.cfg").write_text(
        f"[ssh_connection]\npipelining = true\nssh_common_args = -F {cluster.folder / 'ssh_config'}\n"
    )
    inputs = ("--input", f"PLAYBOOK={cluster.logs / 'change.yml'}", "--input", f"INVENTORY={cluster.logs / 'hosts'}")

    for node in ("cp-1", "worker-1"):
        install_python(cluster, node)
    _, output = evenkeel.attempt("plan", "maintenance", *inputs, "--playbook", str(PROJECT / "playbooks/ansible.yaml"))
    refused = re.findall(r"ansible-login\]\s+on nodes?: (.*)", output)
    expect_equal("nodes that the plan refuses because they have no Python", refused, ["worker-2"])
    install_python(cluster, "worker-2")

    for node in set(cluster.nodes) - {HELD_NODE}:
        cluster.ssh(node, f"touch {PERMISSION}")
    evenkeel.plan("maintenance", "--max-out", "1", *inputs, playbook="ansible")
    with evenkeel.started("run", "plan.json") as run:
        wait_until(
            "the run has printed the output of an Ansible that still runs",
            lambda: run.poll() is not None or f"begun on {HELD_NODE}" in log_since("run"),
            400,
        )
        expect(run.poll() is None, "the run ended before Ansible did")
        run.kill()
    with evenkeel.started("resume") as resume:
        wait_until(
            "the resumed run waits for Ansible",
            lambda: resume.poll() is not None or "Evenkeel script that is still running on the machine" in log_since("resume"),
        )
        expect_equal(f"the record of {HELD_NODE} while Ansible waits", record(cluster, HELD_NODE), ["start"])
        expect(cluster.is_cordoned(HELD_NODE), f"{HELD_NODE} was uncordoned while Ansible ran")
        cluster.ssh(HELD_NODE, f"touch {PERMISSION}")
        expect_equal("exit code of resume", resume.wait(COMMAND_SECONDS), 0)

    for node in cluster.nodes:
        expect_equal(f"the record of {node}", record(cluster, node), ["start", "end"])
    expect_in_service(cluster)
    return f"Ansible ran once on each of {len(cluster.nodes)} nodes, and on {HELD_NODE} it outlived the killed run"
