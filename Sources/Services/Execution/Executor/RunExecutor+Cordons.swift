import BackendAPI
import ClusterModel
import Config
import Planning
import Rollout
import Support

/// Takes nodes out of service, and returns them.
extension RunExecutor {
    func cordon(_ node: String) async throws -> [RunEvent] {
        let wasOut = stateMachine.run.nodes[node]?.isCordoned == true
        if !wasOut, stateMachine.run.nodes[node]?.hasFailedInService != true,
            let reason = try await machineSkipReason(for: node)
        {
            return [.skipped(node: node, because: reason)]
        }
        if !wasOut { try await nodeChecks.connections.recordNodeBaseline(of: node) }
        do {
            let outcome =
                stateMachine.run.spec.returnsNodes
                ? try await control.cordonAndDisableScaleDown(node: node, owner: setup.run.id)
                : try await control.cordon(node: node, owner: setup.run.id)
            switch outcome {
            case .cordoned where wasOut:
                report(.notice("\(node) was uncordoned during its drain: it is cordoned again"))
                return [.foundUncordoned(node: node), .cordoned(node: node)]
            case .cordoned, .alreadyOurs:
                if let wait = EvictionLimits.jobWaitMessage(on: node, in: stateMachine.run) { report(.notice(wait)) }
                return [.cordoned(node: node)]
            case .gone: return [.skipped(node: node, because: .gone)]
            case .cordonedByOther(let owner) where stateMachine.run.acceptsCordon(of: node, by: owner):
                return [.cordoned(node: node)]
            case .cordonedByOther(let owner): return [.skipped(node: node, because: .cordoned(by: owner))]
            }
        } catch ClusterAPIError.denied(let reason) {
            return [.skipped(node: node, because: .cordonDenied(reason))]
        }
    }

    /// Checks before the drain that the SSH login works, and that the address leads to the machine of this node.
    ///
    /// - Returns: the reason to skip the node. Nil if the checks pass, or if the node's maintenance needs no SSH.
    private func machineSkipReason(for node: String) async throws -> NodeSkipReason? {
        guard let job = setup.jobs[node], !job.steps.isEmpty else { return nil }
        do {
            _ = try await requireMachine(of: job)
            if let machines = checks.machines, job.steps.contains(where: \.reboot) {
                await tryOrLog { try await machines.recordPodSettings(of: job) }
            }
            return nil
        } catch is CancellationError {
            throw CancellationError()
        } catch {
            return NodeSkipReason.unreachable("\(error)")
        }
    }

    func uncordon(_ node: String) async throws -> [RunEvent] {
        let reason: LocalizableMessage
        do {
            switch try await control.uncordon(node: node, owner: setup.run.id) {
            case .uncordoned:
                if let job = setup.jobs[node] { await shell.disconnect(job.target) }
                if stateMachine.run.nodes.count >= RunView.nodesOfLargeRun,
                    let done = stateMachine.run.cluster?.node(node)
                {
                    await checks.connections.checker?.disconnect(done)
                }
                return [.uncordoned(node: node)]
            case .nothingToDo: return [.foundUncordoned(node: node), .uncordoned(node: node)]
            case .cordonedByOther(let owner) where stateMachine.run.acceptsCordon(of: node, by: owner):
                return [.leftCordoned(node: node, reason: "as before, by \(NodeSkipReason.name(ofOwner: owner))")]
            case .cordonedByOther(let owner)
            where !stateMachine.run.isAborting && stateMachine.run.nodes[node]?.isSafeToUncordon == true:
                return [.skipped(node: node, because: .cordoned(by: owner))]
            case .cordonedByOther(let owner):
                reason = "is cordoned by \(NodeSkipReason.name(ofOwner: owner)) now and is left as it is"
            }
        } catch ClusterAPIError.denied(let message) {
            reason = "may not be uncordoned: \(message)"
        }
        if stateMachine.run.isAborting { return [.leftCordoned(node: node, reason: reason)] }
        return [.nodeFailed(node: node, phase: .returning, reason: reason)]
    }
}
