import ClusterModel
import Execution

extension RunLogFormatter {
    /// Describes what the run waits for, and until when.
    func line(for wait: RunWaitReason, at instant: Instant) -> String {
        switch wait {
        case .unsafeWave(let wave, let reason, let deadline, let fix):
            return "wave \(wave) cannot start yet: \(reason)\(deadlineText(deadline, at: instant))"
                + (fix.map { "; fix: \($0)" } ?? "")
        case .gate(let name, let reason, let deadline):
            let left = DurationFormatter.text(deadline.since(instant))
            return """
                gate “\(name)” is blocking the run: \(reason); the run will halt unless the gate opens within \(left)
                """
        case .watchLost(let reason, let since):
            let seconds = since.map { instant.since($0).components.seconds } ?? 0
            let time = seconds > 0 ? " (for \(DurationFormatter.text(.seconds(seconds))))" : ""
            return
                """
                API server unreachable: \(reason)\(time); maintenance will not start on any more nodes until the API \
                server responds
                """
        case .window(let reason): return "\(reason)"
        case .run(let reason, let deadline): return "in progress: \(reason)\(deadlineText(deadline, at: instant))"
        case .node(let node, let reason, _): return "\(node): in progress: \(reason)"
        case .leaseHeld(let holder): return "waiting for another run to finish; the cluster is locked by \(holder)"
        case .step(let node, let reason): return "\(node): waiting to start the next step, because \(reason)"
        }
    }

    /// Nodes that wait for the same reason share a line.
    func lines(forWaiting nodes: [(node: String, reason: LocalizableMessage)], at instant: Instant) -> [String] {
        SimilarWaits.groups(of: nodes) { SimilarWaits.kind(of: $0.reason) }.flatMap { group in
            let name = group.count == 1 ? group[0].node : "\(group[0].node) (and \(group.count - 1) more)"
            return lines(for: .waiting(.node(name, reason: group[0].reason, until: nil), at: instant))
        }
    }

    private func deadlineText(_ deadline: Instant?, at instant: Instant) -> String {
        guard let deadline, deadline > instant else { return "" }
        let left = DurationFormatter.text(deadline.since(instant))
        return "; the run will halt if it is still waiting at \(clock.time(deadline)) (in \(left))"
    }
}
