import ClusterModel
import Execution

extension RunLengthEstimate {
    /// A possible delay below this many seconds is not worth a sentence.
    private static let shortestNamedDelay = 60.0

    /// Says what the estimate rests on, and what it only assumes. Nil if it rests on default timings alone.
    ///
    /// - Parameter measuredNodes: how many nodes of the plan have a time from an earlier run.
    func basis(measuredNodes: Int) -> String? {
        let sources: [String?] = [
            usesPodTimes ? "pod startup times" : nil,
            usesBootTimes ? "recent boot times" : nil,
            measuredNodes > 0 ? "earlier runs on \(measuredNodes.counted("node"))" : nil,
        ]
        let known = sources.compactMap(\.self)
        let hasDelay = possibleDelay >= Self.shortestNamedDelay
        if known.isEmpty, !hasDelay { return nil }
        var text =
            "The estimate is based on \((known.isEmpty ? ["default timings"] : known).joined(separator: ", ")) and the playbook's steps."
        if !assumptions.isEmpty { text += " Assumed: \(assumptions.joined(separator: "; "))." }
        if hasDelay { text += " Jobs or slow shutdowns can add \(Self.text(possibleDelay))." }
        return text
    }

    /// The parts of the estimate, for `--verbose`.
    var details: String {
        "The longest drain should take about \(Self.text(longestDrain)), and the longest node maintenance about "
            + "\(Self.text(longestMaintenance))."
    }

    private var assumptions: [String] {
        var parts: [String] = []
        if assumesAllNodesNeedWork { parts.append("no node is skipped") }
        if assumesUpdates { parts.append("the nodes have a typical number of package updates") }
        if let assumedReboot { parts.append("a reboot takes \(Self.text(assumedReboot))") }
        if !parts.isEmpty, !hasAskedMachines {
            parts[parts.count - 1] += " (pass --ssh to base the estimate on data from the machines)"
        }
        if let step = guessedSteps.first {
            let others = guessedSteps.count > 1 ? " and \((guessedSteps.count - 1).counted("other step"))" : ""
            parts.append("the commands in \u{201C}\(step)\u{201D}\(others) are quick")
        }
        return parts
    }

    private static func text(_ seconds: Double) -> String {
        DurationFormatter.text(.seconds(seconds < 120 ? seconds.rounded() : (seconds / 60).rounded() * 60))
    }
}
