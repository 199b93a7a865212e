#!/usr/bin/env -S python3 -B
"""Writes the notices and the SBOM of the optimised program, from parts.toml:  parts.py PROGRAM LINK-MAP FOLDER

The SBOM follows https://spdx.github.io/spdx-spec/v2.3/, and the identifiers https://github.com/package-url/purl-spec.
"""

import hashlib
import json
import os
import re
import subprocess
import sys
import time
import tomllib
from dataclasses import dataclass
from fnmatch import fnmatchcase
from pathlib import Path
from typing import Any
from urllib.parse import quote

HERE = Path(__file__).resolve().parent
PROJECT = HERE.parent
AUTHORS = "The Evenkeel authors"


@dataclass(frozen=True)
class Source:
    """Where a part comes from."""

    version: str
    package_url: str
    download: str
    # The licences that come with the part.
    notices: tuple[Path, ...] = ()


@dataclass(frozen=True)
class Part:
    name: str
    supplier: str
    license: str
    source: Source
    linked: tuple[str, ...] = ()
    notices: tuple[Path, ...] = ()


def output(*command: str | Path) -> str:
    return subprocess.run(command, check=True, text=True, stdout=subprocess.PIPE).stdout.strip()


def swift_package(identity: str, folder: str | None, notices: list[str]) -> Source:
    [pin] = [pin for pin in json.loads((PROJECT / "Package.resolved").read_text())["pins"] if pin["identity"] == identity]
    url, version = pin["location"].removesuffix(".git"), pin["state"]["version"]
    fragment = f"#{folder}" if folder else ""
    return Source(
        version=version,
        package_url=f"pkg:swift/{url.removeprefix('https://')}@{version}{fragment}",
        download=f"git+{url}@{pin['state']['revision']}{fragment}",
        notices=tuple(PROJECT / ".build/checkouts" / url.rpartition("/")[2] / path for path in notices),
    )


def toolchain(repository: str) -> Source:
    target = json.loads(output("swiftc", "-print-target-info"))
    [version] = re.findall(r"Swift version (\S+)", target["compilerVersion"])
    tag = f"swift-{version}-RELEASE"
    return Source(
        version=version,
        package_url=f"pkg:github/swiftlang/{repository}@{tag}",
        download=f"git+https://github.com/swiftlang/{repository}@{tag}",
        notices=(Path(target["paths"]["runtimeResourcePath"]).parents[1] / "share/swift/LICENSE.txt",),
    )


def debian(name: str, version: str, copyright_file: Path) -> Source:
    # A copyright file of Debian only names the usual licences, and other systems do not have those texts.
    named = set(re.findall(r"/usr/share/common-licenses/[\w.-]*\w", copyright_file.read_text()))
    return Source(
        version=version,
        package_url=f"pkg:deb/debian/{name}@{quote(version)}?arch=source",
        download="NOASSERTION",
        notices=(copyright_file, *sorted({Path(path).resolve() for path in named if Path(path).exists()})),
    )


def find_source(row: dict[str, Any]) -> Source:
    if "swift_package" in row:
        return swift_package(row["swift_package"], row.get("folder"), row.get("notices", []))
    if "toolchain" in row:
        return toolchain(row["toolchain"])
    if "debian_source" in row:
        built = PROJECT / ".build/archives" / row["debian_source"]
        return debian(built.name, built.with_suffix(".version").read_text().strip(), built.with_suffix(".copyright"))
    library = Path(output("cc", f"-print-file-name={row['debian_library']}")).resolve()
    package = output("dpkg-query", "--search", library).partition(": ")[0]
    name, version = output("dpkg-query", "--show", "--showformat=${source:Package} ${source:Version}", package).split()
    return debian(name, version, Path("/usr/share/doc") / package.partition(":")[0] / "copyright")


def read_part(name: str, row: dict[str, Any]) -> Part:
    source = find_source(row)
    notices = (*(HERE / "licenses" / file for file in row.get("copied_notices", [])), *source.notices)
    if not notices:
        sys.exit(f"parts: {name} has no notice: name its licence file in packaging/parts.toml")
    return Part(name, row["supplier"], row["license"], source, tuple(row["linked"]), notices)


def linked_names(link_map: Path) -> set[str]:
    """Returns the static libraries and the modules that the linker has taken, without Evenkeel's own modules."""
    text = link_map.read_text()
    own = {folder.name for folder in PROJECT.glob("Sources/*/*")}
    return {*re.findall(r"/([\w+-]+\.a)\(", text), *re.findall(r"/(\w+)\.build/", text)} - own


def check_list(parts: list[Part], linked: set[str]) -> None:
    names = {part.name: {name for name in linked for pattern in part.linked if fnmatchcase(name, pattern)} for part in parts}
    if missing := linked.difference(*names.values()):
        sys.exit(f"parts: the program links {', '.join(sorted(missing))}: add a part for that to packaging/parts.toml")
    if unused := [part for part, own in names.items() if not own]:
        sys.exit(f"parts: the program does not link {', '.join(unused)}: remove that from packaging/parts.toml")


def notices_text(version: str, parts: list[Part]) -> str:
    """Each text stands once, after the names of the parts that it is for."""
    users: dict[str, list[str]] = {(PROJECT / "LICENSE").read_text(): ["evenkeel"]}
    for part in parts:
        for file in part.notices:
            users.setdefault(file.read_text(), []).append(part.name)
    table = "".join(f"  {part.name:28}{part.source.version:24}{part.license}\n" for part in parts)
    rule = "=" * 80
    texts = "".join(f"\n{rule}\n{', '.join(names)}\n{rule}\n\n{text.rstrip()}\n" for text, names in users.items())
    return f"Evenkeel {version} is licensed under the Apache License 2.0. It contains these parts:\n\n{table}{texts}"


def spdx_package(part: Part) -> dict[str, object]:
    reference = {"referenceCategory": "PACKAGE-MANAGER", "referenceType": "purl", "referenceLocator": part.source.package_url}
    return {
        "name": part.name,
        "SPDXID": f"SPDXRef-{part.name}",
        "versionInfo": part.source.version,
        "supplier": f"Organization: {part.supplier}",
        "downloadLocation": part.source.download,
        "filesAnalyzed": False,
        "licenseConcluded": part.license,
        "licenseDeclared": part.license,
        "copyrightText": "See NOTICES.txt.",
        "externalRefs": [reference],
    }


def relationship(subject: str, kind: str, other: str) -> dict[str, str]:
    return {"spdxElementId": f"SPDXRef-{subject}", "relationshipType": kind, "relatedSpdxElement": f"SPDXRef-{other}"}


def sbom(program: Path, version: str, parts: list[Part]) -> dict[str, object]:
    checksum = hashlib.sha256(program.read_bytes()).hexdigest()
    checksums: dict[str, object] = {"checksums": [{"algorithm": "SHA256", "checksumValue": checksum}]}
    own = Part("evenkeel", AUTHORS, "Apache-2.0", Source(version, f"pkg:generic/evenkeel@{quote(version)}", "NOASSERTION"))
    # The time of the commit keeps the file reproducible.
    seconds = int(os.environ.get("SOURCE_DATE_EPOCH") or output(PROJECT / "scripts/source-commit.sh", "time"))
    return {
        "spdxVersion": "SPDX-2.3",
        "dataLicense": "CC0-1.0",
        "SPDXID": "SPDXRef-DOCUMENT",
        "name": f"evenkeel-{version}",
        "documentNamespace": f"https://spdx.org/spdxdocs/evenkeel-{checksum}",
        "creationInfo": {
            "created": time.strftime("%Y-%m-%dT%H:%M:%SZ", time.gmtime(seconds)),
            "creators": [f"Organization: {AUTHORS}", "Tool: evenkeel-packaging"],
        },
        "packages": [spdx_package(own) | checksums, *map(spdx_package, parts)],
        "relationships": [
            relationship("DOCUMENT", "DESCRIBES", own.name),
            *(relationship(own.name, "CONTAINS", part.name) for part in parts),
        ],
    }


def main() -> None:
    if len(sys.argv) != 4:
        sys.exit("usage: parts.py PROGRAM LINK-MAP FOLDER")
    program, link_map, folder = (Path(argument).resolve() for argument in sys.argv[1:])
    parts = [read_part(name, row) for name, row in tomllib.loads((HERE / "parts.toml").read_text()).items()]
    check_list(parts, linked_names(link_map))
    version = output(program, "--version")
    (folder / "NOTICES.txt").write_text(notices_text(version, parts), encoding="utf-8")
    (folder / "evenkeel.spdx.json").write_text(json.dumps(sbom(program, version, parts), indent=2) + "\n")


if __name__ == "__main__":
    main()
