"""Small packages for the package source of the present cluster."""

import shutil
import subprocess
import tempfile
from collections.abc import Mapping
from pathlib import Path

from cluster import Cluster


def publish_package(
    cluster: Cluster, name: str, version: int, script: str, files: Mapping[str, str | Path], depends: str = "dpkg"
) -> None:
    """The script runs after the installation. The source keeps no earlier version."""
    source = cluster.folder / "site/updates"
    for old in source.glob(f"{name}_*"):
        old.unlink()
    control = f"Package: {name}\nVersion: {version}\nArchitecture: all\nMaintainer: lab\nDepends: {depends}\nDescription: a tool\n"
    own: dict[str, str | Path] = {
        "/DEBIAN/control": control,
        "/DEBIAN/postinst": f"#!/bin/sh\n{script}\n",
        f"/opt/{name}": f"{version}\n",
    }
    with tempfile.TemporaryDirectory() as work:
        tree = Path(work) / "package"
        for path, content in {**own, **files}.items():
            file = tree / path[1:]
            file.parent.mkdir(parents=True, exist_ok=True)
            if isinstance(content, Path):
                shutil.copy(content, file)
            else:
                file.write_text(content)
        for own_script in tree.glob("DEBIAN/post*"):
            own_script.chmod(0o755)
        subprocess.run(["dpkg-deb", "--root-owner-group", "--build", tree, source], check=True, capture_output=True)
    index = subprocess.run(["apt-ftparchive", "packages", "."], cwd=source, check=True, capture_output=True)
    (source / "Packages").write_bytes(index.stdout)


def installations(cluster: Cluster, name: str, version: int) -> dict[str, int]:
    """How often each worker has been upgraded to this version."""
    script = f"grep -c 'upgrade {name}:all [^ ]* {version}$' /var/log/dpkg.log || :"
    return {node: int(cluster.ssh(node, script)) for node in cluster.workers}
