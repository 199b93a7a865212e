import ClusterModel
import Config
import NodeAPI
import NodeAccess
import PlanModel

/// The results of the preflight checks that ran on the nodes over SSH, as findings for a plan.
struct MachinePreflightFindings: Sendable {
    private(set) var findings: [Finding] = []
    private(set) var requiredFiles: [RequiredPlaybookArtifact] = []
    let observations: [String: MachineObservation]
    let passedChecks: [String: [String]]

    /// Converts the preflight results (by node name) into findings. Also collects the files and images that the nodes
    /// need.
    init(_ results: [String: PlaybookPreflightResult], of playbook: Playbook, in cluster: Cluster) {
        observations = results.mapValues(\.observation)
        passedChecks = results.compactMapValues(\.passedInputs)
        var required: [RequiredPlaybookArtifact: RequiredPlaybookArtifact] = [:]
        var gaps: [PlaybookPreflightResult.Finding: [String]] = [:]
        for (node, result) in results.sorted(by: { $0.key < $1.key }) {
            for found in result.findings {
                if found.code.hasPrefix("not-compared/") {
                    gaps[found, default: []].append(node)
                } else {
                    findings.append(Finding(found, on: node))
                }
            }
            findings += Self.missing(result.items, on: node, playbook)
            let architecture = cluster.node(node)?.architecture
            for item in result.items {
                let version = item.version.isEmpty ? nil : item.version
                let key = RequiredPlaybookArtifact(
                    kind: item.kind.rawValue,
                    name: item.name,
                    version: version,
                    architecture: architecture
                )
                required[key, default: key].add(node: node, isPresent: item.isPresent)
            }
        }
        findings += gaps.sorted { $0.key.code < $1.key.code }.map { gap, nodes in
            let names = nodes.count > 3 ? "\(nodes[0]) and \(nodes.count - 1) more" : nodes.joined(separator: ", ")
            let message = LocalizableMessage("\(gap.text): \(names)")
            return Finding(rule: .notChecked, severity: .note, message: message, fix: LocalizableMessage(gap.fix))
        }
        requiredFiles = required.values.sorted()
    }

    /// Returns up to two blocking findings for the node. One lists the required files that are missing, and the other
    /// lists the missing images.
    private static func missing(
        _ items: [PlaybookPreflightResult.RequiredArtifact],
        on node: String,
        _ playbook: Playbook
    ) -> [Finding] {
        let sendsFolder = playbook.inputs.contains { $0.name == "PACKAGES" }
        return [PlaybookPreflightResult.RequiredArtifact.Kind.file, .image].compactMap { kind in
            let names = Set(items.filter { $0.kind == kind && !$0.isPresent }.map(\.name)).sorted().joined(
                separator: ", "
            )
            if names.isEmpty { return nil }
            let fix: LocalizableMessage =
                switch kind {
                case .file where sendsFolder:
                    """
                    put the missing packages in a directory on this host, and plan again with --input \
                    PACKAGES=DIRECTORY
                    """
                case .file: "copy the missing files to the node, then plan again"
                case .image: "push the missing images to the node's registry, or import them on the node"
                }
            return Finding(
                rule: .machineCheck,
                severity: .obstacle,
                node: node,
                subject: "missing-\(kind.rawValue)s",
                message: kind == .file ? "missing files: \(names)" : "missing images: \(names)",
                fix: fix
            )
        }
    }
}

extension Finding {
    /// Converts a problem that a preflight script has reported into a finding of the plan. The script's text is not
    /// translated.
    init(_ found: PlaybookPreflightResult.Finding, on node: String) {
        self.init(
            rule: found.kind == .unknown ? .machineUnknown : .machineCheck,
            severity: found.kind == .warning ? .warning : .obstacle,
            node: node,
            subject: found.code,
            message: LocalizableMessage(found.text),
            fix: LocalizableMessage(found.fix)
        )
    }
}
