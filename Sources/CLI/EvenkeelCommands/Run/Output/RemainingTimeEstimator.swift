import ClusterModel
import Execution
import PlanModel
import Rollout

/// Estimates the remaining time of a run: at first from the plan's estimate, and then from the nodes done so far.
struct RemainingTimeEstimator: Hashable, Sendable {
    private let estimate: EstimatedDurationRange?
    private let expected: [ExpectedProgress]
    var start: RunStatus.ProgressAtStartOrResume?
    private let versionStep: VersionStepProgress?

    /// - Parameters:
    ///   - estimate: the estimated duration of the whole plan.
    ///   - expected: the plan's expected progress. If it is empty, all nodes are expected to take the same time.
    ///   - start: the run's progress when the current process started or resumed it.
    init(
        estimate: EstimatedDurationRange?,
        expected: [ExpectedProgress] = [],
        start: RunStatus.ProgressAtStartOrResume? = nil,
        versionStep: VersionStepProgress? = nil
    ) {
        (self.estimate, self.expected, self.start, self.versionStep) = (estimate, expected, start, versionStep)
    }

    /// Without an expected progress, the time is estimated from the finished nodes only once there are this many.
    private static let minNodesDone = 3

    /// Returns a text such as `5 min to 40 min left`. Nil if there is no estimate, if no node remains, or if the
    /// nodes in maintenance take far longer than expected.
    func text(at now: Instant, done: Int, of total: Int) -> LocalizableMessage? {
        let done = versionStep?.maintenancesDone ?? done
        let total = versionStep.map { $0.count * $0.nodesTotal } ?? total
        let left = total - done
        guard left > 0, total > 0 else { return nil }
        if let corrected = correction(left: left, of: total) {
            return corrected.secondsLeft(at: now).map { "about \(Self.round($0)) left" }
        }
        if let start, expected.isEmpty, versionStep == nil, done - start.done >= Self.minNodesDone {
            let seconds = now.since(start.at).seconds / Double(done - start.done) * Double(left)
            return "about \(Self.round(seconds)) left"
        }
        guard let estimate else { return nil }
        let share = expectedShareLeft(done: done) ?? Double(left) / Double(total)
        let waited = start?.latest.map { max(0, now.since($0.at).seconds) } ?? 0
        guard waited <= estimate.high * share else { return nil }
        let (low, high) = (Self.round(estimate.low * share - waited), Self.round(estimate.high * share - waited))
        return low == high ? "about \(low) left" : "\(low) to \(high) left"
    }

    /// The corrected estimate at the moment of `status`, in seconds and as text. Nil before the first node is done.
    func corrected(in status: RunStatus) -> (seconds: Double, text: LocalizableMessage)? {
        let done = versionStep?.maintenancesDone ?? status.done
        let total = versionStep.map { $0.count * $0.nodesTotal } ?? status.total
        guard total > done, let seconds = correction(left: total - done, of: total)?.secondsLeft(at: status.at) else {
            return nil
        }
        return (seconds, "about \(Self.round(seconds)) left")
    }

    /// The times that were expected after the last finished node, corrected by the speed of the run so far.
    private struct Correction {
        var since: Instant
        var untilNextNode: Double
        var untilEnd: Double

        /// Nil if the next node is long overdue.
        func secondsLeft(at now: Instant) -> Double? {
            let waited = max(0, now.since(since).seconds)
            return waited > 3 * untilNextNode + 30 ? nil : untilEnd - min(waited, untilNextNode)
        }
    }

    /// Nil until this process has finished a node.
    private func correction(left: Int, of total: Int) -> Correction? {
        guard let start, let progress = start.latest, progress.maintained > progress.maintainedAtStart,
            let end = expected.last?.seconds,
            let index = expected.firstIndex(where: { $0.nodes >= progress.maintained })
        else { return nil }
        let begin = expected.last { $0.nodes <= progress.maintainedAtStart }?.seconds ?? 0
        let reached = expected[index].seconds
        guard reached > begin else { return nil }
        let speed = max(0, progress.at.since(start.at).seconds) / (reached - begin)
        // The nodes of a wave finish close together, so its unfinished nodes are assumed to need a quarter of its time.
        let waveTime = reached - (index > 0 ? expected[index - 1].seconds : 0)
        let restOfWave = expected[index].nodes > progress.maintained ? waveTime / 4 : 0
        let next = restOfWave > 0 || index + 1 == expected.count ? restOfWave : expected[index + 1].seconds - reached
        // Skipped nodes take no time.
        let share = Double(left) / Double(max(left, total - progress.maintained))
        let untilEnd = speed * (restOfWave + end - reached) * share
        return Correction(since: progress.at, untilNextNode: min(untilEnd, speed * next), untilEnd: untilEnd)
    }

    private func expectedShareLeft(done: Int) -> Double? {
        guard let end = expected.last?.seconds, end > 0 else { return nil }
        return 1 - (expected.last { $0.nodes <= done }?.seconds ?? 0) / end
    }

    /// Rounds to ten seconds or to whole minutes, because the estimate is not more precise.
    private static func round(_ seconds: Double) -> String {
        DurationFormatter.text(
            .seconds(seconds < 90 ? max(10, (seconds / 10).rounded(.up) * 10) : (seconds / 60).rounded() * 60)
        )
    }
}

extension VersionStepProgress {
    /// For example, `5 of 12 have v1.35.9 (version 1 of 2)`.
    var text: String { "\(nodesDone) of \(nodesTotal) nodes at \(version) (upgrade \(number) of \(count))" }
}
