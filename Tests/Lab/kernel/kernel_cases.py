"""The cases on a machine with a real kernel. run.sh starts this."""

import re
import sys
import time
from collections.abc import Callable
from functools import partial

import kernel_defects as defects
from kernel_machine import FOLDER, NEW, OLD, Machine, wait_until

BOOT_SETTINGS = "cat /boot/grub/{grub.cfg,grubenv,custom.cfg} | sha256sum; ls /boot/grub /etc /etc/systemd/system"
SHORT_TRIAL = ("--input", "TRIAL_BOOT=45s")


def codes(output: str) -> set[str]:
    return set(re.findall(r"\[machine-check ([^] ]*)", output))


def plant(machine: Machine, scripts: dict[str, str]) -> None:
    machine.ssh("\n".join(f"({script})" for script in scripts.values()))


def expect_finish(machine: Machine, *command: str) -> str:
    code, log = machine.evenkeel(*command)
    assert code == 0 and not machine.is_cordoned(), log
    machine.ssh("[ $(uname -r) = $new ] && [ ! -e /etc/evenkeel-trial ] && ! systemctl is-active evenkeel-trial")
    return log


def kill_in_trial(machine: Machine, *command: str) -> None:
    """Returns when the machine has booted without Evenkeel."""
    boot, trials = machine.boot_id(), machine.console().count(f"Loading Linux {NEW}")
    process = machine.start(*command)
    wait_until("the trial", lambda: machine.console().count(f"Loading Linux {NEW}") > trials or process.poll() is not None)
    assert process.poll() is None, "the run has ended before the trial"
    process.kill()
    process.wait()
    wait_until("the machine is back", lambda: machine.boot_id() != boot)


def healthy_patch() -> None:
    with Machine("healthy-patch", "unpatched") as machine:
        machine.plan()
        assert not codes(expect_finish(machine, "run", "plan.json")), "a healthy machine has findings"
        assert "Evenkeel has not logged in" in machine.console(), "the boot was no trial"
        reports = [("report", "--output", form) for form in ("text", "json", "markdown", "html", "csv")]
        for command in [*reports, ("history", "show", "vm-1"), ("history", "export")]:
            _, text = machine.evenkeel(*command)
            assert all(word in text for word in (OLD, f"linux-image-{NEW}", "the newer kernel")), f"{command}: {text}"


def harmless() -> None:
    with Machine("harmless") as machine:
        machine.ssh(defects.HARMLESS)
        before = machine.ssh(BOOT_SETTINGS)
        machine.plan()
        assert not codes(expect_finish(machine, "run", "plan.json")), "a healthy machine has findings"
        assert machine.ssh(BOOT_SETTINGS) == before, "the boot settings have changed"


def obstacles() -> None:
    groups = [("installed", group) for group in defects.OBSTACLES]
    groups += [("unpatched", group) for group in defects.OBSTACLES_OF_UPDATES]
    wrong = []
    for index, (state, group) in enumerate(groups):
        with Machine(f"obstacles-{index}", state) as machine:
            plant(machine, group)
            code, log = machine.plan("--ssh")
            found = {each for each in codes(log) if not each.startswith("lost/")}
            if code != 3 or found != set(group):
                wrong.append(f"group {index}: exit code {code}, missing {set(group) - found}, extra {found - set(group)}")
    with Machine("hung-nfs") as machine:
        machine.ssh(defects.HUNG_NFS)
        assert "lost/mount/nfs" in codes(machine.plan("--ssh")[1]), "a hung mount stops the checks"
    assert not wrong, "; ".join(wrong)


def losses() -> None:
    with Machine("losses") as machine:
        planted = defects.BY_HAND | defects.LOST_WITHOUT_WARNING
        plant(machine, planted)
        machine.plan()
        code, log = machine.evenkeel("run", "plan.json")
        assert codes(log) == set(defects.BY_HAND), f"the warnings are {codes(log)}"
        assert code == 4 and machine.is_cordoned(), log
        lost = log.partition("FAILED")[2]
        assert all(each.split("/", 2)[2] in lost for each in planted), lost
        machine.ssh("grep default=evenkeel-known /boot/grub/custom.cfg && ! systemctl is-active evenkeel-trial")
        # GRUB must find its own default again if somebody removes the old kernel now.
        boot = machine.boot_id()
        machine.ssh("rm /boot/vmlinuz-$old; systemd-run --on-active=1 --timer-property=AccuracySec=1 systemctl reboot")
        wait_until("the machine is back", lambda: machine.boot_id() != boot, seconds=240)
        machine.add_settings("policy: {waivers: [{rule: machine-check, subject: lost, until: 2999-01-01, reason: test}]}")
        expect_finish(machine, "resume")


def bad_kernel(name: str) -> None:
    """The first trial has Evenkeel. The second one is that of `resume`, which is killed."""
    with Machine(name) as machine:
        machine.ssh(defects.BAD_KERNELS[name])
        waiver = ("--waive", "machine-check initrd-damaged until 2999-01-01: test") if name == "cut-initramfs" else ()
        machine.plan(*SHORT_TRIAL, *waiver)
        boot = machine.boot_id()
        code, log = machine.evenkeel("run", "plan.json")
        assert code == 4 and f"went back to {OLD}" in log and machine.is_cordoned(), log
        wait_until("the node is Ready", lambda: machine.boot_id() != boot)
        kill_in_trial(machine, "resume")
        assert machine.kernel() == OLD, "the machine has not gone back without Evenkeel"
        code, log = machine.evenkeel("resume")
        assert code == 4 and f"went back to {OLD}" in log, log


def in_service() -> None:
    """Evenkeel dies in the trial of a good kernel, and the node gets a pod."""
    with Machine("in-service") as machine:
        machine.plan(*SHORT_TRIAL)
        kill_in_trial(machine, "run", "plan.json")
        machine.ssh("mkdir -p /var/log/pods/shop_web_1; while systemctl is-active evenkeel-trial; do sleep 2; done")
        machine.ssh("[ $(uname -r) = $new ] && [ ! -e /boot/grub/custom.cfg ] && ! systemctl is-failed evenkeel-trial")
        expect_finish(machine, "resume")


CASES: dict[str, Callable[[], None]] = {
    "healthy-patch": healthy_patch,
    "harmless": harmless,
    "obstacles": obstacles,
    "losses": losses,
    "in-service": in_service,
    **{name: partial(bad_kernel, name) for name in defects.BAD_KERNELS},
}


def main(names: list[str]) -> int:
    code = 0
    for name in names or CASES:
        start = time.monotonic()
        try:
            CASES[name]()
            print(f"kernel lab: {name} passed in {time.monotonic() - start:.0f} s")
        except AssertionError as error:
            print(f"kernel lab: {name} FAILED: {error}\nkernel lab: the logs are in {FOLDER}/logs")
            code = 1
    return code


if __name__ == "__main__":
    sys.exit(main(sys.argv[1:]))
