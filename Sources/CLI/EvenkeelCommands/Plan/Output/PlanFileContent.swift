import Availability
import ClusterModel
import Config
import Foundation
import Planning
import Reporting
import Support

/// The content of a plan file: the plan, and the notes that are only shown to users.
struct PlanFileContent: Encodable {
    var plan: Plan
    var notes: PlanNotes

    init(plan: Plan, notes: PlanNotes) { (self.plan, self.notes) = (plan, notes) }

    func encode(to encoder: any Encoder) throws {
        try PlanFile(plan).encode(to: encoder)
        try notes.encode(to: encoder)
    }

    /// Writes the document to `file` atomically, replacing its content.
    func write(to file: String) throws {
        var text = try text
        text += "\n"
        do { try UserSpecifiedOutputFile(file).write(Data(text.utf8)) } catch {
            DebugLog.dropped(error)
            throw UserError(
                "--save \(file): cannot be written: name a file in a folder that is there and is yours"
            )
        }
    }
}

extension PlanFileContent {
    /// Encodes the plan file with an empty list of pod moves in each wave.
    private struct DocumentWithoutPodMoves: Encodable {
        var document: PlanFileContent

        func encode(to encoder: any Encoder) throws {
            try PlanFile(document.plan, includingMoves: false).encode(to: encoder)
            try document.notes.encode(to: encoder)
        }
    }

    /// The document as JSON, exactly as ``Console/json(_:)`` would write it.
    ///
    /// The pod moves are inserted as plain text, because `JSONEncoder` is too slow for a hundred thousand of them.
    var text: String {
        get throws {
            let bytes = try Console.json(DocumentWithoutPodMoves(document: self)).utf8
            let lines = bytes.split(separator: UInt8(ascii: "\n"), omittingEmptySubsequences: false)
            // Find the lines with the `moves` key. Matching whole lines is safe, because a JSON string cannot contain a
            // raw line break.
            let movesLineIndices = lines.indices.filter { lines[$0].elementsEqual("      \"moves\" : [".utf8) }
            // Check that no pod or node name needs JSON escaping, because the pod moves are written as plain text.
            // Valid Kubernetes names never need escaping.
            let arePlain = plan.waves.lazy.flatMap(\.moves).allSatisfy { move in
                move.pod.namespace.needsNoJSONEscaping && move.pod.name.needsNoJSONEscaping
                    && move.from.needsNoJSONEscaping && move.to.needsNoJSONEscaping
            }
            guard arePlain, movesLineIndices.count == plan.waves.count else { return try Console.json(self) }
            var text = ""
            text.reserveCapacity(plan.waves.reduce(0) { $0 + $1.moves.count } * Self.lengthOfMove)
            var next = 0
            for (index, wave) in zip(movesLineIndices, plan.waves) {
                text.append(contentsOf: Substring(bytes[lines[next].startIndex..<lines[index + 1].startIndex]))
                if wave.moves.isEmpty { text += "\n" } else { Self.add(wave.moves, to: &text) }
                // `JSONEncoder` writes an empty array with an empty line between its brackets. Skip that line.
                next = index + 2
            }
            text.append(contentsOf: Substring(bytes[lines[next].startIndex...]))
            return text
        }
    }

    /// The approximate size of one pod move in JSON, in bytes.
    private static let lengthOfMove = 160

    /// Appends the JSON text of the pod moves to `text`. The text is appended in small pieces, because string
    /// interpolation would allocate a dozen strings for each move.
    private static func add(_ moves: [PlannedPodMove], to text: inout String) {
        for (index, move) in moves.enumerated() {
            text += "        {\n          \"from\" : \""
            text += move.from
            text += "\",\n          \"pod\" : \""
            text += move.pod.namespace
            text += "/"
            text += move.pod.name
            text += "\",\n          \"to\" : \""
            text += move.to
            text += index == moves.count - 1 ? "\"\n        }\n" : "\"\n        },\n"
        }
    }
}

extension String {
    fileprivate var needsNoJSONEscaping: Bool {
        func isPlain(_ byte: UInt8) -> Bool {
            byte >= 0x20 && byte < 0x7F && byte != UInt8(ascii: "\"") && byte != UInt8(ascii: "\\")
        }
        // For speed, check all bytes without stopping at the first bad one. The compiler can vectorize such a loop.
        let isPlainAtOnce = utf8.withContiguousStorageIfAvailable { $0.reduce(true) { $0 && isPlain($1) } }
        return isPlainAtOnce ?? utf8.allSatisfy(isPlain)
    }
}

/// Information for users in a plan file. Programs that read the plan ignore it. Keys without a value are omitted.
struct PlanNotes: Codable {
    /// The share of each SLO's error budget that the run is expected to use. Nil without SLOs.
    var objectives: [ErrorBudgetForecast]?
    /// The maintenance windows that the plan's waves would use if the run started right after planning. Nil if
    /// maintenance is allowed at any time.
    var windows: [PlannedMaintenanceWindow]?
    /// The metadata that the replacement node gets from the old node, such as `label pool=gpu`.
    var inherited: [String]?
    /// The expected result of rebalancing, which spreads pods over the nodes again after the last wave. Nil if the plan
    /// has no rebalancing.
    var rebalance: RebalanceSummary?
    /// The words that Swarm or ECS use instead of "pod" and "PDB", for messages. Nil for Kubernetes.
    var terms: PlatformSpecificTerminology?
    /// The command-line options that `evenkeel run` needs to reach the cluster for which the plan was made. They are
    /// stored as the user typed them.
    var runOptions: [String]?
    /// Whether the nodes' machines were checked over SSH during planning. Nil in plans that older Evenkeel releases
    /// have written.
    var machinesChecked: Bool?
    /// The raw values of each ``UncheckedTopic`` that applies. Nil if there is none.
    var notChecked: [String]?
    /// The name of the cluster. Nil for a snapshot, unless the settings have a name.
    var cluster: String?
    /// The value of `--cluster-name` that finds the cluster's records. It differs from `cluster` if two clusters have
    /// the same name.
    var clusterFolder: String?
    /// The files and images that the playbook needs, as reported by the nodes.
    var requiredFiles: [RequiredPlaybookArtifact]?
    /// The name of a built-in playbook to suggest to the user, if the plan has no playbook.
    var suggestedPlaybook: String?
    /// The nodes on which the playbook's `needed` script has found nothing to do.
    var upToDate: [String]?
    /// The version of the Evenkeel that made the plan, with its commit. Nil in plans of older releases.
    var plannedBy: String?
    /// How many maintenances with this playbook the time estimate is based on. Nil without a playbook.
    var measuredNodes: Int?
    /// What the time estimate rests on, and what it assumes. Nil if it rests only on default timings, or only on
    /// earlier runs.
    var estimateBasis: String?
    /// The times behind the estimate, for `--verbose`. The plan file does not store them.
    var estimateDetails: String?
    /// A hash of the waves as the planner validated them, to detect later edits.
    private var provenFingerprint: String?

    /// Creates empty notes.
    init() {}

    private enum CodingKeys: String, CodingKey {
        case objectives, windows, inherited, rebalance, terms, runOptions, machinesChecked, requiredFiles,
            suggestedPlaybook, plannedBy, upToDate
        case cluster, clusterFolder, measuredNodes, estimateBasis, notChecked
        case provenFingerprint = "proven"
    }
}

/// A maintenance window that a run needs.
struct PlannedMaintenanceWindow: Codable {
    /// The time at which the maintenance window opens, as RFC 3339 in UTC.
    var opens: String
    var closes: String
    /// The numbers of the waves in this window.
    var waves: [Int]
}

extension PlanNotes {
    /// Creates the notes for a plan. `measured` are the durations of earlier runs, and `runOptions` are the options for
    /// `evenkeel run`.
    init(
        on plan: Plan,
        _ settings: Settings,
        in cluster: Cluster,
        _ estimates: WaveDurationEstimates,
        measured: WaveDurationEstimates,
        runOptions: [String]
    ) throws {
        let objectives = ErrorBudgetForecast.of(plan, settings, on: cluster, measured)
        self.objectives = objectives.isEmpty ? nil : objectives
        windows = try PlannedMaintenanceWindow.assignWaves(plan, settings, on: cluster, estimates)
        if case .replace(let name, let replacementNode?) = plan.request.purpose, !plan.waves.isEmpty {
            inherited = cluster.node(name).flatMap { node in
                cluster.node(replacementNode).map { cluster.metadataToCopy(of: node).missing(on: $0).lines }
            }
        }
        if plan.policy.rebalance, !plan.waves.isEmpty { rebalance = RebalanceSummary(after: plan, in: cluster) }
        terms = cluster.wording == PlatformSpecificTerminology() ? nil : cluster.wording
        self.runOptions = runOptions.isEmpty ? nil : runOptions
        plannedBy = ProgramVersion.version
        provenFingerprint = plan.fingerprint
    }

    /// True if the waves were edited after planning. False if the plan file has no hash to compare with.
    func wereWavesEdited(in plan: Plan) -> Bool { provenFingerprint.map { $0 != plan.fingerprint } ?? false }
}

extension Plan {
    /// An FNV-1a hash of the waves with their nodes and moves. It detects accidental edits, not deliberate tampering.
    fileprivate var fingerprint: String {
        var hash: UInt64 = 0xCBF2_9CE4_8422_2325
        func add(_ text: String) {
            for byte in text.utf8 { hash = (hash ^ UInt64(byte)) &* 0x100_0000_01B3 }
            hash = (hash ^ 0xFF) &* 0x100_0000_01B3
        }
        for wave in waves {
            add("\(wave.number) \(wave.rounds)")
            wave.nodes.forEach(add)
            for move in wave.moves { [move.pod.namespace, move.pod.name, move.from, move.to].forEach(add) }
        }
        return String(hash, radix: 16)
    }
}

extension ErrorBudgetForecast {
    /// Returns a forecast for each service level objective (SLO) that selects a workload of the cluster.
    static func of(
        _ plan: Plan,
        _ settings: Settings,
        on cluster: Cluster,
        _ estimates: WaveDurationEstimates
    ) -> [ErrorBudgetForecast] {
        if settings.objectives.isEmpty { return [] }
        let forecast = PlanForecast(plan, on: cluster, estimates)
        let labels = cluster.labelsOfWorkloads
        return settings.objectives.compactMap {
            ErrorBudgetForecast(WorkloadSLO($0, labels: labels), forecast, in: cluster)
        }
    }
}
