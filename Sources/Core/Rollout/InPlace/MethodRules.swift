import ClusterModel
import PlanModel

/// Chooses between a drain and the in-place method, for a cordoned node whose drain is proven safe.
struct ChooseMethod: NodeRule {
    /// A node that has waited for longer is inspected again.
    private static let maxAgeOfInspection: Duration = .seconds(10)

    func decide(for node: NodeInWave, in run: RunView) -> Decision? {
        guard InPlaceProof.isUndecided(node.name, in: run), let cluster = run.cluster else { return nil }
        let stage = InPlaceProof.stage(of: node.name, in: run)
        if case .refused(let reason) = stage { return choose(.drain, for: node, because: reason) }
        guard let clearedAt = Self.clearedAt(node.name, in: run) else { return inspect(node) }
        if stage == .needsWitness { return drainAsWitness(node, in: run) }
        if let wait = waitForTests(node, in: run) { return .wait(wait) }
        if let other = stage == .needsTrial
            ? unlessTrial(node, cluster, in: run) : waitForReplicas(node, cluster, in: run)
        {
            return other
        }
        guard run.now < clearedAt + Self.maxAgeOfInspection else { return inspect(node) }
        guard stage == .needsTrial else { return choose(.inPlace, for: node, because: InPlaceProof.trustedReason) }
        return Decision.record(.inPlaceProofAdvanced(node: node.name, step: .trialBegan))
            .beside(choose(.inPlace, for: node, because: InPlaceProof.trialReason))
    }

    /// A rehearsal has no machines, so there the plan's inspection stands.
    private static func clearedAt(_ node: String, in run: RunView) -> Instant? {
        run.spec.podCheck == nil ? run.now : run.session.inPlace.clearedAt[node]
    }

    private func drainAsWitness(_ node: NodeInWave, in run: RunView) -> Decision {
        let atWork = run.nodeCounts.unrecovered.first {
            run.nodes[$0]?.method == .drain && run.recorded.isUnfinished($0) && Self.clearedAt($0, in: run) != nil
        }
        let next = run.session.firstNode.name ?? undecidedNodes(at: .needsWitness, in: run).first
        if let first = atWork ?? next, first != node.name { return waitForProof(by: first, node) }
        let rehearsed = RunEffect.record(.inPlaceProofAdvanced(node: node.name, step: .witnessSurvived))
        return choose(.drain, for: node, because: InPlaceProof.witnessReason).adding(
            run.spec.podCheck == nil ? [rehearsed] : []
        )
    }

    /// Nil if this node is the trial. Without a node that suits it, the waiting nodes are drained one by one.
    private func unlessTrial(_ node: NodeInWave, _ cluster: WatchedClusterCache, in run: RunView) -> Decision? {
        let waiting = undecidedNodes(at: .needsTrial, in: run)
        let trial =
            InPlaceProof.trials(in: run).first(where: run.recorded.isUnfinished)
            ?? waiting.first { InPlaceProof.suitsTrial($0, cluster) }
        if let first = trial ?? waiting.first, first != node.name { return waitForProof(by: first, node) }
        if trial != nil { return nil }
        let reason: LocalizableMessage? = InPlaceProof.workloadsOnly(on: [node.name], cluster).min().map {
            """
            updating without a drain has not been proven on any node yet, so it is too risky for the last healthy pod \
            of \($0)
            """
        }
        return choose(
            .drain,
            for: node,
            because: reason ?? "chosen because the node has no pods to evict, so no workloads are affected"
        )
    }

    private func waitForTests(_ node: NodeInWave, in run: RunView) -> Wait? {
        if let wait = node.wave.evictionPause ?? node.wave.firstPodWait { return wait }
        if let first = PlaybookTest.nodeUnderTest(in: run) {
            return node.wait(for: "verifying \(first) again after its uncordon")
        }
        return node.firstLeavingPod.map { node.wait(for: "\($0.pod) is Terminating") }
    }

    /// A fault that shows only now must not reach all replicas of a workload at once.
    private func waitForReplicas(_ node: NodeInWave, _ cluster: WatchedClusterCache, in run: RunView) -> Decision? {
        let atWork = run.nodeCounts.unrecovered.filter {
            run.nodes[$0]?.isInPlace == true && run.recorded.isUnfinished($0)
        }
        let earlier = undecidedNodes(at: .trusted, in: run).prefix { $0 != node.name }
        let shared = Set(node.pods.filter(\.isHealthy).compactMap(\.workload))
            .subtracting(InPlaceProof.workloadsOnly(on: [node.name], cluster))
        return InPlaceProof.workloadsOnly(on: atWork + earlier + [node.name], cluster).intersection(shared).min().map {
            .wait(
                node.wait(for: "waiting to start, because all other replicas of \($0) are on nodes under maintenance")
            )
        }
    }

    private func undecidedNodes(at stage: InPlaceProof.Stage, in run: RunView) -> [String] {
        run.nodeCounts.unrecovered.filter {
            run.nodes[$0]?.phase == .draining && run.nodes[$0]?.needsDrainValidation == false
                && InPlaceProof.isUndecided($0, in: run) && InPlaceProof.stage(of: $0, in: run) == stage
        }
    }

    private func inspect(_ node: NodeInWave) -> Decision {
        .wait(
            node.wait(for: "checking which processes use the affected files"),
            doing: [.inspectFileUsers(node: node.name)]
        )
    }

    private func waitForProof(by other: String, _ node: NodeInWave) -> Decision {
        .wait(node.wait(for: "testing the playbook on \(other) first"))
    }

    private func choose(
        _ method: MaintenanceMethod,
        for node: NodeInWave,
        because reason: LocalizableMessage
    ) -> Decision {
        .record(.methodChosen(node: node.name, method: method, reason: reason))
    }
}

/// Another node of the kind can fail between the choice of the method and the first step.
struct ConfirmInPlace: NodeRule {
    func decide(for node: NodeInWave, in run: RunView) -> Decision? {
        guard node.progress.isInPlace, node.progress.isUntouched, run.isWaitingForFirstStep(node.name),
            case .refused(let reason) = InPlaceProof.stage(of: node.name, in: run)
        else { return nil }
        return .record(.methodChosen(node: node.name, method: .drain, reason: reason))
    }
}

/// Puts the kind of a node on the drain method if its kept pods have suffered.
struct RecordDisturbances: BackgroundRule {
    func decide(in run: inout RunView) -> Decision {
        let new = run.session.inPlace.disturbances.filter { node, _ in
            if case .failed = run.recorded.inPlaceProofs[node] { false } else { true }
        }
        return Decision(
            effects: new.sorted { $0.key < $1.key }.map {
                .record(.inPlaceProofAdvanced(node: $0.key, step: .failed(reason: $0.value)))
            }
        )
    }
}
