package import ClusterModel
import PlanModel
package import Rollout

/// Describes, in one line, the state of a node in a run and the node's next action.
package struct NodeStatusText {
    let recorded: RecordedRun
    /// The reason why the run has stopped, is stopping, or is waiting. Nil if the run continues as planned.
    let reason: LocalizableMessage?
    let isRunning: Bool
    private let laterWaves: [String: Wave]

    /// Prepares the descriptions for the nodes of a run.
    ///
    /// - Parameter isRunning: true if an Evenkeel process is executing the run at the moment.
    package init(_ recorded: RecordedRun, reason: LocalizableMessage?, isRunning: Bool) {
        self.recorded = recorded
        self.reason = reason
        self.isRunning = isRunning
        laterWaves = recorded.laterWaves
    }

    package func text(of node: String) -> LocalizableMessage {
        guard let progress = recorded.nodes[node] else { return "not in the plan" }
        switch progress.phase {
        case .pending where recorded.conclusion == .aborted,
            .recovered where recorded.conclusion == .aborted && laterWaves[node]?.version != nil:
            return "not done: the run was aborted"
        case .pending: return waiting(node)
        case .admitted, .draining: return draining(progress)
        case .inMaintenance: return inMaintenance(node, progress)
        case .verifying:
            return withProcessNote("verifying readiness, version and pod startup")
        case .returning: return withProcessNote("verified; about to return to service")
        case .returned: return "waiting for workloads to recover"
        case .recovered:
            if let wave = laterWaves[node], let version = wave.version {
                return "waiting for wave \(wave.number) (upgrade to \(version))"
            }
            return progress.podStartCheck == .awaitsFirstPod ? "done; no pod has started on the node yet" : "done"
        case .skipped where !progress.isUntouched && !progress.isCordoned: return "skipped, and later uncordoned"
        case .skipped: return "skipped: \(progress.remark ?? "")"
        case .failed: return failed(progress)
        }
    }

    private func waiting(_ node: String) -> LocalizableMessage {
        if recorded.isSkipPermanent(node) { return "about to be skipped" }
        if recorded.currentWave?.nodes.contains(node) == true {
            return reason ?? (isRunning ? "waiting for the wave's safety check" : "waiting for its wave to start")
        }
        return "waiting for wave \(laterWaves[node]?.number ?? 0)"
    }

    private func draining(_ progress: NodeProgress) -> LocalizableMessage {
        if !progress.isCordoned { return "about to be cordoned" }
        let leaving = progress.leaving.values.sorted()
        guard let first = leaving.first else {
            return withProcessNote("cordoned; evicting pods as their PDBs allow")
        }
        return withProcessNote(
            leaving.count == 1 ? "evicting \(first)" : "evicting \(leaving.count) pods, including \(first)"
        )
    }

    private func inMaintenance(_ node: String, _ progress: NodeProgress) -> LocalizableMessage {
        let steps = recorded.spec.steps[node, default: []]
        guard progress.stepsDone < steps.count else { return withProcessNote("drained") }
        let name: LocalizableMessage =
            "step \(progress.stepsDone + 1) of \(steps.count) (\u{201C}\(steps[progress.stepsDone])\u{201D})"
        if let remark = progress.remark { return "stays cordoned: \(remark)" }
        if recorded.spec.drainAhead != nil, progress.awaitsFirstStep {
            return withProcessNote(
                "drained ahead of its turn; waiting for a node under maintenance to return to service"
            )
        }
        if progress.rebootedFrom != nil { return withProcessNote("\(name): rebooting") }
        if isRunning { return "drained; currently on \(name)" }
        if recorded.isBetweenSteps(node) { return "cordoned and drained; \(name) is next" }
        return "cordoned and drained; \(name) is next and may already have started"
    }

    private func failed(_ progress: NodeProgress) -> LocalizableMessage {
        if let failure = progress.failure, failure.isProvisional {
            return withProcessNote("\(failure.reason); checking whether the pod works on another node")
        }
        let why: LocalizableMessage = progress.failure.map { "failed while \($0.phase.text): \($0.reason)" } ?? "failed"
        if let remark = progress.remark { return "\(why). The node stays cordoned: \(remark)" }
        if progress.isRolledBack { return "\(why); rolled back and uncordoned" }
        return progress.isCordoned ? "\(why); left cordoned for inspection" : "\(why); not cordoned by this run"
    }

    private func withProcessNote(_ text: LocalizableMessage) -> LocalizableMessage {
        isRunning ? text : "\(text); no Evenkeel process is running"
    }
}
