package import ClusterModel
package import Execution
package import Support
import Synchronization

/// Checks the health of etcd over SSH, before a node that runs an etcd member is taken out of service.
package final class EtcdQuorumCheck: QuorumChecker {
    private static let queryTimeout: Duration = .seconds(20)
    /// How long a result is reused, because the drain and each playbook step request the same check.
    private static let cacheLifetime: Duration = .seconds(5)

    private struct Cache: Sendable {
        var answers: [String: (answer: EtcdQueryResult, at: Instant)] = [:]
        var notes: Set<String> = []
    }

    private let shell: SSHNodeShell
    private let targets: [String: NodeSSHTarget]
    private let possibleMembers: Set<String>
    private let isWaived: @Sendable (String) -> Bool
    private let time: any WallClock
    private let note: @Sendable (String) -> Void
    private let cache = Mutex(Cache())

    /// Creates a health check for the etcd members on the given nodes.
    ///
    /// - Parameters:
    ///   - possibleMembers: the nodes in `members` that count only if etcd is found on them.
    ///   - isWaived: true for a node whose risk to the quorum the user has accepted.
    package init(
        _ members: [NodeSSHTarget],
        possibleMembers: Set<String>,
        over shell: SSHNodeShell,
        isWaived: @escaping @Sendable (String) -> Bool,
        time: any WallClock,
        note: @escaping @Sendable (String) -> Void
    ) {
        targets = Dictionary(members.map { ($0.node, $0) }) { first, _ in first }
        self.possibleMembers = possibleMembers
        (self.shell, self.isWaived, self.time, self.note) = (shell, isWaived, time, note)
    }

    package func reasonToStayUp(leaving nodes: [String], in cluster: Cluster) async throws -> String? {
        let leaving = targets.filter { nodes.contains($0.key) }
        guard !leaving.isEmpty else { return nil }
        let others = try await answers(of: targets.filter { leaving[$0.key] == nil && cluster.node($0.key) != nil })
        var own: [String: EtcdQueryResult] = [:]
        if Self.isHealthUnknown(others) { own = try await answers(of: leaving) }
        guard let obstacle = Self.reasonToStayUp(leaving: own, staying: others) else {
            for (node, reason) in Self.failures(others) { noteOnce("etcd on \(node) could not be asked: \(reason)") }
            return nil
        }
        guard let node = leaving.keys.sorted().first(where: isWaived) else { return obstacle }
        noteOnce("\(node) leaves by its waiver, though \(obstacle)")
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
        let now = time.now
        if let last = cache.withLock({ $0.answers[target.node] }), now < last.at + Self.cacheLifetime {
            return last.answer
        }
        let answer = try await query(target)
        cache.withLock { $0.answers[target.node] = (answer, now) }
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

    /// True if at least one query failed and no member reported its status.
    static func isHealthUnknown(_ answers: [String: EtcdQueryResult]) -> Bool {
        let hasReport = answers.values.contains { if case .report = $0 { true } else { false } }
        return !hasReport && !failures(answers).isEmpty
    }

    /// Returns why the leaving nodes must stay up, or nil if the other etcd members are healthy. The leaving nodes' own
    /// results matter only if no other member could be queried.
    static func reasonToStayUp(
        leaving own: [String: EtcdQueryResult],
        staying answers: [String: EtcdQueryResult]
    ) -> String? {
        let sorted = answers.sorted { $0.key < $1.key }
        for case (let node, .down(let reason)) in sorted { return "etcd does not answer on \(node): \(reason)" }
        if isHealthUnknown(answers) {
            let leaving = own.sorted { $0.key < $1.key }.first { if case .none = $0.value { false } else { true } }
            guard let node = leaving?.key else { return nil }
            let reasons = failures(answers).map { "\($0.node): \($0.why)" }.joined(separator: "; ")
            return
                "no other member of etcd could be asked whether it is well (\(reasons)); repair that, or plan again with "
                + "--waive \"control-plane-quorum \(node) until DATE: REASON\""
        }
        let reports = sorted.compactMap { node, answer in
            if case .report(let report) = answer { (node: node, report: report) } else { nil }
        }
        guard let first = reports.first else { return nil }
        for (node, answer) in sorted { if case .none = answer { return "etcd does not answer on \(node)" } }
        for (node, report) in reports where report.leader.isEmpty { return "etcd on \(node) knows no leader" }
        for (node, report) in reports where report.leader != first.report.leader {
            return "etcd on \(node) follows another leader than on \(first.node)"
        }
        for (node, report) in reports {
            if let learner = report.members.first(where: { $0.isLearner }) {
                return "etcd's member \(learner.name) has no vote yet"
            }
            if let alarm = report.alarms.first { return "etcd on \(node) has raised the alarm \(alarm.name)" }
        }
        return nil
    }
}
