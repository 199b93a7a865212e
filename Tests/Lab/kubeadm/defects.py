"""Machine defects for the case `planted-defects`. All defects of one round are planted at the same time."""

import json
import shlex
from dataclasses import dataclass

from findings import playbook_option

PRESENT, NEXT, LAST = "1.32.3", "1.33.4", "1.34.3"
PACKAGES = "/var/lib/evenkeel/packages"
MANIFESTS = "/etc/kubernetes/manifests"
KUBELET_SETTINGS = "/var/lib/kubelet/config.yaml"
KUBELET_FLAGS = "/var/lib/kubelet/kubeadm-flags.env"
KUBECTL = "kubectl --kubeconfig /etc/kubernetes/admin.conf --namespace kube-system"


@dataclass(frozen=True)
class Change:
    """Two scripts that run on a node as root."""

    plant: str
    remove: str


@dataclass(frozen=True)
class Defect:
    name: str
    node: str
    change: Change
    # A regular expression for the start of `CODE: MESSAGE` of an obstacle on that node.
    expected: str


@dataclass(frozen=True)
class Round:
    arguments: tuple[str, ...]
    defects: list[Defect]


def changed(path: str, script: str) -> Change:
    """The script finds the path in $file. It changes a copy, because the lab's packages are links to shared files."""
    kept = f"/root/kept{path.replace('/', '-')}"
    plant = f"file={path}; cp -p $file {kept}; cp -p {kept} /root/copy; mv /root/copy $file; {script}"
    return Change(plant, f"mv {kept} {path}")


def edited(path: str, expression: str) -> Change:
    """Avoids `sed -i`, because the kubelet would read its temporary file as a static pod."""
    return changed(path, f"sed {shlex.quote(expression)} $file >/root/copy; mv /root/copy $file")


def appended(path: str, line: str) -> Change:
    return changed(path, f"echo {shlex.quote(line)} >>$file")


def missing(path: str) -> Change:
    return changed(path, "rm $file")


def added(path: str, text: str) -> Change:
    return Change(f"mkdir -p $(dirname {path}); echo {shlex.quote(text)} >{path}", f"rm {path}")


def copied(source: str, path: str) -> Change:
    return Change(f"cp {source} {path}", f"rm {path}")


def mounted(path: str, options: str) -> Change:
    return Change(f"mkdir -p {path}; mount -t tmpfs -o mode=755,{options} tmpfs {path}", f"umount {path}")


def read_only(path: str) -> Change:
    return Change(f"mount --bind -o ro {path} {path}", f"umount --lazy {path}")


def kubelet_unit(name: str, lines: str) -> Change:
    return added(f"/etc/systemd/system/kubelet.service.d/{name}.conf", f"[Service]\n{lines}")


def package(name: str, version: str = NEXT) -> str:
    return f"{PACKAGES}/{name}_{version}-1.1_amd64.deb"


def repacked(name: str, script: str) -> Change:
    """The script runs in the unpacked package."""
    build = "dpkg-deb -Znone --build /root/unpacked $file; rm -r /root/unpacked"
    return changed(package(name), f"dpkg-deb -R $file /root/unpacked; (cd /root/unpacked; {script}); {build}")


def installed(name: str, script: str, dpkg: str = "--install") -> Change:
    """Makes a small package. The script runs in its folder, and can add files and fields."""
    control = f"Package: {name}\nVersion: 1\nArchitecture: all\nMaintainer: lab\nDescription: {name}"
    folder = f"/root/{name}"
    make = f"mkdir -p {folder}/DEBIAN; (cd {folder}; echo '{control}' >DEBIAN/control; {script}); dpkg-deb -b {folder}"
    return Change(f"{make}; dpkg {dpkg} {folder}.deb", f"dpkg --purge {name}")


def patched(name: str, patch: object, undo: object) -> Change:
    plant, remove = (f"{KUBECTL} patch {name} --patch {shlex.quote(json.dumps(each))}" for each in (patch, undo))
    return Change(plant, remove)


def in_config_map(name: str, expression: str, undo: str) -> Change:
    read, write = f"{KUBECTL} get configmap {name} --output yaml", f"{KUBECTL} replace --filename -"
    plant, remove = (f"{read} | sed {shlex.quote(each)} | {write}" for each in (expression, undo))
    return Change(plant, remove)


def created(*objects: object) -> Change:
    text = shlex.quote(json.dumps({"apiVersion": "v1", "kind": "List", "items": objects}))
    return Change(f"echo {text} | {KUBECTL} create --filename -", f"echo {text} | {KUBECTL} delete --filename -")


def admission(kind: str, name: str, **fields: object) -> dict[str, object]:
    return {"apiVersion": "admissionregistration.k8s.io/v1", "kind": kind, "metadata": {"name": name}, **fields}


def rules_for(resource: str) -> object:
    return [{"apiGroups": ["*"], "apiVersions": ["*"], "operations": ["CREATE", "UPDATE"], "resources": [resource]}]


def dead_webhook(kind: str, resource: str) -> Change:
    webhook = {
        "name": f"{resource}.gone.example", "admissionReviewVersions": ["v1"], "sideEffects": "None",
        "clientConfig": {"service": {"namespace": "gone", "name": "webhook"}}, "rules": rules_for(resource),
    }
    return created(admission(f"{kind}WebhookConfiguration", resource, webhooks=[webhook]))


def policy(resource: str, expression: str) -> Change:
    rule = {"matchConstraints": {"resourceRules": rules_for(resource)}, "validations": [{"expression": expression}]}
    return created(
        admission("ValidatingAdmissionPolicy", resource, spec=rule),
        admission("ValidatingAdmissionPolicyBinding", resource, spec={"policyName": resource, "validationActions": ["Deny"]}),
    )


def immutable(name: str) -> Change:
    plant = f"""{KUBECTL} get configmap {name} --output yaml >{name}; {KUBECTL} patch -f {name} --patch 'immutable: true'"""
    return Change(plant, f"{KUBECTL} replace --force --filename {name}")


def coredns_memory(limit: str) -> object:
    container = {"name": "coredns", "resources": {"limits": {"memory": limit}}}
    return {"spec": {"template": {"spec": {"containers": [container]}}}}


def upgrade_to(*versions: str) -> tuple[str, ...]:
    through = ("--through", versions[0]) if len(versions) > 1 else ()
    return ("upgrade", "--to", versions[-1], *through, *playbook_option("kubeadm-upgrade"))


AUDIT_POLICY = "\\n      - name: audit-policy-file\\n        value: /etc/audit.yaml"
UNREACHABLE_SOURCE = added("/etc/apt/sources.list.d/old.list", "deb [trusted=yes] http://10.78.0.1:81/old ./")

# fmt: off
FIRST = Round(upgrade_to(NEXT), [
    Defect("a flag that was set by hand", "cp-1",
           edited(f"{MANIFESTS}/kube-scheduler.yaml", "/- kube-scheduler$/a\\    - --profiling=false"),
           "kube-scheduler/profiling"),
    Defect("a flag that was removed by hand", "cp-1",
           edited(f"{MANIFESTS}/kube-controller-manager.yaml", "/--controllers=/d"),
           "kube-controller-manager/controllers"),
    Defect("more memory for CoreDNS", "cp-1",
           patched("deployment/coredns", coredns_memory("1Gi"), coredns_memory("170Mi")),
           "coredns/resources.limits.memory"),
    Defect("a backup among the static pods", "cp-1",
           copied(f"{MANIFESTS}/kube-scheduler.yaml", f"{MANIFESTS}/kube-scheduler.yaml.bak"),
           "kube-scheduler/second-manifest"),
    Defect("no room for the etcd snapshot", "cp-1", mounted("/var/backups", "size=64k"), "snapshot-space"),
    Defect("the key of another CA", "cp-1",
           changed("/etc/kubernetes/pki/ca.key", "cp /etc/kubernetes/pki/etcd/ca.key $file"), "certificate-authority"),
    Defect("a package that is cut off", "worker-1",
           changed(package("kubelet"), "truncate --size 5M $file"), "package-damaged: kubelet"),
    Defect("a kubelet in /usr/local/bin", "worker-1",
           Change("cp /usr/bin/kubelet /usr/local/bin; mkdir -p /etc/systemd/system/kubelet.service.d;"
                  "grep -A 2 '^ExecStart=$' /lib/systemd/system/kubelet.service.d/10-kubeadm.conf |"
                  "sed -e '1i[Service]' -e s,/usr/bin,/usr/local/bin, >/etc/systemd/system/kubelet.service.d/own.conf",
                  "rm /usr/local/bin/kubelet /etc/systemd/system/kubelet.service.d/own.conf"), "kubelet/program"),
    Defect("maxPods that was set by hand", "worker-1", appended(KUBELET_SETTINGS, "maxPods: 50"), "kubelet/maxPods"),
    Defect("an interrupted dpkg", "worker-1", installed("half", ":", "--unpack"), "dpkg-interrupted"),
    Defect("a folder of packages that all may write to", "worker-1",
           Change(f"chmod 777 {PACKAGES}", f"chmod 755 {PACKAGES}"), "package-folder-unsafe"),
    Defect("a broken dependency", "worker-2",
           repacked("kubeadm", "echo 'Depends: cri-tools (>= 1.33)' >>DEBIAN/control"), "package-dependencies"),
    Defect("a package for another architecture", "worker-2",
           repacked("kubectl", "sed -i s/amd64/arm64/ DEBIAN/control"), "package-architecture"),
    Defect("an old kubeadm earlier on the PATH", "worker-2",
           copied("/usr/bin/kubeadm", "/usr/local/sbin/kubeadm"), "kubeadm/path"),
    Defect("a flag that the kubelet does not know", "worker-2",
           appended("/etc/default/kubelet", "KUBELET_EXTRA_ARGS=--network-plugin=cni"),
           "kubelet/start: .*network-plugin"),
    Defect("a change in a unit file of the package", "worker-2",
           appended("/lib/systemd/system/kubelet.service.d/10-kubeadm.conf", "LimitNOFILE=65536"),
           "kubelet/unit-changed"),
    Defect("a registry that does not answer", "worker-2",
           edited("/etc/containerd/certs.d/registry.k8s.io/hosts.toml", "s/10.78.0.1/&:81/"),
           f"missing-images: .*kube-proxy:v{NEXT}"),
])

SECOND = Round(upgrade_to(NEXT), [
    Defect("a certificate that is gone", "cp-1",
           missing("/etc/kubernetes/pki/etcd/healthcheck-client.crt"), "certificate/etcd-healthcheck-client"),
    Defect("a static pod that root cannot change", "cp-1", read_only(f"{MANIFESTS}/kube-apiserver.yaml"),
           "not-writable: .*kube-apiserver.yaml"),
    Defect("no room for kubeadm's copy of etcd", "cp-1",
           mounted("/etc/kubernetes/tmp", "size=4m"), "disk-full/etc/kubernetes/tmp"),
    Defect("a file in kubeadm-config that the node lacks", "cp-1",
           in_config_map("kubeadm-config", f"0,/^ *extraArgs:/s##&{AUDIT_POLICY}#", "/audit/d"),
           "kube-apiserver/audit-policy-file"),
    Defect("the old package under the new name", "cp-1",
           changed(package("kubectl"), f"cp {package('kubectl', PRESENT)} $file"), "package-misnamed"),
    Defect("dpkg knows a user who is gone", "cp-1",
           Change("echo 'gone gone 755 /usr/bin/gone' >>/var/lib/dpkg/statoverride",
                  "sed -i /^gone/d /var/lib/dpkg/statoverride"), "dpkg-statoverride"),
    Defect("a package manager that hangs", "worker-1",
           Change("systemd-run --unit hanging apt-get -o APT::Update::Pre-Invoke::='sleep 900' update",
                  "systemctl stop hanging"), "package-manager-busy"),
    Defect("a masked kubelet", "worker-1",
           Change("systemctl mask kubelet", "systemctl unmask kubelet"), "kubelet/unit: .*masked"),
    Defect("the kubelet's settings are not YAML", "worker-1",
           appended(KUBELET_SETTINGS, "evictionSoft: {"), "kubelet/settings"),
    Defect("a proxy's error page in place of a package", "worker-1",
           changed(package("kubectl"), "echo '<html>403</html>' >$file"), "package-damaged: kubectl"),
    Defect("a diversion of dpkg", "worker-1",
           Change("dpkg-divert --no-rename --add /usr/bin/kubeadm",
                  "dpkg-divert --no-rename --remove /usr/bin/kubeadm"), "kubeadm/path: dpkg diverts"),
    Defect("a package that needs the old kubelet", "worker-2",
           installed("agent", "echo 'Depends: kubelet (<< 1.33)' >>DEBIAN/control"), "package-removal: .*agent"),
    Defect("a kubeconfig that names an old load balancer", "worker-2",
           edited("/etc/kubernetes/kubelet.conf", "s/:6443/:7443/"), "kubelet-conf"),
    Defect("a unit that needs a file that is gone", "worker-2",
           kubelet_unit("proxy", "EnvironmentFile=/etc/proxy.env"), "kubelet/unit: .*proxy.env"),
    Defect("a hook of apt whose program is gone", "worker-2",
           added("/etc/apt/apt.conf.d/05etckeeper", 'DPkg::Pre-Invoke {"/usr/bin/etckeeper pre-install";};'),
           "apt-hook-missing"),
])

THIRD = Round(upgrade_to(NEXT), [
    # A quota has an effect only after the controller manager has written its status.
    Defect("a quota that allows no Job", "cp-1",
           Change(f"{KUBECTL} create quota jobs --hard count/jobs.batch=0;"
                  f"{KUBECTL} wait quota/jobs --for 'jsonpath={{.status.used}}' --timeout 100s",
                  f"{KUBECTL} delete quota jobs"), "kubeadm/create-job"),
    Defect("a plugin of CoreDNS that kubeadm cannot migrate", "cp-1",
           in_config_map("coredns", "/^ *errors$/a\\        minimal", "/minimal/d"), "kubeadm/core-dns"),
    Defect("kube-proxy uses another address of the API", "cp-1",
           in_config_map("kube-proxy", "s,//10.78.0.1:,//10.78.0.11:,", "s,//10.78.0.11:,//10.78.0.1:,"),
           "kube-proxy/server"),
    Defect("a file in place of the folder for snapshots", "cp-1",
           added("/var/backups/evenkeel", "notes"), "snapshot-folder"),
    Defect("a runtime's socket that is gone", "cp-1",
           edited(KUBELET_FLAGS, "s,containerd/containerd.sock,cri-dockerd.sock,"),
           "kubelet/container-runtime-endpoint"),
    Defect("a new host name", "worker-1", Change("hostname node-7", "hostname worker-1"), "kubelet/node-name"),
    Defect("a program before the kubelet's start is gone", "worker-1",
           kubelet_unit("cgroups", "ExecStartPre=/opt/make-cgroups"), "kubelet/unit: .*make-cgroups"),
    Defect("the cluster's CA is gone from a worker", "worker-1",
           missing("/etc/kubernetes/pki/ca.crt"), "kubelet/client-ca-file"),
    Defect("another policy of the CPU manager", "worker-2",
           appended("/etc/default/kubelet", "KUBELET_EXTRA_ARGS=--cpu-manager-policy=static --reserved-cpus=0"),
           "kubelet/cpu-manager-state"),
    Defect("no free inodes", "worker-2", mounted("/etc/kubernetes/tmp", "nr_inodes=1"), "disk-full/.*inodes"),
])

OLD_IMAGES = f"spec.containers.all(each, !each.image.endsWith('{NEXT}'))"
REFUSED_WRITES = Round(upgrade_to(NEXT), [
    Defect("a webhook for roles whose product is gone", "cp-1",
           dead_webhook("Validating", "clusterroles"), "refused-write/built-in-roles: .*clusterroles.gone.example"),
    Defect("a webhook for Services whose product is gone", "cp-1",
           dead_webhook("Mutating", "services"), "refused-write/coredns: .*services.gone.example"),
    Defect("a policy that admits only pods with the old images", "cp-1",
           policy("pods", f"object.{OLD_IMAGES}"), "refused-write/static-pods: .*Policy 'pods'"),
    Defect("a policy that admits only DaemonSets with the old images", "cp-1",
           policy("daemonsets", f"object.spec.template.{OLD_IMAGES}"), "refused-write/kube-proxy: .*Policy 'daemonsets'"),
    Defect("a policy that protects a role of kubeadm", "cp-1",
           policy("roles", "object.metadata.name != 'kubeadm:nodes-kubeadm-config'"), "refused-write/kubeadm: .*Policy 'roles'"),
    Defect("an immutable kubelet-config", "cp-1", immutable("kubelet-config"), "refused-write/kubeadm: .*immutable"),
    Defect("a taint on all workers", "cp-1",
           Change(f"{KUBECTL} taint node worker-1 worker-2 own:NoSchedule", f"{KUBECTL} taint node worker-1 worker-2 own-"),
           "kubeadm/create-job: after the cordon"),
    Defect("a proxy that sudo keeps", "worker-1",
           Change("echo https_proxy=http://10.78.0.1:81 >/etc/proxy; echo Defaults env_file=/etc/proxy >/etc/sudoers.d/proxy",
                  "rm /etc/proxy /etc/sudoers.d/proxy"), "kubelet-conf: .*https_proxy"),
])

TWO_MINORS = Round(upgrade_to(NEXT, LAST), [
    Defect("sudo that wants a password", "worker-1",
           edited("/etc/sudoers.d/ops", "s/NOPASSWD: //"), "ssh: .*cannot become root"),
    Defect("a package that only the second minor lacks", "cp-1",
           missing(package("kubectl", LAST)), f"missing-files: .*kubectl_{LAST}"),
    Defect("a feature gate that only the second minor refuses", "worker-2",
           appended("/etc/default/kubelet", "KUBELET_EXTRA_ARGS=--feature-gates=DevicePluginCDIDevices=true"),
           f"kubelet/start: the kubelet {LAST}"),
    Defect("a file that another package has too", "cp-1",
           repacked("kubeadm", "cp /bin/true usr/bin/socat"), "file-conflict"),
    Defect("a read-only /usr", "worker-2", read_only("/usr"), "read-only/usr"),
])

PATCHING = Round(("maintenance", *playbook_option("os-patch")), [
    Defect("a package source that is away", "worker-1", UNREACHABLE_SOURCE, "source-unreachable"),
    Defect("a kubelet that is not on hold", "worker-2",
           Change("apt-mark unhold kubelet", "apt-mark hold kubelet"), "kubernetes-not-held"),
    Defect("a kubelet that does not start at boot", "worker-2",
           Change("systemctl disable kubelet", "systemctl enable kubelet"), "not-enabled/kubelet"),
    Defect("a disk in fstab that is gone", "worker-2",
           appended("/etc/fstab", "/dev/sdz1 /data ext4 defaults 0 2"), "fstab-device-missing"),
    Defect("a syntax error in the settings of apt", "cp-1",
           added("/etc/apt/apt.conf.d/95proxy", 'Acquire::http::Proxy "none'), "packages-broken: .*95proxy"),
])
# fmt: on

ROUNDS = [FIRST, SECOND, THIRD, REFUSED_WRITES, TWO_MINORS, PATCHING]

# The case `kept-settings` applies these changes to all nodes. They must cause no finding, and the upgrade must succeed.
HARMLESS = {
    "/tmp without programs": mounted("/tmp", "noexec,mode=1777"),
    "a pin of apt on the old version": added(
        "/etc/apt/preferences.d/kubelet", "Package: kube*\nPin: version 1.32*\nPin-Priority: 1001"
    ),
    "a package source that an upgrade does not need is away": UNREACHABLE_SOURCE,
    "a changed configuration file of the kubelet": appended("/etc/default/kubelet", "KUBELET_EXTRA_ARGS=--v=1"),
    "defaults of the kubelet that are written out": Change(
        f"printf 'readOnlyPort: 0\\nmakeIPTablesUtilChains: true\\n' >>{KUBELET_SETTINGS}",
        f"sed -i '/^readOnlyPort/d; /^makeIPTables/d' {KUBELET_SETTINGS}",
    ),
    "a strict umask for sudo": added("/etc/sudoers.d/umask", "Defaults umask=0077"),
}

# Playbooks that do not fit an upgrade of a kubeadm cluster, and the requirement that is not met.
WRONG_PLAYBOOKS = {"k3s-upgrade": "distributions", "kernel-reboot": "purpose"}
