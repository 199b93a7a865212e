"""The case `asked-programs`: defects that only the new programs, the hooks of apt and the login itself can name."""

import shlex
import subprocess
from concurrent.futures import ThreadPoolExecutor
from pathlib import Path

from checks import expect_equal
from cluster import HERE, Cluster, lab_folder
from defects import (
    HARMLESS, KUBECTL, MANIFESTS, NEXT, Change, Defect, Round, added, appended, changed, created,
    edited, missing, upgrade_to,
)
from evenkeel import Evenkeel
from findings import check_machines, playbook_option
from planted import files_and_images, missed_defects, planted

CONTAINERD = "/etc/containerd/config.toml"
REBOOT = ("maintenance", *playbook_option("kernel-reboot"), "--input", "FORCE=yes")


def together(*changes: Change) -> Change:
    return Change("\n".join(each.plant for each in changes), "\n".join(each.remove for each in reversed(changes)))


def kubelet_flags(flags: str) -> Change:
    return appended("/etc/default/kubelet", f"KUBELET_EXTRA_ARGS={flags}")


def in_kubeadm_config(key: str, expression: str) -> Change:
    read = f"{KUBECTL} get configmap kubeadm-config --output yaml | sed /resourceVersion/d | tee {key}.yaml"
    return Change(f"{read} | sed {shlex.quote(expression)} | {KUBECTL} replace -f -", f"{KUBECTL} replace -f {key}.yaml")


def component_flag(key: str, name: str, value: str) -> Change:
    return in_kubeadm_config(
        name, f'/^    {key}:/,/extraArgs:/s#extraArgs:#&\\n      - name: {name}\\n        value: "{value}"#'
    )


def apt_hook(kind: str, script: str) -> Change:
    return together(
        added("/opt/keep-etc", script), added("/etc/apt/apt.conf.d/05keep", f'DPkg::{kind} {{"sh /opt/keep-etc";}};')
    )


def etcd_alarm(action: int) -> str:
    ask = "curl -s --cacert ca.crt --cert server.crt --key server.key https://127.0.0.1:2379/v3/maintenance"
    member = f"""$({ask}/status -d {{}} | grep -o 'member_id":"[0-9]*' | tr -dc 0-9)"""
    return f"""cd /etc/kubernetes/pki/etcd; {ask}/alarm -d '{{"action":{action},"alarm":1,"memberID":"'{member}'"}}'"""


AUDIT_POLICY = added("/srv/audit/policy.yaml", "apiVersion: audit.k8s.io/v1\nkind: Policy\nrules: [{level: None}]")
AUDIT_FLAG = component_flag("apiServer", "audit-policy-file", "/srv/audit/policy.yaml")
AUDIT_LOG = component_flag("apiServer", "audit-log-path", "/srv/audit/log")


def audit_volume(is_read_only: str) -> Change:
    volume = f"{{name: audit, hostPath: /srv/audit, mountPath: /srv/audit, readOnly: {is_read_only}}}"
    return in_kubeadm_config("volume", f"s#^    apiServer:#&\\n      extraVolumes: [{volume}]#")


def etcd_flag(name: str) -> Change:
    return in_kubeadm_config("etcd", f's#^      local:#&\\n        extraArgs: [{{name: {name}, value: "4000000000"}}]#')


# fmt: off
ROUNDS = [
    Round(upgrade_to(NEXT), [
        Defect("a misspelt flag", "cp-1", component_flag("apiServer", "audit-log-max-age", "30"),
               "kube-apiserver/start: .*unknown flag: --audit-log-max-age"),
        Defect("a duration without a unit", "cp-1", component_flag("controllerManager", "node-monitor-period", "5"),
               "kube-controller-manager/start: .*node-monitor-period"),
        Defect("a feature gate that is gone", "cp-1", component_flag("scheduler", "feature-gates", "CSIMigration=true"),
               "kube-scheduler/start: .*CSIMigration"),
        Defect("a misspelt flag of etcd", "cp-1", etcd_flag("quota-bytes"), "etcd/start: .*quota-bytes"),
        Defect("a kernel setting that the kubelet may not correct", "worker-1",
               together(kubelet_flags("--protect-kernel-defaults=true"),
                        Change("echo 0 >/run/lab/overcommit_memory", "echo 1 >/run/lab/overcommit_memory")),
               "kubelet/start: .*overcommit_memory"),
        Defect("a hook of apt that refuses", "worker-1", apt_hook("Pre-Invoke", "echo /etc is not committed; exit 1"),
               "apt-hook-fails: .*keep-etc.*not committed"),
        Defect("a pause image that is gone", "worker-1", edited(CONTAINERD, "s/pause:3.10/pause:3.8/"),
               "missing-images: .*pause:3.8"),
        Defect("a reservation that is larger than the memory", "worker-2", kubelet_flags("--kube-reserved=memory=9Ti"),
               "kubelet/start: .*memory"),
        Defect("a hook of apt that fails afterwards", "worker-2", apt_hook("Post-Invoke", "cat /etc/agent.conf"),
               "apt-hook-fails: .*agent.conf"),
    ]),
    Round(upgrade_to(NEXT), [
        Defect("a log in a read-only volume", "cp-1", together(AUDIT_POLICY, AUDIT_FLAG, AUDIT_LOG, audit_volume("true")),
               "kube-apiserver/start: .*read-only"),
        Defect("a file that is not mounted", "cp-1", component_flag("scheduler", "config", "/srv/audit/policy.yaml"),
               "kube-scheduler/start: .*no such file"),
        Defect("a state file that was cut off", "worker-1",
               changed("/var/lib/kubelet/cpu_manager_state", "truncate --size 9 $file"), "kubelet/start: .*checkpoint"),
        Defect("a kernel setting that no pod can have", "worker-2", kubelet_flags("--allowed-unsafe-sysctls=vm.swappiness"),
               "kubelet/start: .*vm.swappiness"),
    ]),
    Round(upgrade_to(NEXT), [
        Defect("the key for tokens is gone", "cp-1", missing("/etc/kubernetes/pki/sa.key"), "kube-apiserver/start: .*sa.key"),
        Defect("an expired password", "worker-1", Change("chage -d 0 ops", "chage -d $(date +%F) ops"),
               "ssh: .*Password change required"),
        Defect("a reserved control group that is gone", "worker-2",
               kubelet_flags("--enforce-node-allocatable=pods,kube-reserved --kube-reserved-cgroup=/own.slice"),
               "kubelet/kube-reserved-cgroup"),
    ]),
    Round(REBOOT, [
        Defect("sudo that wants a terminal", "cp-1", added("/etc/sudoers.d/tty", "Defaults requiretty"), "ssh: .*tty"),
        Defect("containerd without the CRI", "worker-1",
               edited(CONTAINERD, '1a disabled_plugins = ["io.containerd.grpc.v1.cri"]'), "containerd/start"),
        Defect("a flag that stops the kubelet at boot", "worker-2", kubelet_flags("--network-plugin=cni"),
               "kubelet/start: .*network-plugin"),
    ]),
]
ALARM = Defect("an alarm of etcd", "cp-1", Change(etcd_alarm(1), etcd_alarm(2)), "etcd-alarm: .*NOSPACE")
IMMUTABLE = Defect("an immutable config.yaml", "worker-2", Change("", ""), "not-writable: .*immutable")

DEAD_API = {
    "apiVersion": "apiregistration.k8s.io/v1", "kind": "APIService", "metadata": {"name": "v1beta1.metrics.k8s.io"},
    "spec": {"group": "metrics.k8s.io", "version": "v1beta1", "groupPriorityMinimum": 100, "versionPriority": 100,
             "insecureSkipTLSVerify": True, "service": {"namespace": "kube-system", "name": "metrics-server"}},
}
ACCEPTED = {
    "cp-1": together(
        AUDIT_POLICY, AUDIT_FLAG, AUDIT_LOG, audit_volume("false"), etcd_flag("quota-backend-bytes"), created(DEAD_API),
        Change(f"(cd {MANIFESTS}; mkdir old; cp *.yaml old; cp etcd.yaml .etcd.swp)", f"(cd {MANIFESTS}; rm -r old .etcd.swp)"),
    ),
    "worker-1": together(
        added("/etc/sudoers.d/cis", "Defaults use_pty,log_output,umask=0077\nDefaults secure_path=/usr/bin:/bin"),
        added("/etc/ssh/sshd_config.d/cis.conf", "MaxSessions 2\nAllowTcpForwarding no\nBanner /etc/issue.net"),
        added("/etc/profile.d/cis.sh", "readonly TMOUT=5"),
        Change("systemctl reload ssh; mount -t tmpfs -o noexec tmpfs /var/tmp", "umount --lazy /var/tmp"),
        added("/etc/apt/preferences.d/freeze", "Package: kube*\nPin: version 1.33*\nPin-Priority: -1"),
        added("/etc/needrestart/conf.d/auto.conf", "$nrconf{restart} = q(a);"),
        apt_hook("Pre-Invoke", "date >/etc/last-installation"),
        HARMLESS["defaults of the kubelet that are written out"],
    ),
    "worker-2": together(
        kubelet_flags("--hostname-override=worker-2 --protect-kernel-defaults=true --address=10.78.0.22"
                      " --enforce-node-allocatable=pods"),
        Change("hostname Rack7-Slot2", "hostname worker-2"),
        added("/etc/apt/apt.conf.d/50remount", 'DPkg::Pre-Invoke {"mount -o remount,bind,rw /usr";};'),
        Change("mount --bind -o ro /usr /usr", "umount --lazy /usr"),
    ),
}
# fmt: on


def debian_program(package: str, name: str) -> Path:
    folder = lab_folder() / package
    if not any(folder.glob(f"**/bin/{name}")):
        subprocess.run([HERE.parent / "debian-download.sh", "bookworm", folder, package], check=True)
        subprocess.run(["dpkg-deb", "--extract", next(folder.glob("*.deb")), folder], check=True)
    return next(folder.glob(f"**/bin/{name}"))


def check_accepted_settings(cluster: Cluster, evenkeel: Evenkeel) -> None:
    with planted(cluster, [Defect("harmless settings", node, change, "") for node, change in ACCEPTED.items()]):
        before = files_and_images(cluster)
        answer = check_machines(evenkeel, upgrade_to(NEXT))
        expect_equal("exit code with harmless settings", answer.exit_code, 0)
        # The plan rightly warns of the mount and of etcd's flag, which are new in kubeadm-config.
        starts = [each.message[:22] for each in answer.findings]
        expect_equal("findings with harmless settings", starts, ["the upgrade will write"] * 2)
        expect_equal("what the trials have changed", sorted(files_and_images(cluster) ^ before), [])


def signal_trial(command_line: str, *signals: str) -> str:
    """A script that sends one signal to each next start of a trial. It waits for Go's runtime, which prints the stacks."""
    return f"""
        newest() {{ pgrep --newest --full '{command_line}'; }}
        old=$(newest || :)
        for signal in {" ".join(signals)}; do
          until pid=$(newest) && [ "$pid" != "$old" ] && [ "$(ls "/proc/$pid/task" | wc -l)" -gt 1 ]; do :; done
          kill -s "$signal" "$pid"
          old=$pid
        done"""


def check_crashes(cluster: Cluster, evenkeel: Evenkeel) -> None:
    kubelet = "^/[^ ]*/kubelet .*--root-dir /run/kubelet "
    api_server = "^[^ ]*kube-apiserver "
    crashes = {
        "cp-1": signal_trial(api_server, "ABRT"),
        "worker-1": signal_trial(kubelet, "ABRT"),
        # The second start hangs until its timeout, which must not hide the error of the first.
        "worker-2": signal_trial(kubelet, "ABRT", "STOP"),
    }
    with ThreadPoolExecutor() as pool:
        scripts = [pool.submit(cluster.ssh, node, script) for node, script in crashes.items()]
        answer = check_machines(evenkeel, upgrade_to(NEXT))
        for script in scripts:
            script.result()
    expect_equal("exit code of a plan in which crashes block only one worker", answer.exit_code, 0)
    expect_equal(
        "findings after crashes",
        sorted((each.node, each.code, each.is_obstacle, each.message.split(": ", 1)[-1]) for each in answer.findings),
        [
            ("cp-1", "kube-apiserver/second-start", False, "SIGABRT: abort"),
            ("worker-1", "kubelet/second-start", False, "SIGABRT: abort"),
            ("worker-2", "kubelet/start", True, "SIGABRT: abort"),
        ],
    )


def reboot_with_tcsh(cluster: Cluster, evenkeel: Evenkeel) -> None:
    (cluster.folder / "site/tcsh").symlink_to(debian_program("tcsh", "tcsh"))
    cluster.ssh("worker-2", "curl -sfo /opt/tcsh 10.78.0.1/tcsh; chmod 755 /opt/tcsh; usermod --shell /opt/tcsh ops")
    evenkeel.plan("maintenance", "--input", "FORCE=yes", "--node", "worker-2", playbook="kernel-reboot")
    evenkeel.run()


def missed_last_defects(cluster: Cluster, evenkeel: Evenkeel) -> list[str]:
    """The cluster is not healthy during an alarm. The nodes have no chattr, and an immutable file must not stay."""
    file = cluster.folder / "nodes" / IMMUTABLE.node / "var/kubelet/config.yaml"
    cluster.ssh(ALARM.node, ALARM.change.plant)
    subprocess.run(["chattr", "+i", file], check=True)
    try:
        return missed_defects(evenkeel, Round(upgrade_to(NEXT), [ALARM, IMMUTABLE]))
    finally:
        subprocess.run(["chattr", "-i", file], check=True)


def asked_programs(cluster: Cluster, evenkeel: Evenkeel) -> str:
    check_crashes(cluster, evenkeel)
    missed = []
    for each_round in ROUNDS:
        with planted(cluster, each_round.defects):
            missed += missed_defects(evenkeel, each_round)
    check_accepted_settings(cluster, evenkeel)
    reboot_with_tcsh(cluster, evenkeel)
    missed += missed_last_defects(cluster, evenkeel)
    expect_equal("defects that the plan has not named", missed, [])
    return f"{sum(len(each.defects) for each in ROUNDS) + 2} defects were named, and harmless settings got no obstacle"
