import ClusterModel

/// A node that failed after its uncordon lacks its new cordon if Evenkeel crashed right after the failure.
struct CordonFailedNode: NodeRule {
    func decide(for node: NodeInWave, in run: RunStateMachine) -> Decision? {
        guard node.progress.hasFailedInService, !node.progress.isCordoned else { return nil }
        return .wait(node.wait(for: "its cordon"), doing: [.cordon(node: node.name)])
    }
}

/// Keeps a node cordoned while it has an ``UncordonBlocker``.
struct WaitForNodeChecks: NodeRule {
    func decide(for node: NodeInWave, in run: RunStateMachine) -> Decision? {
        guard run.spec.returnsNodes, let cluster = run.cluster,
            let blocker = run.uncordonBlocker(of: node.name, cluster)
        else { return nil }
        if node.wave.mode == .stopSoon { return .idle }
        let (name, limit, end) = (node.name, run.spec.timeouts.nodeReady, run.verificationDeadline(node.progress))
        var wait = node.wait(for: blocker.text())
        wait.deadline = node.failure(at: end, blocker.text(after: limit))
        wait.recheckAt = [run.slowProbeTime(on: name)].compactMap(\.self)
        var mayProbe = false
        switch blocker {
        case .gone: wait.deadline = Wait.Deadline(end, then: .skipped(node: name, reason: blocker.text()))
        case .staleReady(let until): (wait.deadline, wait.recheckAt) = (nil, [until])
        case .probePodNotStarted, .lostConnection:
            // The probe pod might be very new when the node's timeout expires, so it gets some time of its own.
            let (grace, since) = (
                min(RunStateMachine.slowProbeThreshold, limit), run.session.probes[name]?.since ?? end
            )
            wait.deadline?.at = max(end, run.session.watchGaps.deadline(for: grace, since: since))
            mayProbe = true
        // After a reboot, the probe pod can start while the node waits for its kubelet and its DaemonSet pods.
        case .notReady, .noReportSinceReboot, .missingComponent: mayProbe = node.progress.lastReboot != nil
        case .outdatedAPIServer, .oldKubelet: break
        }
        return .wait(wait, doing: mayProbe && run.wantsProbe(on: name) ? [.runProbePod(node: name)] : [])
    }
}

struct CompareMachine: NodeRule {
    static let reason: LocalizableMessage = "its machine is compared with its earlier state"

    func decide(for node: NodeInWave, in run: RunStateMachine) -> Decision? {
        guard run.recorded.machinesToCompare.contains(node.name) else { return nil }
        if node.wave.mode == .stopSoon { return .idle }
        return .wait(node.wait(for: Self.reason), doing: [.compareMachine(node: node.name)])
    }
}

struct RecordVerification: NodeRule {
    func decide(for node: NodeInWave, in run: RunStateMachine) -> Decision? {
        .record(.verified(node: node.name))
    }
}

/// The node stays cordoned if a gate has failed, or if the run must halt before the gates have passed.
struct WaitForNodeGates: NodeRule {
    func decide(for node: NodeInWave, in run: RunStateMachine) -> Decision? {
        if run.recorded.failedGate != nil { return .idle }
        return run.awaitGates(beforeReturnOf: node.name).map { node.wave.mode == .stopSoon ? .idle : $0 }
    }
}

struct ReturnNode: NodeRule {
    func decide(for node: NodeInWave, in run: RunStateMachine) -> Decision? {
        if run.spec.returnsNodes { return .wait(node.wait(for: "its uncordon"), doing: [.uncordon(node: node.name)]) }
        guard run.spec.deletesNodes else { return .record(.retired(node: node.name)) }
        return .wait(node.wait(for: "the deletion of its Node object"), doing: [.deleteNode(node: node.name)])
    }
}

/// An uncordoned node has recovered when its workloads are healthy again. ``WorkOnWave`` has the deadline for that.
struct WaitForWorkloads: NodeRule {
    func decide(for node: NodeInWave, in run: RunStateMachine) -> Decision? {
        guard node.progress.phase == .returned, node.wave.mode == .normal, let cluster = run.cluster else { return nil }
        if let since = run.session.notReadySince[node.name] {
            return .wait(Wait("not Ready again", since: since, deadline: nil))
        }
        let missing = run.session.workloadsToRecover[node.name, default: []].compactMap {
            run.shortfall(of: $0, in: cluster, nodesAreOut: !run.spec.returnsNodes)
        }
        return missing.min { $0.workload < $1.workload }.map { .wait(node.wait(for: run.text($0))) }
    }
}
