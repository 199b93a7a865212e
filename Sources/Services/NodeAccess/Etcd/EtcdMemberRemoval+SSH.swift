package import ClusterModel
import Execution
import Support

extension EtcdMemberRemoval {
    private static let timeout: Duration = .seconds(60)

    /// Asks the other members' machines for the dead one's member.
    ///
    /// - Parameter others: the machines of the other members.
    /// - Returns: nil where etcd does not count the node, or does not run on the nodes.
    /// - Throws: ``Ports/Objection``; nothing has changed then.
    package static func prepare(
        of node: Node,
        in cluster: Cluster,
        asking others: ParallelNodeRunner
    ) async throws -> EtcdMemberRemoval? {
        var reports: [String: EtcdStatusReport] = [:]
        var failures: [String] = []
        let answers = await others.runOnEach { shell, target in
            try await EtcdGateway.query(target, over: shell, timeout: timeout)
        }
        try Task.checkCancellation()
        for (target, outcome) in answers {
            switch outcome {
            case .success(.none): break
            case .success(.report(let report)): reports[target.node] = report
            case .success(.failed(let reason)), .success(.down(let reason)):
                failures.append("\(target.node): \(reason)")
            case .failure(let error): failures.append("\(error)")
            }
        }
        if reports.isEmpty, failures.isEmpty { return nil }
        let removal: EtcdMemberRemoval?
        do throws(UnsafeRemovalError) {
            if reports.isEmpty { throw UnsafeRemovalError(description: "no control-plane node tells of etcd") }
            removal = try EtcdMemberRemoval(of: node, in: cluster, reports)
        } catch {
            let details = failures.isEmpty ? "" : " (\(failures.joined(separator: "; ")))"
            throw UserError(
                "\(node.name): its member of etcd cannot be removed: \(error)\(details); to see to it yourself, add "
                    + "--no-remove-etcd-member"
            )
        }
        if let address = try await removal?.answeringAddress(others) {
            throw UserError("\(node.name): its member of etcd answers at \(address): that machine is not off")
        }
        return removal
    }

    /// A member that nobody could ask on its own machine may still be at work.
    private func answeringAddress(_ machines: ParallelNodeRunner) async throws -> String? {
        let answers = await machines.only(viaNode).runOnEach { shell, target in
            try await EtcdGateway.answeringAddress(of: member, from: target, over: shell, timeout: Self.timeout)
        }
        return try answers.first?.outcome.get()
    }

    /// Removes the member, and sees that it is gone.
    ///
    /// - Parameter others: as they were asked before.
    /// - Throws: ``Ports/Objection`` where etcd does not remove it.
    package func perform(through others: ParallelNodeRunner) async throws {
        let (machine, time) = (others.only(viaNode), others.time)
        let end = time.now + Self.timeout
        while let problem = try await attempt(machine) {
            // It bears no change within five seconds of a member's return.
            guard problem.contains("unhealthy cluster"), time.now < end else {
                throw UserError("\(viaNode): etcd did not remove its member \(member.text): \(problem)")
            }
            try await time.sleep(until: time.now + .seconds(1))
        }
    }

    /// - Returns: why the member is still there, or nil.
    private func attempt(_ machine: ParallelNodeRunner) async throws -> String? {
        let change = EtcdGateway.MembershipChange.remove(member: member.id)
        let answers = await machine.runOnEach { shell, target in
            try await EtcdGateway.query(target, for: change, over: shell, timeout: Self.timeout)
        }
        switch try answers.first?.outcome.get() {
        case .report(let report): return report.members.contains { $0.id == member.id } ? "it still counts it" : nil
        // The answer to an earlier try may have been lost on its way.
        case .failed(let reason): return reason.contains("member not found") ? nil : reason
        case .down(let reason): return reason
        case .some(.none), nil: return "it is not there any more"
        }
    }
}
