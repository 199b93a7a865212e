"""images.py LAB VERSION PROGRAMS: assembles the images that this kubeadm asks for, as files for site_server.py."""

import hashlib
import io
import json
import re
import subprocess
import sys
import tarfile
from collections.abc import Mapping, Sequence
from pathlib import Path
from typing import TypedDict

OCI = "application/vnd.oci.image."

# Every etcd image of the lab contains etcd 3.5. For a 3.6 tag, kubeadm passes two flags of 3.6, which this wrapper
# translates.
ETCD = b"""#!/bin/sh
for flag; do shift; case $flag in
  --feature-gates=InitialCorruptCheck=true) flag=--experimental-initial-corrupt-check=true ;;
  --watch-progress-notify-interval=*) flag=--experimental-${flag#--} ;;
esac; set -- "$@" "$flag"; done
exec etcd-3.5 "$@"
"""
# Every CoreDNS image has CoreDNS 1.8, which does not know `disable` in the settings of its cache.
COREDNS = b"""#!/bin/sh
sed '/^ *disable /d' /etc/coredns/Corefile >/dev/shm/Corefile
exec coredns -conf /dev/shm/Corefile
"""
# The health check of kubeadm starts pause with -v, and waits for it to end.
PAUSE = ["/bin/sh", "-c", "[ $0 != -v ] || exit 0; trap 'exit 0' TERM INT; while :; do sleep 86400 & wait $!; done"]
# The sandbox image of containerd, the image of the workloads, and the etcd that Evenkeel requires before 1.34.
OTHER_IMAGES = ["registry.k8s.io/pause:3.10", "registry.k8s.io/lab/busybox:1", "registry.k8s.io/etcd:3.5.26-0"]
BUSYBOX_COMMANDS = ["sh", "sleep", "cat", "sed", "httpd", "ls", "wget", "kill", "mkdir", "hostname", "true"]


class Descriptor(TypedDict):
    mediaType: str
    digest: str
    size: int


class Registry:
    """Writes OCI images into a folder: blobs/DIGEST, and tags/REPOSITORY/TAG for the manifests."""

    def __init__(self, folder: Path) -> None:
        self.folder = folder

    def layer(self, files: Mapping[str, Path | bytes], links: Mapping[str, str] | None = None) -> Descriptor:
        data = io.BytesIO()
        with tarfile.open(fileobj=data, mode="w") as tar:
            for name, source in sorted(files.items()):
                content = source if isinstance(source, bytes) else source.read_bytes()
                info = tarfile.TarInfo(name.lstrip("/"))
                info.size, info.mode = len(content), 0o755
                tar.addfile(info, io.BytesIO(content))
            for name, target in sorted((links or {}).items()):
                info = tarfile.TarInfo(name.lstrip("/"))
                info.type, info.linkname = tarfile.SYMTYPE, target
                tar.addfile(info)
        return self._blob("layer.v1.tar", data.getvalue())

    def image(
        self, name: str, layers: Sequence[Descriptor], entrypoint: Sequence[str] | None = None, env: Sequence[str] = ()
    ) -> None:
        repository, tag = name.split("/", 1)[1].split(":")
        config = {
            "architecture": "amd64",
            "os": "linux",
            "config": {
                "Entrypoint": entrypoint,
                "Env": ["PATH=/usr/local/bin:/usr/sbin:/bin", *env],
                # The label gives each tag an image ID of its own.
                "Labels": {"name": name},
            },
            "rootfs": {"type": "layers", "diff_ids": [layer["digest"] for layer in layers]},
        }
        manifest = {
            "schemaVersion": 2,
            "mediaType": OCI + "manifest.v1+json",
            "layers": layers,
            "config": self._blob("config.v1+json", json.dumps(config).encode()),
        }
        data = json.dumps(manifest).encode()
        self._blob("manifest.v1+json", data)
        self._write(f"tags/{repository}/{tag}", data)

    def _blob(self, kind: str, data: bytes) -> Descriptor:
        digest = "sha256:" + hashlib.sha256(data).hexdigest()
        self._write(f"blobs/{digest}", data)
        return {"mediaType": OCI + kind, "digest": digest, "size": len(data)}

    def _write(self, name: str, data: bytes) -> None:
        path = self.folder / name
        path.parent.mkdir(parents=True, exist_ok=True)
        path.write_bytes(data)


def system_files(root: Path, programs: Sequence[str], others: Sequence[str]) -> dict[str, Path]:
    """Finds these programs, their libraries and the other files in the nodes' system."""

    def in_root(*command: str) -> str:
        return subprocess.check_output(["chroot", root, *command], text=True)

    paths = [*programs, *re.findall(r"(/\S+) \(0x", in_root("ldd", *programs)), *others]
    targets = in_root("readlink", "-f", *paths).split()
    return {path: root / target[1:] for path, target in zip(paths, targets, strict=True)}


def base_layer(registry: Registry, root: Path) -> Descriptor:
    """The layer of all images: BusyBox, the C library, and iptables for kube-proxy."""
    programs = ["/usr/sbin/xtables-nft-multi", "/usr/sbin/conntrack"]
    programs += [f"/{path.relative_to(root)}" for path in root.glob("usr/lib/x86_64-linux-gnu/xtables/*")]
    libraries = [f"/lib/x86_64-linux-gnu/{name}" for name in ("libpthread.so.0", "libresolv.so.2", "libdl.so.2")]
    links = {f"/bin/{name}": "busybox" for name in BUSYBOX_COMMANDS}
    for name in ("iptables", "ip6tables"):
        links |= {f"/usr/sbin/{name}{ending}": "xtables-nft-multi" for ending in ("", "-save", "-restore")}
    return registry.layer(system_files(root, programs, [*libraries, "/bin/busybox"]), links)


def main(lab: Path, version: str, programs: Path) -> None:
    registry = Registry(lab / "site/registry")
    base = base_layer(registry, lab / "root")
    names = subprocess.check_output(
        [programs / "kubeadm", "config", "images", "list", "--kubernetes-version", version], text=True
    )
    for name in [*names.split(), *OTHER_IMAGES]:
        program = name.split("/")[-1].split(":")[0]
        files: dict[str, Path | bytes]
        if program == "etcd":
            files = {
                "/usr/local/bin/etcd": ETCD,
                "/usr/local/bin/etcd-3.5": lab / "etcd/usr/bin/etcd",
                "/usr/local/bin/etcdctl": lab / "etcd/usr/bin/etcdctl",
            }
            registry.image(name, [base, registry.layer(files)], env=["ETCD_UNSAFE_NO_FSYNC=true"])
        elif program == "coredns":
            files = {"/coredns": COREDNS, "/usr/local/bin/coredns": lab / "coredns/bin/coredns"}
            registry.image(name, [base, registry.layer(files)], ["/coredns"])
        elif program == "kube-proxy":
            nft = system_files(lab / "root", ["/usr/sbin/nft"], ["/etc/protocols"])
            registry.image(name, [base, registry.layer({**nft, "/usr/local/bin/kube-proxy": programs / program})])
        elif program in ("pause", "busybox"):
            registry.image(name, [base], PAUSE)
        else:
            registry.image(name, [base, registry.layer({f"/usr/local/bin/{program}": programs / program})])


if __name__ == "__main__":
    main(Path(sys.argv[1]), sys.argv[2], Path(sys.argv[3]))
