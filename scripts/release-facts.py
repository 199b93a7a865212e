#!/usr/bin/env python3
"""Proposes the rows of the next release in Sources/Core/KubernetesReleases/kubernetes.json:  release-facts.py 1.39 OLD NEW

OLD and NEW are checkouts of kubernetes/kubernetes: the latest release of the minor before, and the new one.
Prints what NEW has removed. The fixes, and all facts that the source code does not show, must be added by hand.
"""

import functools
import json
import re
import sys
from collections.abc import Iterator, Sequence
from pathlib import Path

Row = dict[str, object]

# A location in a checkout is a file, a folder, or `FOLDER/**` with all subfolders. The prefix `k8s.io/` means STAGING.
STAGING = "staging/src/k8s.io/"
SERVING = [
    f"k8s.io/apiserver/pkg/server/options/{name}.go"
    for name in ("serving", "serving_with_loopback", "authentication", "authorization", "deprecated_insecure_serving")
]
CONTROLLERS = [
    "k8s.io/controller-manager/**", "k8s.io/cloud-provider/options/**",
    "k8s.io/component-base/config/options", *SERVING,
]
COMMON_FLAGS = [
    f"k8s.io/component-base/{name}/**"
    for name in ("cli", "logs", "metrics", "version", "featuregate", "compatibility", "zpages", "tracing")
]
# The locations in which each component declares its flags.
FLAGS = {
    "kube-apiserver": [
        "cmd/kube-apiserver/app/**", "pkg/controlplane/apiserver/**", "pkg/kubeapiserver/options",
        "plugin/pkg/admission/**", "k8s.io/apiserver/pkg/server/options/**", "k8s.io/apiserver/pkg/admission/**",
    ],
    "kube-controller-manager": ["cmd/kube-controller-manager/app/**", *CONTROLLERS],
    "kube-scheduler": ["cmd/kube-scheduler/app/**", "k8s.io/component-base/config/options", *SERVING],
    "kubelet": ["cmd/kubelet/app/**", "pkg/kubelet/config", "pkg/credentialprovider/**"],
    "kube-proxy": ["cmd/kube-proxy/app/**"],
    "cloud-controller-manager": ["k8s.io/cloud-provider/app/**", *CONTROLLERS],
}
GATES = [
    "pkg/features", "pkg/kubelet/apis/config/**", "k8s.io/apiserver/pkg/features",
    "k8s.io/apiextensions-apiserver/pkg/features", "k8s.io/component-base/**", "k8s.io/controller-manager/**",
    "k8s.io/client-go/features", "k8s.io/cloud-provider/**", "k8s.io/kube-aggregator/**", "k8s.io/kubelet/**",
]
# Names that a component must know in order to start. Columns: component, kind, name prefix, locations, pattern.
NAMES = [
    ("kube-apiserver", "flag", "--enable-admission-plugins=",
     ["plugin/pkg/admission/**", "k8s.io/apiserver/pkg/admission/plugin/**"],
     r'\bPluginName\s*(?:string)?\s*=\s*"(\w+)"'),
    ("kube-controller-manager", "flag", "--controllers=", ["cmd/kube-controller-manager/names"], r'=\s*"([a-z0-9-]+)"'),
    ("kube-scheduler", "config-api", "KubeSchedulerConfiguration plugin ",
     ["pkg/scheduler/framework/plugins/names"], r'=\s*"(\w+)"'),
]
# Configuration file formats. Columns: API group, component that reads the file, folder with a subfolder per version.
CONFIGURATIONS = [
    ("kubelet.config.k8s.io", "kubelet", f"{STAGING}kubelet/config"),
    ("kubescheduler.config.k8s.io", "kube-scheduler", f"{STAGING}kube-scheduler/config"),
    ("kubeproxy.config.k8s.io", "kube-proxy", f"{STAGING}kube-proxy/config"),
    ("kubecontrollermanager.config.k8s.io", "kube-controller-manager", f"{STAGING}kube-controller-manager/config"),
    ("apiserver.config.k8s.io", "kube-apiserver", f"{STAGING}apiserver/pkg/apis/apiserver"),
    ("audit.k8s.io", "kube-apiserver", f"{STAGING}apiserver/pkg/apis/audit"),
    ("kubeadm.k8s.io", "kubeadm", "cmd/kubeadm/app/apis/kubeadm"),
    ("client.authentication.k8s.io", None, f"{STAGING}client-go/pkg/apis/clientauthentication"),
]
# API groups whose name is not their folder's name plus `.k8s.io`.
GROUPS = {
    "core": "", "apiserverinternal": "internal.apiserver.k8s.io", "flowcontrol": "flowcontrol.apiserver.k8s.io",
    "rbac": "rbac.authorization.k8s.io", "apps": "apps", "autoscaling": "autoscaling", "batch": "batch",
    "extensions": "extensions", "policy": "policy",
}


@functools.cache
def code(path: Path) -> str:
    """A file of Go without its comments."""
    text = r'"(?:[^"\\\n]|\\.)*"|`[^`]*`|\'(?:[^\'\\\n]|\\.)*\''
    comment = r"//[^\n]*|/\*.*?\*/"
    return re.sub(f"({text})|{comment}", lambda match: match[1] or "", path.read_text("utf-8", "replace"), flags=re.S)


def sources(root: Path, locations: Sequence[str]) -> dict[str, str]:
    """Path -> code, without tests."""
    found = {}
    for location in locations:
        folder = root / re.sub("^k8s.io/", STAGING, location).removesuffix("/**")
        files = folder.rglob("*.go") if location.endswith("/**") else folder.glob("*.go") if folder.is_dir() else [folder]
        for file in filter(Path.is_file, files):
            path = file.relative_to(root)
            if not file.name.endswith("_test.go") and not {"testing", "testdata", "test"} & set(path.parts):
                found[str(path)] = code(file)
    return found


def arguments(text: str, start: int) -> list[str]:
    """Returns the arguments of the call whose bracket opens just before `start`."""
    depth, found = 0, [""]
    for word in re.finditer(r'"(?:[^"\\\n]|\\.)*"|`[^`]*`|.', text[start:start + 4000], re.S):
        depth += (word[0] in "([{") - (word[0] in ")]}")
        if depth < 0:
            return found
        if word[0] == "," and depth == 0:
            found.append("")
        else:
            found[-1] += word[0]
    return []


def flags(root: Path, locations: Sequence[str]) -> dict[str, str]:
    """Flag -> the file that declares it."""
    files = sources(root, locations)
    constant = re.compile(r'(\w+)(?:[ \t]+\w+)?[ \t]*=[ \t]*"([^"\n]*)"')
    constants = {path: dict(constant.findall(text)) for path, text in files.items()}
    everywhere = {name: text for own in constants.values() for name, text in own.items()}
    # Matches calls like `fs.StringVar(&field, "name", …)`, and `register(from, to, "name")` for the flag of a library.
    declaration = re.compile(
        r"\.((?:Bool|Count|Duration|Float|Int|IP|String|Uint|Func|Text)\w*|Var)P?\("
        r"|\b(?:[rR]egister|registerDeprecated|pflagRegister|normalize)\("
    )
    found: dict[str, str] = {}
    for path, text in files.items():
        known = everywhere | constants[path]
        for call in declaration.finditer(text):
            call_arguments = arguments(text, call.end())
            if call[1]:
                call_arguments = call_arguments["Var" in call[1]:]
                words = re.findall(r'"([^"]*)"|(\w+)', call_arguments[0]) if len(call_arguments) > 1 else []
                name = "".join(literal or known.get(word, "") for literal, word in words)
            else:
                name = next((word.strip(' \n\t"') for word in call_arguments[1:] if word.strip().startswith('"')), "")
            if re.fullmatch(r"[a-z][a-z0-9_.-]*", name):
                found.setdefault("--" + name.replace("_", "-"), path)
    return found


def gates(root: Path) -> dict[str, tuple[str, str | None]]:
    """Maps each gate to its file and its forbidden value: the opposite of a locked default, or None."""
    files = sources(root, GATES)
    declaration = re.compile(r'(\w+)\s+(?:\w+\.)?Feature\s*=\s*"(\w+)"|(\w+)\s*=\s*(?:\w+\.)?Feature\("(\w+)"\)')
    names = {gate[1] or gate[3]: gate[2] or gate[4] for text in files.values() for gate in declaration.finditer(text)}
    found = {}
    for path, text in files.items():
        for constant, body in re.findall(r"(\w+):\s*\{((?:[^{}]|\{[^{}]*\})*)\}", text):
            # A gate has a line for each release that changed it, the latest at the end.
            line = (re.findall(r"\{([^{}]*)\}", body) or [body])[-1]
            if constant in names and re.search(r"\b(Default|PreRelease):", line):
                opposite = "false" if re.search(r"\bDefault:\s*true", line) else "true"
                found[names[constant]] = path, opposite if re.search(r"\bLockToDefault:\s*true", line) else None
    return found


def apis(root: Path) -> dict[tuple[str, str], dict[str, int | None]]:
    """(group, kind) -> version -> the first minor that no longer serves it, or None."""
    found: dict[tuple[str, str], dict[str, int | None]] = {}
    for folder in (root / STAGING / "api").glob("*/v[0-9]*"):
        group = GROUPS.get(folder.parent.name, f"{folder.parent.name}.k8s.io")
        for kind in re.findall(r"&(\w+)\{\}", code(folder / "register.go")):
            found.setdefault((group, kind), {})[folder.name] = None
        ends = folder / "zz_generated.prerelease-lifecycle.go"
        removed = r"\*(\w+)\) APILifecycleRemoved\(\) \(major, minor int\) \{\s*return 1, (\d+)"
        for kind, minor in re.findall(removed, code(ends)) if ends.exists() else []:
            found.setdefault((group, kind), {})[folder.name] = int(minor)
    return {
        (group, kind): versions for (group, kind), versions in found.items()
        # Skip the List kinds, and the discovery API, which has no resources.
        if (group, kind.removesuffix("List")) not in found.keys() - {(group, kind)} and group != "apidiscovery.k8s.io"
    }


def version_order(version: str) -> tuple[int, int, int]:
    """Orders v1alpha3 < v1beta1 < v1 < v2beta1."""
    match = re.fullmatch(r"v(\d+)(alpha|beta|)(\d*)", version)
    if not match:
        raise ValueError(f"{version} is not an API version")
    major, stage, number = match.groups()
    return int(major), ("alpha", "beta", "").index(stage), int(number or 0)


def removed_apis(minor: int, old: Path, new: Path) -> Iterator[Row]:
    before, after = apis(old), apis(new)
    for (group, kind), versions in sorted(before.items()):
        served = {version for version, end in versions.items() if end is None or end >= minor}
        left = {version for version, end in after.get((group, kind), {}).items() if end is None or end > minor}
        for version in sorted(served - left, key=version_order):
            yield {
                "component": "kube-apiserver", "kind": "api", "name": f"{group}/{version}/{kind}".lstrip("/"),
                # True if the old release serves the kind only in this version.
                "stored": served == {version},
                "successor": left and f"{group}/{max(left, key=version_order)}".lstrip("/"),
                "source": "APILifecycleRemoved" if versions[version] == minor else f"{STAGING}api",
            }


def removed_configurations(old: Path, new: Path) -> Iterator[Row]:
    for group, component, location in CONFIGURATIONS:
        before, after = ({folder.name for folder in (root / location).glob("v[0-9]*")} for root in (old, new))
        for version in sorted(before - after, key=version_order):
            successor = after and f"{group}/{max(after, key=version_order)}"
            yield {"component": component, "kind": "config-api", "name": f"{group}/{version}",
                   "successor": successor, "source": location}


def removed_gates(old: Path, new: Path) -> Iterator[Row]:
    before, after = gates(old), gates(new)
    for name in sorted(before.keys() | after.keys()):
        (path, locked), (_, already) = after.get(name, (None, None)), before.get(name, (None, None))
        if not path:
            yield {"kind": "gate", "name": name, "source": before[name][0]}
        elif locked and locked != already:
            yield {"kind": "gate", "name": name, "set": locked, "source": path}


def removals(minor: int, old: Path, new: Path) -> Iterator[Row]:
    for component, locations in FLAGS.items():
        before, after = (flags(root, locations + COMMON_FLAGS) for root in (old, new))
        for name in sorted(before.keys() - after.keys()):
            yield {"component": component, "kind": "flag", "name": name, "source": before[name]}
    for component, kind, prefix, locations, pattern in NAMES:
        before, after = (
            {name: path for path, text in sources(root, locations).items() for name in re.findall(pattern, text)}
            for root in (old, new)
        )
        for name in sorted(before.keys() - after.keys()):
            yield {"component": component, "kind": kind, "name": prefix + name, "source": before[name]}
    yield from removed_gates(old, new)
    yield from removed_apis(minor, old, new)
    yield from removed_configurations(old, new)


def main() -> None:
    if len(sys.argv) != 4 or not re.fullmatch(r"1\.\d+", sys.argv[1]):
        sys.exit(__doc__)
    minor, old, new = int(sys.argv[1][2:]), Path(sys.argv[2]), Path(sys.argv[3])
    for root in (old, new):
        if not (root / STAGING / "api").is_dir():
            sys.exit(f"release-facts: {root} is no checkout of kubernetes/kubernetes")
    rows = ({"minor": minor} | {key: value for key, value in row.items() if value} for row in removals(minor, old, new))
    print(",\n".join(json.dumps(row, separators=(",", ":")) for row in rows))


if __name__ == "__main__":
    main()
