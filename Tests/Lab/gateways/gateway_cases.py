"""Logins at sites with hardened jump hosts and second factors. `run.sh` starts this in new namespaces."""

import re
import subprocess
import sys
import tempfile
from pathlib import Path

from gateway_site import ANSWER, NODE_PORT, Site, wait_until

ON_ALL = "exec --hosts-file hosts -- true"
SECOND_FACTOR = "AuthenticationMethods publickey,keyboard-interactive"


def hardened_jump_host(site: Site) -> None:
    site.serve("nodes", NODE_PORT, "MaxStartups 200")
    site.serve("gate", 2401, "MACs hmac-sha2-512-etm@openssh.com,hmac-sha2-256-etm@openssh.com")
    site.configure("ProxyJump gate")
    for _ in range(3):
        site.run(ON_ALL)
    assert site.log("nodes").count("Accepted") == 120
    assert site.log("gate").count("Accepted") == 3 and "penalty" not in site.log("gate"), site.log("gate")


def plan_reboot(site: Site, *lines: str) -> None:
    """Plans the reboot of two nodes of a practice cluster. The lines are the SSH options of its nodes."""
    site.start("demo", site.program, "demo", "--stay")
    wait_until(lambda: "Press Ctrl-C to stop" in site.log("demo"), "the practice cluster")
    demo = next(site.folder.glob("evenkeel-demo-*"))
    port = re.findall(r"port: (\d+)", (demo / "evenkeel.yaml").read_text())[0]
    site.configure(*lines, f"Port {port}", f"IdentityFile {demo}/client_key")
    site.environment["KUBECONFIG"] = f"{demo}/kubeconfig"
    (site.folder / "reboot.yaml").write_text("{name: reboot, steps: [{name: reboot, reboot: true}]}")
    site.run("plan maintenance --playbook reboot.yaml --node worker-8 --node worker-9 --save plan.json")


def second_factor(site: Site) -> None:
    site.serve("outer", 2402)
    site.serve("gate", 2401, SECOND_FACTOR, with_pam=True)
    plan_reboot(site, "ProxyJump outer,gate")
    assert site.run_on_terminal("run plan.json") == 1
    assert site.log("gate").count("Accepted") == 1 and "penalty" not in site.log("gate"), site.log("gate")
    assert "2 of 2" in site.run("status")
    assert not site.shell(f"grep -rl {ANSWER} .cache .local || true")


def control_master(site: Site) -> None:
    site.serve("gate", 2401, SECOND_FACTOR, with_pam=True)
    plan_reboot(site, "ProxyJump gate", f"ControlPath {site.folder}/master-%C")
    site.start("master", *"env SSH_ASKPASS=./askpass SSH_ASKPASS_REQUIRE=force ssh -F config -M -N gate".split())
    wait_until(lambda: any(site.folder.glob("master-*")), "the ControlMaster")
    before = site.log("gate").count("Partial") + site.log("gate").count("Postponed")
    assert "2 of 2" in site.run("run plan.json")
    assert site.log("gate").count("Partial") + site.log("gate").count("Postponed") == before
    site.shell("ip route add unreachable 192.0.2.1; echo 192.0.2.1 >hosts")
    for _ in range(2):
        assert "could not forward to" in site.run(ON_ALL, exits=1)
    assert site.processes[-1].poll() is None, site.log("master")


def busy_master(site: Site) -> None:
    """The user's shell takes the only session of the master."""
    site.serve("nodes", NODE_PORT, "MaxSessions 1")
    site.configure(f"ControlPath {site.folder}/master-%C")
    site.shell("echo 127.0.0.2 >hosts")
    site.start("master", *"ssh -F config -M 127.0.0.2".split(), f"touch {site.folder}/shell; sleep 600")
    wait_until((site.folder / "shell").exists, "the user's shell")
    site.run(ON_ALL)
    site.shell("ssh -F config -O check 127.0.0.2")


def master_and_reboot(site: Site) -> None:
    site.serve("nodes", NODE_PORT, SECOND_FACTOR, with_pam=True)
    plan_reboot(site, "HostName 127.0.0.2", f"Port {NODE_PORT}", f"ControlPath {site.folder}/master-%h")
    site.start("master", *"env SSH_ASKPASS=./askpass SSH_ASKPASS_REQUIRE=force ssh -F config -M -N worker-9".split())
    wait_until(lambda: any(site.folder.glob("master-*")), "the ControlMaster")
    assert "login-after-reboot" in site.run("plan maintenance --playbook reboot.yaml --node worker-9 --ssh", exits=3)


def own_algorithms(site: Site) -> None:
    """Only the user's configuration allows the server's cipher."""
    site.serve("nodes", NODE_PORT, "Ciphers aes256-cbc", "MACs umac-128-etm@openssh.com")
    site.configure("Host old", "HostName 127.0.0.2", "Ciphers +aes256-cbc", "Host *")
    site.shell("echo old >hosts")
    site.run(ON_ALL)


def refusal(site: Site) -> None:
    (site.folder / "banner").write_text("Call the security desk\n")
    site.serve("nodes", NODE_PORT, "MaxStartups 200")
    site.serve("gate", 2401, "AuthenticationMethods publickey,password", f"Banner {site.folder}/banner")
    site.configure("ProxyJump gate")
    said = site.run(ON_ALL, exits=1)
    assert "Call the security desk" in said and "The server requires password authentication, so a key alone is not enough" in said, said
    site.environment.update(SSH_ASKPASS="./askpass", SSH_ASKPASS_REQUIRE="force")
    site.run(ON_ALL)
    assert "activating" not in site.log("gate"), site.log("gate")


def node_passwords(site: Site) -> None:
    # One sshd stands for all nodes here, and would add up their penalties.
    site.serve("nodes", NODE_PORT, "PubkeyAuthentication no", "MaxStartups 200", "PerSourcePenalties no")
    site.configure()
    assert site.run_on_terminal(ON_ALL, answer="", exits=1) == 1
    assert site.run_on_terminal(ON_ALL) == 1
    assert "Failed password" not in site.log("nodes")


def fido_key(site: Site) -> None:
    site.start("agent", sys.executable, str(Path(__file__).with_name("gateway_fido.py")))
    wait_until((site.folder / "agent").exists, "the agent")
    site.serve("nodes", NODE_PORT)
    site.configure(f"IdentityAgent {site.folder}/agent")
    site.shell("echo 127.0.0.2 >hosts")
    site.run(ON_ALL)
    assert "ED25519-SK" in site.log("nodes")


def small_home(site: Site) -> None:
    """The server `nodes` plays worker-9, so it shows that node's boot ID."""
    site.serve("nodes", NODE_PORT)
    plan_reboot(site, "HostName 127.0.0.2", f"Port {NODE_PORT}")
    (site.folder / "send.yaml").write_text(f"{{name: send, steps: [{{name: send, upload: {{file: big, to: {site.folder}/sent}}}}]}}")
    site.shell("""
        head -c 5000000 /dev/urandom >big; mkdir home; mount -t tmpfs -o size=1m home home
        sed "s,:/root:,:$PWD/home:," /etc/passwd >passwd; mount --bind passwd /etc/passwd
        api=$(grep -o 'http://127[0-9.:]*' "$KUBECONFIG")
        curl -s --noproxy '*' "$api/api/v1/nodes/worker-9" | grep -o '"bootID":"[^"]*' | cut -d'"' -f4 >boot
        mount --bind boot /proc/sys/kernel/random/boot_id; mount -t tmpfs lib /var/lib""")
    try:
        site.run("plan maintenance --playbook send.yaml --node worker-9 --save send.json")
        site.run("run send.json")
    finally:
        site.shell("umount --lazy /etc/passwd /proc/sys/kernel/random/boot_id /var/lib home")
    site.shell("cmp big sent")


CASES = [
    hardened_jump_host, refusal, node_passwords, fido_key, second_factor, control_master, busy_master, master_and_reboot,
    own_algorithms, small_home,
]


def main() -> None:
    subprocess.run(["ip", "link", "set", "lo", "up"], check=True)
    by_name = {case.__name__: case for case in CASES}
    for name in sys.argv[3:] or by_name:
        with tempfile.TemporaryDirectory() as folder:
            site = Site(Path(folder), Path(sys.argv[1]), sys.argv[2])
            try:
                by_name[name](site)
            finally:
                site.close()
        print(f"gateways: {name} passed", flush=True)


if __name__ == "__main__":
    main()
