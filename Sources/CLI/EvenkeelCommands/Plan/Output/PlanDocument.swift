import Availability
import ClusterModel
import Config
import Foundation
import Planning
import Reporting
import Support

/// A plan file: the plan, and beside it what only its screen shows.
struct PlanDocument: Encodable {
    var plan: Plan
    var notes: PlanNotes

    init(plan: Plan, notes: PlanNotes) { (self.plan, self.notes) = (plan, notes) }

    func encode(to encoder: any Encoder) throws {
        try PlanFile(plan).encode(to: encoder)
        try notes.encode(to: encoder)
    }

    /// In the place of what the file held before, whole or not at all.
    func write(to file: String) throws {
        var text = try text
        text += "\n"
        do { try UserOutputFile(file).write(Data(text.utf8)) } catch {
            DebugLog.dropped(error)
            throw UserError(
                "--save \(file): cannot be written: name a file in a folder that is there and is yours"
            )
        }
    }
}

extension PlanDocument {
    /// The same without the moves of its waves.
    private struct DocumentWithoutMoves: Encodable {
        var document: PlanDocument

        func encode(to encoder: any Encoder) throws {
            try PlanFile(document.plan, hasMoves: false).encode(to: encoder)
            try document.notes.encode(to: encoder)
        }
    }

    /// As ``Console/json(_:)`` writes it.
    ///
    /// A big plan has a hundred thousand moves, and an encoder takes many times as long for them as they need: they are put
    /// in their places afterwards.
    var text: String {
        get throws {
            let lines = try Console.json(DocumentWithoutMoves(document: self)).utf8
                .split(separator: UInt8(ascii: "\n"), omittingEmptySubsequences: false)
            // Each key stands in a line of its own, as no value has a line break in it.
            let movesLineIndices = lines.indices.filter { lines[$0].elementsEqual("      \"moves\" : [".utf8) }
            // Names that nothing has to be escaped in, as Kubernetes' are.
            let arePlain = plan.waves.lazy.flatMap(\.moves).allSatisfy { move in
                move.pod.namespace.needsNoJSONEscaping && move.pod.name.needsNoJSONEscaping
                    && move.from.needsNoJSONEscaping && move.to.needsNoJSONEscaping
            }
            guard arePlain, movesLineIndices.count == plan.waves.count else { return try Console.json(self) }
            var text = ""
            text.reserveCapacity(plan.waves.reduce(0) { $0 + $1.moves.count } * Self.lengthOfMove)
            var next = 0
            for (index, wave) in zip(movesLineIndices, plan.waves) {
                for line in lines[next...index] { text += "\(Substring(line))\n" }
                if wave.moves.isEmpty { text += "\n" } else { Self.add(wave.moves, to: &text) }
                // An empty line stands between the brackets.
                next = index + 2
            }
            text += lines[next...].map { String(Substring($0)) }.joined(separator: "\n")
            return text
        }
    }

    /// About as many bytes.
    private static let lengthOfMove = 160

    /// Piece by piece: an interpolation would make a dozen strings for each move.
    private static func add(_ moves: [PlannedMove], to text: inout String) {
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
        // Without a way out of the loop it looks at many bytes at once.
        let isPlainAtOnce = utf8.withContiguousStorageIfAvailable { $0.reduce(true) { $0 && isPlain($1) } }
        return isPlainAtOnce ?? utf8.allSatisfy(isPlain)
    }
}

/// What a plan file holds for people; programs that read the plan ignore it. Keys without a value are left out.
struct PlanNotes: Codable {
    /// What the plan is expected to cost; nil without objectives.
    var objectives: [ErrorBudgetForecast]?
    /// In which maintenance windows the waves lie if the run begins at once; nil if maintenance is always allowed.
    var windows: [PlannedWindow]?
    /// What a replacement gets from the node whose place it takes: `label pool=gpu`.
    var inherited: [String]?
    /// What moves of pods to emptier nodes bring after the last wave; nil where none are to be.
    var rebalance: RebalanceSummary?
    /// What the cluster's people call things; nil for the words of Kubernetes.
    var terms: OrchestratorWording?
    /// The options by which the run reaches the same cluster, as they were typed.
    var runOptions: [String]?
    /// Whether the machines were checked over SSH; nil in plans of earlier releases.
    var machinesChecked: Bool?
    /// The files and images that the playbook needs, as the machines have told.
    var requiredFiles: [RequiredFile]?
    /// The built-in playbook that fits a plan without one.
    var suggestedPlaybook: String?
    /// The nodes on which the playbook's `needed` has found nothing to do.
    var upToDate: [String]?
    /// What the waves were when they were proven; see ``Planning/Plan/fingerprint``.
    private var provenFingerprint: String?

    /// Of a plan about which nothing is known.
    init() {}

    private enum CodingKeys: String, CodingKey {
        case objectives, windows, inherited, rebalance, terms, runOptions, machinesChecked, requiredFiles,
            suggestedPlaybook, upToDate
        case provenFingerprint = "proven"
    }
}

/// A maintenance window that a run needs.
struct PlannedWindow: Codable {
    /// RFC 3339 in UTC.
    var opens: String
    var closes: String
    /// Numbers of the waves.
    var waves: [Int]
}

extension PlanNotes {
    /// - Parameters:
    ///   - estimates: by which waves are placed in windows.
    ///   - measured: what earlier runs took.
    ///   - runOptions: as they were typed.
    init(
        on plan: Plan,
        _ settings: Settings,
        in cluster: Cluster,
        _ estimates: DurationEstimates,
        measured: DurationEstimates,
        runOptions: [String]
    ) throws {
        let objectives = ErrorBudgetForecast.of(plan, settings, on: cluster, measured)
        self.objectives = objectives.isEmpty ? nil : objectives
        windows = try PlannedWindow.all(plan, settings, on: cluster, estimates)
        if case .replace(let name, let replacementNode?) = plan.request.purpose, !plan.waves.isEmpty {
            inherited = cluster.node(name).flatMap { node in
                cluster.node(replacementNode).map { cluster.metadataToCopy(of: node).missing(on: $0).lines }
            }
        }
        if plan.policy.rebalance, !plan.waves.isEmpty { rebalance = RebalanceSummary(after: plan, in: cluster) }
        terms = cluster.wording == OrchestratorWording() ? nil : cluster.wording
        self.runOptions = runOptions.isEmpty ? nil : runOptions
        provenFingerprint = plan.fingerprint
    }

    /// Whether somebody has changed the waves since they were proven. Nobody knows it of a plan that does not say what they were.
    func isOutdated(by plan: Plan) -> Bool { provenFingerprint.map { $0 != plan.fingerprint } ?? false }
}

extension Plan {
    /// The same for the same nodes and moves in the same waves, and hardly ever for others (FNV-1a). It protects from a mistake,
    /// not from malice.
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
    /// Of every objective that stands for a workload of the cluster.
    static func of(
        _ plan: Plan,
        _ settings: Settings,
        on cluster: Cluster,
        _ estimates: DurationEstimates
    ) -> [ErrorBudgetForecast] {
        if settings.objectives.isEmpty { return [] }
        let forecast = PlanForecast(plan, on: cluster, estimates)
        let labels = cluster.labelsOfWorkloads
        return settings.objectives.compactMap {
            ErrorBudgetForecast(NamedObjective($0, labels: labels), forecast, in: cluster)
        }
    }
}
