import ClusterModel
import KubernetesReleases

/// One element of `waves` in a plan file.
struct PlanFileWave: Hashable, Codable {
    struct PodMoveEntry: Hashable, Codable {
        var pod: String
        var from: String
        var to: String
    }

    struct DisruptionBudgetEntry: Hashable, Codable {
        var budget: String
        var evictions: Int
        var allowed: Int
        var isDefault: Bool
    }

    var number: Int
    var rounds: Int
    var nodes: [String]
    var moves: [PodMoveEntry]
    var budgets: [DisruptionBudgetEntry]
    var version: String?
    var isCanary: Bool?
    var reason: String

    init(_ wave: Wave, moves: [PlannedPodMove]) {
        number = wave.number
        rounds = wave.rounds
        nodes = wave.nodes
        self.moves = moves.map { PodMoveEntry(pod: "\($0.pod)", from: $0.from, to: $0.to) }
        budgets = wave.budgets.map {
            DisruptionBudgetEntry(
                budget: $0.budget,
                evictions: $0.evictions,
                allowed: $0.allowed,
                isDefault: $0.isDefault
            )
        }
        version = wave.version.map { "\($0)" }
        isCanary = wave.isCanary ? true : nil
        reason = wave.reason
    }

    /// Decodes a wave. Keys that the plan verifier does not need may be missing.
    init(from decoder: any Decoder) throws {
        let container = try decoder.container(keyedBy: CodingKeys.self)
        number = try container.decode(Int.self, forKey: .number)
        rounds = try container.decodeIfPresent(Int.self, forKey: .rounds) ?? 1
        nodes = try container.decode([String].self, forKey: .nodes)
        moves = try container.decodeIfPresent([PodMoveEntry].self, forKey: .moves) ?? []
        budgets = try container.decodeIfPresent([DisruptionBudgetEntry].self, forKey: .budgets) ?? []
        version = try container.decodeIfPresent(String.self, forKey: .version)
        isCanary = try container.decodeIfPresent(Bool.self, forKey: .isCanary)
        reason = try container.decodeIfPresent(String.self, forKey: .reason) ?? ""
    }

    func wave(at path: String) throws(PlanFileError) -> Wave {
        for (key, value) in [("number", number), ("rounds", rounds)] where !(1...1_000_000).contains(value) {
            throw .value(at: "\(path).\(key)", found: "\(value)", expected: "a number from 1 to 1000000")
        }
        var moves: [PlannedPodMove] = []
        for (index, move) in self.moves.enumerated() {
            let pod = try podID(move.pod, at: "\(path).moves[\(index)].pod")
            moves.append(PlannedPodMove(pod: pod, from: move.from, to: move.to))
        }
        return Wave(
            number: number,
            rounds: rounds,
            nodes: nodes,
            moves: moves,
            budgets: budgets.map {
                DisruptionBudgetUsage(
                    budget: $0.budget,
                    evictions: $0.evictions,
                    allowed: $0.allowed,
                    isDefault: $0.isDefault
                )
            },
            version: try readVersion(at: path),
            isCanary: isCanary ?? false,
            reason: reason
        )
    }

    private func readVersion(at path: String) throws(PlanFileError) -> Version? {
        guard let version else { return nil }
        guard let value = Version(version) else {
            throw .value(at: "\(path).version", found: version, expected: "a version like v1.36.2")
        }
        return value
    }
}

/// One element of `findings` in a plan file.
struct PlanFileFinding: Hashable, Codable {
    var rule: String
    var severity: String
    var node: String?
    var pod: String?
    /// The number of affected pods. Set only if there are several.
    var pods: Int?
    var budget: String?
    /// The name that the user must give in a waiver to accept this finding.
    var subject: String?
    /// The affected workload, as `KIND NAMESPACE/NAME`.
    var workload: String?
    /// How long the workload is down.
    var outage: String?
    /// The change in a Kubernetes release that the finding is about, from Evenkeel's built-in table.
    var fact: KubernetesBreakingChangeID?
    /// The control-plane nodes that must be upgraded before the finding's node.
    var waitsFor: [String]?
    var addOnUpgrades: [AddOnUpgrade]?
    var application: String?
    /// The next two keys are written only if they are true.
    var startFirstHelps: Bool?
    var waiverLosesMajority: Bool?
    var message: String
    var fix: String

    init(_ finding: Finding) {
        rule = finding.rule.rawValue
        severity = finding.severity.rawValue
        node = finding.node
        pod = finding.pod.map { "\($0)" }
        pods = finding.pods > 1 ? finding.pods : nil
        budget = finding.budget.map { "\($0)" }
        subject = finding.subject
        workload = finding.workload.map { "\($0)" }
        outage = finding.outage.map { "\($0)" }
        fact = finding.fact
        waitsFor = finding.blockingControlPlaneNodes.isEmpty ? nil : finding.blockingControlPlaneNodes
        addOnUpgrades = finding.addOnUpgrades.isEmpty ? nil : finding.addOnUpgrades
        application = finding.application
        startFirstHelps = finding.startFirstHelps ? true : nil
        waiverLosesMajority = finding.waiverLosesMajority ? true : nil
        message = finding.message
        fix = finding.fix
    }

    func finding(at path: String) throws(PlanFileError) -> Finding {
        guard let rule = Finding.Rule(rawValue: rule) else {
            throw .value(at: "\(path).rule", found: rule, expected: "a rule known to this version of Evenkeel")
        }
        guard let severity = Finding.Severity(rawValue: severity) else {
            throw .value(at: "\(path).severity", found: severity, expected: "obstacle, warning or note")
        }
        let pods = pods ?? 1
        guard (1...1_000_000).contains(pods) else {
            throw .value(at: "\(path).pods", found: "\(pods)", expected: "a number from 1 to 1000000")
        }
        let names = [node, pod].compactMap(\.self)
        // Before `local-data`, a warning of `empty-directory` with a node was about a `hostPath`.
        let isAboutHostPath = rule == .emptyDirectory && severity == .warning && node != nil && subject == nil
        var finding = Finding(
            rule: isAboutHostPath ? .localData : rule,
            severity: severity,
            node: node,
            pods: pods,
            subject: subject,
            workload: workload.flatMap { WorkloadID($0) },
            outage: outage.map { LocalizableMessage($0) },
            fact: fact,
            message: LocalizableMessage(stored: message, naming: names),
            fix: LocalizableMessage(stored: fix, naming: names)
        )
        finding.blockingControlPlaneNodes = waitsFor ?? []
        finding.addOnUpgrades = addOnUpgrades ?? []
        finding.application = application
        finding.startFirstHelps = startFirstHelps ?? false
        finding.waiverLosesMajority = waiverLosesMajority ?? false
        if let pod { finding.pod = try podID(pod, at: "\(path).pod") }
        if let budget { finding.budget = try podID(budget, at: "\(path).budget") }
        return finding
    }
}

private func podID(_ text: String, at path: String) throws(PlanFileError) -> PodID {
    guard let id = PodID(text) else { throw .value(at: path, found: text, expected: "NAMESPACE/NAME") }
    return id
}
