package import ClusterModel
import Execution
import Support

extension EtcdRemoval {
    private static let limit: Duration = .seconds(60)

    /// Asks the other members' machines for the dead one's member.
    ///
    /// - Parameter others: the machines of the other members.
    /// - Returns: nil where etcd does not count the node, or does not run on the nodes.
    /// - Throws: ``Ports/Objection``; nothing has changed then.
    package static func prepare(
        of node: Node,
        in cluster: Cluster,
        asking others: NodeFleet
    ) async throws -> EtcdRemoval? {
        var reports: [String: EtcdReport] = [:]
        var unseen: [String] = []
        let answers = await others.each { shell, target in
            try await EtcdDoor.ask(target, over: shell, timeout: limit)
        }
        try Task.checkCancellation()
        for (target, outcome) in answers {
            switch outcome {
            case .success(.none): break
            case .success(.report(let report)): reports[target.node] = report
            case .success(.failed(let why)), .success(.down(let why)): unseen.append("\(target.node): \(why)")
            case .failure(let error): unseen.append("\(error)")
            }
        }
        if reports.isEmpty, unseen.isEmpty { return nil }
        let removal: EtcdRemoval?
        do throws(Refusal) {
            if reports.isEmpty { throw Refusal(description: "no control-plane node tells of etcd") }
            removal = try EtcdRemoval(of: node, in: cluster, reports)
        } catch {
            let seen = unseen.isEmpty ? "" : " (\(unseen.joined(separator: "; ")))"
            throw Objection(
                "\(node.name): its member of etcd cannot be removed: \(error)\(seen); to see to it yourself, add "
                    + "--no-remove-etcd-member"
            )
        }
        if let address = try await removal?.answeringAddress(others) {
            throw Objection("\(node.name): its member of etcd answers at \(address): that machine is not off")
        }
        return removal
    }

    /// A member that nobody could ask on its own machine may still be at work.
    private func answeringAddress(_ machines: NodeFleet) async throws -> String? {
        let answers = await machines.only(through).each { shell, target in
            try await EtcdDoor.answeringAddress(of: member, from: target, over: shell, timeout: Self.limit)
        }
        return try answers.first?.outcome.get()
    }

    /// Removes the member, and sees that it is gone.
    ///
    /// - Parameter others: as they were asked before.
    /// - Throws: ``Ports/Objection`` where etcd does not remove it.
    package func perform(through others: NodeFleet) async throws {
        let (machine, time) = (others.only(through), others.time)
        let end = time.now + Self.limit
        while let problem = try await attempt(machine) {
            // It bears no change within five seconds of a member's return.
            guard problem.contains("unhealthy cluster"), time.now < end else {
                throw Objection("\(through): etcd did not remove its member \(member.text): \(problem)")
            }
            try await time.sleep(until: time.now + .seconds(1))
        }
    }

    /// - Returns: why the member is still there, or nil.
    private func attempt(_ machine: NodeFleet) async throws -> String? {
        let change = EtcdDoor.Change.remove(member: member.id)
        let answers = await machine.each { shell, target in
            try await EtcdDoor.ask(target, for: change, over: shell, timeout: Self.limit)
        }
        switch try answers.first?.outcome.get() {
        case .report(let report): return report.members.contains { $0.id == member.id } ? "it still counts it" : nil
        // The answer to an earlier try may have been lost on its way.
        case .failed(let why): return why.contains("member not found") ? nil : why
        case .down(let why): return why
        case .some(.none), nil: return "it is not there any more"
        }
    }
}
