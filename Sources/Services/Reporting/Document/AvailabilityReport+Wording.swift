import Availability
import ClusterModel

/// The words for results and causes, which the pages, the terminal and the CSV tables share.
extension ReportText {
    /// The result of an objective. Nil means that too little was observed.
    static func verdictWord(_ met: Bool?) -> String { met.map { $0 ? "met" : "missed" } ?? "no data" }

    static func verdictStyle(_ met: Bool?) -> TextStyle { met.map { $0 ? .good : .bad } ?? .warning }

    static func verdict(_ met: Bool?) -> ReportText {
        let symbol = met.map { $0 ? "✓" : "✗" } ?? "?"
        return .result(.list([.verbatim(symbol), .words(verdictWord(met))], separator: " "), verdictStyle(met))
    }
}

extension AvailabilityReport.SLOResult {
    /// The JSON key of `outcome`.
    var outcomeKey: String { afterExclusions == nil ? "measured" : "afterExclusions" }

    /// What the objective has counted. Nil if nothing was observed.
    var sourceText: ReportText? {
        if byProbes.isEmpty { return byPods.isEmpty ? nil : "by Ready pods" }
        return byPods.isEmpty
            ? "by probes" : "by Ready pods, and by probes for \(ReportText.names(byProbes, limit: 2))"
    }

    /// How the objective counts its workloads. Nil if it has only one.
    var countingText: ReportText? {
        let count = outcome.workloads.count
        guard count > 1 else { return nil }
        return appliesTo == .average ? "average of \(count) workloads" : "lowest of \(count) workloads"
    }
}

extension AvailabilityReport.Incident {
    var kind: (word: String, style: TextStyle) {
        excluded ? ("excluded", .plain) : planned ? ("planned", .plain) : ("unplanned", .warning)
    }

    /// The causes that people wrote down, and for the other outages the reasons that the cluster showed.
    var causeText: ReportText {
        let written = noted(\.cause).map(ReportText.verbatim)
        if written.isEmpty { return reasons.reportText }
        let rest = outages.filter { $0.note?.cause == nil }
        let observed = ReportText.list(
            [.names(rest.map(\.affected).withoutRepeats, limit: 3), rest.flatMap(\.reasons).reportText],
            separator: ": "
        )
        return .list((rest.isEmpty ? [] : [observed]) + written, separator: "; ")
    }

    /// Returns this part of each note. A text that is not about the whole incident begins with its workloads.
    func noted(_ part: (AvailabilityReport.Note) -> String?) -> [String] {
        notes.compactMap(part).withoutRepeats.map { text in
            let own = outages.filter { $0.note.flatMap(part) == text }
            return own.count == outages.count
                ? text : "\(own.map(\.affected).withoutRepeats.joined(separator: ", ")): \(text)"
        }
    }
}

extension AvailabilityReport {
    /// The reason, and the playbook of the run that caused the outage.
    func cause(ofAPIOutage outage: Outage) -> ReportText {
        let work = maintained.first { $0.run == outage.cause?.run ?? outage.duringTask?.run }
        return (outage.reasons ?? []).reportText.with(work?.playbook.map(ReportText.name))
    }
}

extension [OutageReason] {
    /// Names each kind of reason once, with all its subjects.
    var reportText: ReportText {
        let codes = map(\.code).withoutRepeats
        let texts = (codes.isEmpty ? [.unknown] : codes).map { code -> ReportText in
            let subjects = filter { $0.code == code }.compactMap(\.subject).flatMap { $0.split(separator: ",") }
            let names = subjects.map { String($0.drop { $0 == " " }) }.withoutRepeats
            if names.isEmpty { return .words(code.label) }
            return .list([.words(code.label), .names(names, limit: 3)], separator: ": ")
        }
        return .list(texts, separator: "; ")
    }
}

extension OutageReason.Code {
    var label: String {
        switch self {
        case .eviction: "Node maintenance"
        case .task: "Maintenance step"
        case .failedMaintenance: "Failed maintenance"
        case .nodeNotReady: "Node down"
        case .rollout: "Rollout of a new version"
        case .crashLoop: "Repeated crashes"
        case .failedPull: "Image could not be pulled"
        case .outOfMemory: "Out of memory"
        case .unschedulable: "Insufficient capacity"
        case .cannotStart: "Container could not start"
        case .readinessFailed: "Health check failed"
        case .otherDrain: "Node drained by another tool"
        case .podDeleted: "Last pod was deleted"
        case .firstStart: "Initial startup"
        case .unknown: "Unknown cause"
        }
    }
}
