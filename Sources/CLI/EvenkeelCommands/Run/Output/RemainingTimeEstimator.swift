import ClusterModel
import Execution
import Planning

/// How long a run still takes: by what its plan expects at first, then by what its nodes have taken.
struct RemainingTimeEstimator: Hashable, Sendable {
    private let estimate: TimeEstimate?
    var start: RunStatus.SessionStart?

    /// - Parameters:
    ///   - estimate: of the whole plan; nil where nobody has estimated it.
    ///   - start: where the run stood when its process took it up; nil where none is at work.
    init(estimate: TimeEstimate?, start: RunStatus.SessionStart? = nil) {
        (self.estimate, self.start) = (estimate, start)
    }

    /// Fewer nodes say nothing about the others.
    private static let minNodesDone = 3

    /// `12 min left` or `5 min to 40 min left`; nil where nothing is known, or nothing is left.
    func text(at now: Instant, done: Int, of total: Int) -> String? {
        let left = total - done
        guard left > 0, total > 0 else { return nil }
        if let start, done - start.done >= Self.minNodesDone {
            let seconds = now.since(start.at).seconds / Double(done - start.done) * Double(left)
            return "about \(Self.round(seconds)) left"
        }
        guard let estimate else { return nil }
        let share = Double(left) / Double(total)
        let (low, high) = (Self.round(estimate.low * share), Self.round(estimate.high * share))
        return low == high ? "about \(low) left" : "\(low) to \(high) left"
    }

    /// Nobody can know it to the second.
    private static func round(_ seconds: Double) -> String {
        DurationFormatter.text(
            .seconds(seconds < 90 ? max(10, (seconds / 10).rounded(.up) * 10) : (seconds / 60).rounded() * 60)
        )
    }
}
