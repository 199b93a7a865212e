import ClusterModel

/// A stopping run starts no playbook that is untested, or has made a node fail.
struct WaitForFirstNode: NodeRule {
    func decide(for node: NodeInWave, in run: RunView) -> Decision? {
        if node.wave.mode != .normal, run.isWaitingForFirstStep(node.name), !node.progress.hasFailed,
            PlaybookTest.nodeUnderTest(in: run) != nil
                || run.nodes.values.contains(where: { $0.isSuspected || $0.hasFailed && $0.phase == .failed })
        {
            return .idle
        }
        guard run.session.firstNode.isStepHeldByFirstNode(node.name, in: run) else { return nil }
        return node.wave.mode == .normal ? Decision(wait: run.session.firstNode.waitForFirstNode(in: run)) : .idle
    }
}

/// No node starts its playbook while the playbook might have broken another node.
struct WaitForMaintainedNodes: NodeRule {
    func decide(for node: NodeInWave, in run: RunView) -> Decision? {
        guard node.isBeforePlaybook(in: run) else { return nil }
        if let pause = node.wave.evictionPause { return .wait(pause) }
        // No maintained node shows a fault so far, so the drained node uses the wait to try its connections.
        return node.wave.firstPodWait.map {
            .wait($0, doing: TryConnections().decide(for: node, in: run)?.effects ?? [])
        }
    }
}

/// The drain has brought pods to the maintained nodes, so a probe can show a fault of these nodes only now.
struct WaitForServicesBeforeStep: NodeRule {
    func decide(for node: NodeInWave, in run: RunView) -> Decision? {
        node.isBeforePlaybook(in: run)
            ? run.comparison.services.awaitServices(since: node.progress.phaseStartedAt, in: run) : nil
    }
}

/// Only a connection that works on the drained node is required after its steps.
struct TryConnections: NodeRule {
    func decide(for node: NodeInWave, in run: RunView) -> Decision? {
        guard NodeFitness.hasUntriedConnections(node.name, in: run) else { return nil }
        return .wait(
            node.wait(for: "running connectivity pre-checks"),
            doing: run.isDeletingProbePod(on: node.name) ? [] : [.tryConnections(node: node.name)]
        )
    }
}

/// This rule takes a slot, so it comes after all other waits.
struct WaitForMaintenanceSlot: NodeRule {
    func decide(for node: NodeInWave, in run: RunView) -> Decision? {
        guard node.isBeforePlaybook(in: run) else { return nil }
        let slots = node.wave.maintenanceSlots ?? run.cluster.map { WaveWork.freeMaintenanceSlots($0, in: run) } ?? 0
        node.wave.maintenanceSlots = max(0, slots - 1)
        return slots > 0 ? nil : .wait(node.wait(for: "waiting for another node to return to service"))
    }
}

struct RunNextStep: NodeRule {
    func decide(for node: NodeInWave, in run: RunView) -> Decision? {
        let (steps, progress) = (run.spec.steps[node.name, default: []], node.progress)
        // Nothing has changed a node without steps, so there is nothing to check.
        guard progress.stepsDone < steps.count else { return .record(.verified(node: node.name)) }
        let name: LocalizableMessage =
            "step \(progress.stepsDone + 1) of \(steps.count), \u{201C}\(steps[progress.stepsDone])\u{201D}"
        let step = RunEffect.runStep(node: node.name, step: progress.stepsDone, rebootedFrom: progress.rebootedFrom)
        let wait = node.wait(for: progress.rebootedFrom == nil ? name : "\(name): rebooting")
        return .wait(wait, doing: run.isPerforming(on: node.name) ? [] : [step])
    }
}

extension NodeInWave {
    fileprivate func isBeforePlaybook(in run: RunView) -> Bool {
        wave.mode == .normal && run.isWaitingForFirstStep(name)
    }
}
