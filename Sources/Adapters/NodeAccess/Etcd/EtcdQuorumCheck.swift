package import ClusterModel
import Config
package import NodeAPI
package import Support
import Synchronization

/// Checks the health of etcd over SSH, before a node or a machine with an etcd member is taken out of service.
package final class EtcdQuorumCheck: QuorumChecker {
    private static let queryTimeout: Duration = .seconds(20)
    /// How long a result is reused after it has arrived, because the drain and each playbook step request the same
    /// check.
    private static let cacheLifetime: Duration = .seconds(5)

    private struct Cache: Sendable {
        var answers: [String: (answer: EtcdQueryResult, at: Instant)] = [:]
        var notes: Set<String> = []
        /// The names of the hosts whose etcd member has answered at least once.
        var seenMembers: Set<String> = []
    }

    private let shell: SSHNodeShell
    private let targets: [String: NodeSSHTarget]
    private let possibleMembers: Set<String>
    private let machines: Set<String>
    private let isWaived: @Sendable (String) -> Bool
    private let time: any WallClock
    private let note: @Sendable (String) -> Void
    private let cache = Mutex(Cache())

    /// Creates a health check for the etcd members on the given nodes.
    ///
    /// - Parameters:
    ///   - possibleMembers: the hosts that might run etcd. They count only if etcd is found there.
    ///   - machines: the hosts that are not Kubernetes nodes.
    ///   - isWaived: returns true if the user has accepted the quorum risk for this node.
    package init(
        _ members: [NodeSSHTarget],
        possibleMembers: Set<String>,
        machines: Set<String> = [],
        over shell: SSHNodeShell,
        isWaived: @escaping @Sendable (String) -> Bool,
        time: any WallClock,
        note: @escaping @Sendable (String) -> Void
    ) {
        targets = Dictionary(members.map { ($0.node, $0) }) { first, _ in first }
        (self.possibleMembers, self.machines) = (possibleMembers, machines)
        (self.shell, self.isWaived, self.time, self.note) = (shell, isWaived, time, note)
    }

    package func reasonToStayUp(leaving nodes: [String], in cluster: Cluster) async throws -> LocalizableMessage? {
        let leaving = targets.filter { nodes.contains($0.key) }
        guard !leaving.isEmpty else { return nil }
        let others = try await answers(of: targets(besides: nodes, in: cluster))
        var own: [String: EtcdQueryResult] = [:]
        if Self.isHealthUnknown(others) { own = try await answers(of: leaving) }
        // A member that cannot be asked does not matter if the answering members are a majority by themselves.
        let needsEveryAnswer = !Self.isMajority(others)
        var obstacle = needsEveryAnswer ? machineFailure(in: others) : nil
        obstacle = obstacle ?? Self.reasonToStayUp(leaving: own, staying: others)
        if obstacle == nil, needsEveryAnswer {
            obstacle = try await silentMember(besides: leaving, others, in: cluster)
        }
        guard let obstacle else {
            for (node, reason) in Self.failures(others) { noteOnce("could not query etcd on \(node): \(reason)") }
            return nil
        }
        guard let node = leaving.keys.sorted().first(where: isWaived) else { return obstacle }
        noteOnce("\(node): a waiver allows maintenance to continue even though \(obstacle)")
        return nil
    }

    package func reasonNotRejoined(of machine: String, in cluster: Cluster) async throws -> LocalizableMessage? {
        guard let target = targets[machine] else { return nil }
        cache.withLock { $0.answers = [:] }
        let own = try await answer(of: target)
        let others = try await answers(of: targets(besides: [machine], in: cluster))
        switch own {
        case .failed(let reason): return isWaived(machine) ? nil : "could not query etcd on \(machine): \(reason)"
        case .down(let reason): return "etcd is not responding on \(machine): \(reason)"
        case .none:
            if cache.withLock({ $0.seenMembers.contains(machine) }) { return "etcd is not responding on \(machine)" }
            if isWaived(machine) { return nil }
            // etcd on this machine might not have started yet. So check whether the other members list a member that
            // does not answer.
            return try await firstSilent(of: Self.membersWithoutAnswer(in: others), askedFrom: others)
        case .report(let report):
            // The user has accepted the problems of the other etcd members. They might never recover, so do not wait
            // for them.
            if isWaived(machine), !report.leader.isEmpty { return nil }
            let reports = others.filter { $0.value.report != nil }
            return Self.reasonToStayUp(leaving: [:], staying: reports.merging([machine: own]) { $1 })
        }
    }

    /// True if the members that have answered are more than half of all voting members.
    static func isMajority(_ answers: [String: EtcdQueryResult]) -> Bool {
        let reports = answers.values.compactMap(\.report)
        guard let voters = reports.map({ $0.members.count { !$0.isLearner } }).max(), voters > 0 else { return false }
        return Set(reports.map(\.id)).count > voters / 2
    }

    private func targets(besides names: [String], in cluster: Cluster) -> [String: NodeSSHTarget] {
        targets.filter { !names.contains($0.key) && (cluster.node($0.key) != nil || machines.contains($0.key)) }
    }

    /// Reports a failed etcd query on a machine without a Node object. The failed query is the only sign that such a
    /// machine is down.
    private func machineFailure(in answers: [String: EtcdQueryResult]) -> LocalizableMessage? {
        Self.failures(answers).first { machines.contains($0.node) }
            .map { "could not query etcd on the machine \($0.node): \($0.why)" }
    }

    /// Some etcd members give no answer over SSH, for example if the settings lack their machine. Checks whether one of
    /// them is dead.
    ///
    /// Members on the `leaving` nodes are ignored. Their own maintenance might have stopped them.
    private func silentMember(
        besides leaving: [String: NodeSSHTarget],
        _ others: [String: EtcdQueryResult],
        in cluster: Cluster
    ) async throws -> LocalizableMessage? {
        let names = leaving.values.reduce(into: Set<String>()) { names, target in
            names.formUnion([target.node, target.ssh.host])
            names.formUnion(cluster.node(target.node)?.namesAndAddresses ?? [])
        }
        func unknown(in answers: [String: EtcdQueryResult]) -> [EtcdStatusReport.Member] {
            Self.membersWithoutAnswer(in: answers).filter { names.isDisjoint(with: $0.addresses + [$0.name]) }
        }
        if others.values.contains(where: { $0.report != nil }), unknown(in: others).isEmpty { return nil }
        let own = try await answers(of: leaving)
        // etcd loses no further vote if no member runs on `leaving` now.
        let mayVote = own.contains { node, answer in
            if case .failed = answer { cluster.node(node)?.ready != false } else { answer.report != nil }
        }
        guard mayVote else { return nil }
        let all = others.merging(own) { $1 }
        return try await firstSilent(of: unknown(in: all), askedFrom: all)
    }

    /// Returns a message about the first unreachable etcd member. The connections are tried from one node whose own
    /// member has answered.
    private func firstSilent(
        of members: [EtcdStatusReport.Member],
        askedFrom answers: [String: EtcdQueryResult]
    ) async throws -> LocalizableMessage? {
        guard let node = answers.filter({ $0.value.report != nil }).keys.min(), let target = targets[node] else {
            return nil
        }
        for member in members {
            do {
                let address = try await EtcdGatewayClient.answeringAddress(
                    of: member,
                    from: target,
                    over: shell,
                    timeout: Self.queryTimeout
                )
                if address == nil { return "etcd member \(member.name) is unreachable from \(node)" }
            } catch is CancellationError {
                throw CancellationError()
            } catch {
                return "could not check etcd member \(member.name): \(error)"
            }
        }
        return nil
    }

    private func noteOnce(_ text: String) {
        if cache.withLock({ $0.notes.insert(text).inserted }) { note(text) }
    }

    private func answers(of members: [String: NodeSSHTarget]) async throws -> [String: EtcdQueryResult] {
        try await withThrowingTaskGroup(of: (String, EtcdQueryResult).self) { group in
            for (node, target) in members { group.addTask { (node, try await self.answer(of: target)) } }
            var answers: [String: EtcdQueryResult] = [:]
            for try await (node, answer) in group {
                if case .none = answer, possibleMembers.contains(node) { continue }
                answers[node] = answer
            }
            return answers
        }
    }

    private func answer(of target: NodeSSHTarget) async throws -> EtcdQueryResult {
        if let last = cache.withLock({ $0.answers[target.node] }), time.now < last.at + Self.cacheLifetime {
            return last.answer
        }
        let answer = try await query(target)
        cache.withLock { cache in
            cache.answers[target.node] = (answer, time.now)
            if answer.report != nil { cache.seenMembers.insert(target.node) }
        }
        return answer
    }

    private func query(_ target: NodeSSHTarget) async throws -> EtcdQueryResult {
        do {
            return try await EtcdGatewayClient.query(target, over: shell, timeout: Self.queryTimeout)
        } catch is CancellationError {
            throw CancellationError()
        } catch {
            return .failed("\(error)")
        }
    }
}

// MARK: Evaluating the responses

extension EtcdQuorumCheck {
    private static func failures(_ answers: [String: EtcdQueryResult]) -> [(node: String, why: String)] {
        answers.sorted { $0.key < $1.key }.compactMap { node, answer in
            if case .failed(let reason) = answer { (node, reason) } else { nil }
        }
    }

    /// Returns the etcd members that are in the member list, but have not reported their status.
    private static func membersWithoutAnswer(in answers: [String: EtcdQueryResult]) -> [EtcdStatusReport.Member] {
        EtcdStatusReport.membersWithoutReport(among: answers.sorted { $0.key < $1.key }.compactMap(\.value.report))
    }

    /// True if at least one query failed and no member reported its status.
    static func isHealthUnknown(_ answers: [String: EtcdQueryResult]) -> Bool {
        let hasReport = answers.values.contains { $0.report != nil }
        return !hasReport && !failures(answers).isEmpty
    }

    /// Returns why etcd still needs the `leaving` nodes. Nil if the other members are healthy. The answers of `leaving`
    /// are used only if no other member could be queried.
    static func reasonToStayUp(
        leaving own: [String: EtcdQueryResult],
        staying answers: [String: EtcdQueryResult]
    ) -> LocalizableMessage? {
        let sorted = answers.sorted { $0.key < $1.key }
        for case (let node, .down(let reason)) in sorted { return "etcd is not responding on \(node): \(reason)" }
        if isHealthUnknown(answers) {
            let leaving = own.sorted { $0.key < $1.key }.first { if case .none = $0.value { false } else { true } }
            guard let node = leaving?.key else { return nil }
            let reasons = failures(answers).map { "\($0.node): \($0.why)" }.joined(separator: "; ")
            return
                "could not check the health of the other etcd members (\(reasons)); resolve the error, or skip this "
                + "check by planning again with --waive \"control-plane-quorum \(node) until DATE: REASON\""
        }
        let reports = sorted.compactMap { node, answer in
            if case .report(let report) = answer { (node: node, report: report) } else { nil }
        }
        guard let first = reports.first else { return nil }
        for (node, answer) in sorted { if case .none = answer { return "etcd is not responding on \(node)" } }
        for (node, report) in reports where report.leader.isEmpty { return "etcd on \(node) has no leader" }
        for (node, report) in reports where report.leader != first.report.leader {
            return "the etcd members on \(node) and \(first.node) report different leaders"
        }
        for (node, report) in reports {
            if let learner = report.members.first(where: { $0.isLearner }) {
                return "etcd member \(learner.name) is still a learner"
            }
            if let alarm = report.alarms.first { return "etcd on \(node) has raised the \(alarm.name) alarm" }
        }
        return nil
    }
}
