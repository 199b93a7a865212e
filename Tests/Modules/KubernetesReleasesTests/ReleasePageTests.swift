import ClusterModel
import Foundation
import KubernetesReleases
import TestSupport
import Testing

/// Checks that `docs/releases.md` matches the program's release tables. `EVENKEEL_RECORD=1` regenerates the page.
struct ReleasePageTests {
    @Test func `the releases page matches the release tables`() throws {
        let page = Project.file("docs/releases.md")
        let text = Self.page(KubernetesBreakingChangeTable.kubernetes.facts, AddOnTable.standard.addOns)
        try GoldenFile.expect(text, isAt: page)
    }

    private static func page(_ facts: [KubernetesBreakingChange], _ addOns: [AddOn]) -> String {
        let minors = Dictionary(grouping: facts, by: \.minor).sorted { $0.key > $1.key }
        return """
            # Breaking changes by Kubernetes release

            This page is generated from the tables in `Sources/Core/KubernetesReleases`.

            `evenkeel plan upgrade` checks your cluster for these changes, in each release that it crosses. Anything that would not start is an
            obstacle, and the rest is a warning. `evenkeel doctor` does the same for the next two releases.

            Evenkeel knows releases up to 1.\(KubernetesBreakingChangeTable.kubernetes.lastKnownMinor). For later ones it has only previews and announced
            removals, so a plan to such a release gets the warning `not-checked`.

            \(minors.map(section).joined(separator: "\n\n"))

            ## Add-ons

            Evenkeel recognizes an add-on by its image, even in a mirror that has shortened or joined the path. `doctor` and
            `plan upgrade --verbose` list the add-ons that they recognized. Other images are not checked.

            - A release that is older than those in the table counts as too old, if the next one in the table is.
            - Any other release that the table lacks gets the warning `not-checked`. So does an image whose tag names no release.
            - RKE2 upgrades its own copies of add-ons. They get a warning only if they are more than three minor versions behind the cluster.

            These are the newest Kubernetes releases that upstream supports for the latest releases of each add-on.

            | add-on | newest Kubernetes | source |
            |---|---|---|
            \(addOns.map(row).joined(separator: "\n"))

            """
    }

    private static func section(_ minor: Int, _ facts: [KubernetesBreakingChange]) -> String {
        func code(_ facts: [KubernetesBreakingChange]) -> String {
            facts.isEmpty ? "" : "`\(facts.map(\.name).joined(separator: ", "))`"
        }
        let gates = facts.filter { $0.kind == .gate && $0.when == nil }
        let arguments = Dictionary(grouping: facts.filter { $0.name.hasPrefix("--") && $0.effect == nil }) {
            $0.component ?? "all programs"
        }
        let apis = facts.filter { $0.kind == .api }
        let volumes = facts.filter { $0.kind == .volume }
        var lines = [
            ("Feature gates that are gone", code(gates.filter { $0.set == nil })),
            ("Feature gates that cannot be `false`", code(gates.filter { $0.set == "false" })),
            ("Feature gates that cannot be `true`", code(gates.filter { $0.set == "true" })),
        ]
        lines += arguments.sorted { $0.key < $1.key }.map { ("Arguments of \($0.key)", code($0.value)) }
        lines += [("APIs", code(apis)), ("Volume types", code(volumes))]
        let listed = Set(gates + arguments.values.joined() + apis + volumes)
        let rest = facts.filter { !listed.contains($0) }.map { fact in
            "- \(fact.name): \(fact.effect ?? "the program refuses it")."
        }
        .reduce(into: [String]()) { lines, line in if !lines.contains(line) { lines.append(line) } }
        let lists = lines.filter { !$0.1.isEmpty }.map { "- \($0.0): \($0.1)." }
        return "## 1.\(minor)\n\n" + (lists + rest).joined(separator: "\n")
    }

    private static func row(_ addOn: AddOn) -> String {
        let releases = addOn.releases.compactMap { release, minors in
            Version(release).map {
                ($0, release, minors.split(separator: "-").last ?? "")
            }
        }
        .sorted { left, right in
            (left.0.major, left.0.minor, left.0.patch ?? -1) < (right.0.major, right.0.minor, right.0.patch ?? -1)
        }.map { "\($0.1): \($0.2)" }
        let remarks = [
            releases.isEmpty ? "no limit stated" : addOn.noLimitFrom.map { "no limit from \($0)" },
            addOn.retired.map { _ in "retired" },
        ]
        let limits = releases.suffix(6) + remarks.compactMap(\.self)
        return "| \(addOn.name) | \(limits.joined(separator: ", ")) | [source](\(addOn.source)) |"
    }
}
