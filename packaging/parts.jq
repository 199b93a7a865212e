# Builds an SBOM (https://spdx.github.io/spdx-spec/v2.3/) from Package.resolved and one `NAME VERSION` line per library.
def id: "SPDXRef-" + gsub("[^A-Za-z0-9.-]"; "-");
def part($name; $version; $location):
  {name: $name, SPDXID: ($name | id), versionInfo: $version, downloadLocation: $location, filesAnalyzed: false,
   licenseConcluded: "NOASSERTION", licenseDeclared: "NOASSERTION", copyrightText: "NOASSERTION"};
($resolved[0].pins | map(part(.identity; .state.version; "git+" + .location + "@" + .state.revision))) as $packages
| ($libraries | split("\n") | map(select(length > 0) | split(" ") | part(.[0]; .[1]; "NOASSERTION"))) as $libraries
| ($packages + $libraries) as $parts
| {spdxVersion: "SPDX-2.3", dataLicense: "CC0-1.0", SPDXID: "SPDXRef-DOCUMENT", name: "evenkeel-\($version)",
   documentNamespace: "https://spdx.org/spdxdocs/evenkeel-\($version)-\($sum[0:16])",
   creationInfo: {created: $date, creators: ["Tool: evenkeel-packaging"]},
   packages: ([part("evenkeel"; $version; "NOASSERTION")
     | .checksums = [{algorithm: "SHA256", checksumValue: $sum}] | .licenseDeclared = "Apache-2.0"] + $parts),
   relationships: ([{spdxElementId: "SPDXRef-DOCUMENT", relationshipType: "DESCRIBES", relatedSpdxElement: "SPDXRef-evenkeel"}]
     + ($parts | map({spdxElementId: "SPDXRef-evenkeel", relationshipType: "CONTAINS", relatedSpdxElement: .SPDXID})))}
