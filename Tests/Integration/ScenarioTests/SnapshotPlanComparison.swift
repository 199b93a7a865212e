import BackendAPI
import ClusterModel
import Foundation
import PlanModel
import Testing

@testable import Kubernetes

/// Expects that a snapshot gives the same plan as its cluster, also after it is anonymized.
func expectSamePlan(
    from snapshot: any ExportableClusterSnapshot,
    as plan: Plan,
    sourceLocation: SourceLocation = #_sourceLocation
) throws {
    let expected = try ComparablePlanText(plan).lines
    let again = TestCluster.plan(plan.request, plan.policy, on: try read(snapshot), at: plan.createdAt)
    #expect(try ComparablePlanText(again).lines == expected, sourceLocation: sourceLocation)
    // Waivers and pools refer to names that the anonymous snapshot replaces.
    guard plan.policy.waivers.isEmpty, plan.policy.pools.isEmpty else { return }
    let (anonymous, names) = try snapshot.anonymized()
    let aliases = Dictionary(uniqueKeysWithValues: names.map { ($0.name, $0.alias) })
    let other = TestCluster.plan(
        plan.request.renamed(aliases),
        plan.policy,
        on: try read(anonymous),
        at: plan.createdAt
    )
    let back = Dictionary(uniqueKeysWithValues: names.map { ($0.alias, $0.name) })
    #expect(try ComparablePlanText(other, back).lines == expected, sourceLocation: sourceLocation)
}

private func read(_ snapshot: any ExportableClusterSnapshot) throws -> Cluster {
    var collector = KubernetesObjectCollector()
    try snapshot.file().withUnsafeBytes { try SnapshotReader.read($0, "taken", into: &collector) }
    return (consume collector).cluster()
}

extension PlanRequest {
    fileprivate func renamed(_ aliases: [String: String]) -> PlanRequest {
        func alias(_ name: String) -> String { aliases[name] ?? name }
        var campaign = self
        campaign.nodeNames = nodeNames?.map(alias)
        if case .replace(let node, let other) = purpose {
            campaign.purpose = .replace(node: alias(node), with: other.map(alias))
        }
        return campaign
    }
}

/// A plan file as lines, so that a failed comparison shows the difference.
private struct ComparablePlanText {
    var lines: [String]

    /// - Parameter replacements: the new names, indexed by the names to replace.
    init(_ plan: Plan, _ replacements: [String: String] = [:]) throws {
        let encoder = JSONEncoder()
        encoder.outputFormatting = [.withoutEscapingSlashes]
        let text = String(decoding: try encoder.encode(PlanFile(plan)), as: UTF8.self)
        let renamed = text.replacing(#/[a-z]+[0-9]+/#) { replacements[String($0.output)] ?? String($0.output) }
        let json = try JSONSerialization.jsonObject(with: Data(renamed.utf8))
        let options: JSONSerialization.WritingOptions = [.prettyPrinted, .sortedKeys, .withoutEscapingSlashes]
        lines = String(decoding: try JSONSerialization.data(withJSONObject: json, options: options), as: UTF8.self)
            .split(separator: "\n").map(String.init)
    }
}
