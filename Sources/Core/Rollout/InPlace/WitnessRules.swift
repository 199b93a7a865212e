import ClusterModel
import PlanModel

/// Lets the probe pod of a drained first node open its connection, right before the first step.
struct StartWitness: NodeRule {
    func decide(for node: NodeInWave, in run: RunView) -> Decision? {
        guard Self.isDue(on: node.name, in: run) else { return nil }
        let start = run.isDeletingProbePod(on: node.name) ? [] : [RunEffect.startWitness(node: node.name)]
        return .wait(node.wait(for: "waiting for the probe pod to open a connection"), doing: start)
    }

    static func isDue(on node: String, in run: RunView) -> Bool {
        guard run.stopReason == nil, !run.session.inPlace.witnesses.contains(node), let progress = run.nodes[node],
            progress.isUntouched, run.isWaitingForFirstStep(node)
        else { return false }
        if run.recorded.ahead.needsWitness(on: node, in: run) { return true }
        return run.session.inPlace.clearedAt[node] != nil && progress.method == .drain
            && InPlaceProof.stage(of: node, in: run) == .needsWitness && InPlaceProof.hasFollower(node, in: run)
    }

    /// True if the node's probe pod must outlive the check that has created it.
    static func keepsProbePod(on node: String, in run: RunView) -> Bool {
        isDue(on: node, in: run) || EndWitness.isDue(on: node, in: run)
    }
}

/// The checks after the steps need a new probe pod, so the witness ends first.
struct EndWitness: NodeRule {
    func decide(for node: NodeInWave, in run: RunView) -> Decision? {
        guard Self.isDue(on: node.name, in: run) else { return nil }
        return .wait(node.wait(for: "checking the probe pod's connection"), doing: [.endWitness(node: node.name)])
    }

    fileprivate static func isDue(on node: String, in run: RunView) -> Bool {
        run.session.inPlace.witnesses.contains(node) && !run.recorded.stopsAfterCurrentStep
    }
}

/// The witness of an installation ahead must end before the reboot.
struct EndWitnessAfterFirstStep: NodeRule {
    func decide(for node: NodeInWave, in run: RunView) -> Decision? {
        guard node.progress.stepsDone > 0, run.spec.aheadCandidates.contains(node.name) else { return nil }
        return EndWitness().decide(for: node, in: run)
    }
}
