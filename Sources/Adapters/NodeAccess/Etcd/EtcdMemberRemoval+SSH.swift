package import ClusterModel
import NodeAPI
import Support

extension EtcdMemberRemoval {
    private static let timeout: Duration = .seconds(60)

    /// Prepares the removal of a dead node's etcd member. Finds that member by querying the other members.
    ///
    /// - Parameter others: the nodes of the other members.
    /// - Returns: nil if the node is not an etcd member, or if etcd does not run on the nodes.
    /// - Throws: `UserError`. This method changes nothing in etcd.
    package static func prepare(
        of node: Node,
        in cluster: Cluster,
        asking others: ParallelNodeRunner
    ) async throws -> EtcdMemberRemoval? {
        var reports: [String: EtcdStatusReport] = [:]
        var failures: [String] = []
        let answers = await others.runOnEach { shell, target in
            try await EtcdGatewayClient.query(target, over: shell, timeout: timeout)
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
            if reports.isEmpty { throw UnsafeRemovalError(description: "no control-plane node reported etcd's status") }
            removal = try EtcdMemberRemoval(of: node, in: cluster, reports)
        } catch {
            let details = failures.isEmpty ? "" : " (\(failures.joined(separator: "; ")))"
            throw UserError(
                "cannot remove the etcd member for \(node.name): \(error)\(details). Alternatively, add "
                    + "--no-remove-etcd-member and remove the member yourself"
            )
        }
        if let address = try await removal?.answeringAddress(others) {
            throw UserError(
                "the etcd member for \(node.name) still responds at \(address), so the machine is not powered off"
            )
        }
        return removal
    }

    /// Checks whether the etcd member still answers on its client URLs. The member might be running even though its
    /// node is unreachable.
    private func answeringAddress(_ machines: ParallelNodeRunner) async throws -> String? {
        let answers = await machines.only(viaNode).runOnEach { shell, target in
            try await EtcdGatewayClient.answeringAddress(of: member, from: target, over: shell, timeout: Self.timeout)
        }
        return try answers.first?.outcome.get()
    }

    /// Removes the member, and verifies that it is gone.
    ///
    /// - Parameter others: the same nodes that were passed to `prepare`.
    /// - Throws: `UserError` if etcd does not remove the member.
    package func perform(through others: ParallelNodeRunner) async throws {
        let (machine, time) = (others.only(viaNode), others.time)
        let end = time.now + Self.timeout
        while let problem = try await attempt(machine) {
            // Retry if etcd answers "unhealthy cluster". etcd rejects membership changes with this error for five
            // seconds after a member has reconnected.
            guard problem.contains("unhealthy cluster"), time.now < end else {
                throw UserError(
                    "\(viaNode) could not remove etcd member \(member.text): \(problem)"
                )
            }
            try await time.sleep(until: time.now + .seconds(1))
        }
    }

    /// Tries once to remove the etcd member.
    ///
    /// - Returns: the reason why the member still exists. Nil if it is gone.
    private func attempt(_ machine: ParallelNodeRunner) async throws -> String? {
        let change = EtcdGatewayClient.MembershipChange.remove(member: member.id)
        let answers = await machine.runOnEach { shell, target in
            try await EtcdGatewayClient.query(target, for: change, over: shell, timeout: Self.timeout)
        }
        switch try answers.first?.outcome.get() {
        case .report(let report):
            return report.members.contains { $0.id == member.id } ? "the member is still in etcd's member list" : nil
        // Treat "member not found" as success. An earlier attempt might have removed the member, although its response
        // was lost.
        case .failed(let reason): return reason.contains("member not found") ? nil : reason
        case .down(let reason): return reason
        case .some(.none), nil: return "etcd is no longer running on that node"
        }
    }
}
