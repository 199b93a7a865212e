package import ClusterModel
package import Config
package import Execution
import Foundation
package import Support

/// Removes the pods from powered-off nodes, so that they start on other nodes.
///
/// Handles only a limited number of nodes per 24 hours. Never removes a majority of the pods of a quorum workload, such
/// as etcd.
package struct DeadMachineController: Sendable {
    /// The controller's state that survives a restart of the process or its pod.
    private struct PersistedState: Codable {
        struct EvacuatedNode: Codable {
            var node: String
            var at: Instant
            /// For each workload that needs a quorum: how many of its pods ran on the dead node.
            var votingMembers: [String: Int]

            private enum CodingKeys: String, CodingKey {
                case node, at
                case votingMembers = "members"
            }
        }

        var released: [EvacuatedNode] = []
        /// The last notification text for each node. It prevents queueing the same notification twice.
        var lastNotices: [String: String] = [:]
        /// The notifications that are not yet delivered to all of their hooks (webhooks or commands). Nil for none.
        var notices: [PendingHookNotification]?

        private enum CodingKeys: String, CodingKey {
            case released = "freed"
            case lastNotices = "told"
            case notices
        }
    }

    static let recordName = "machines.json"
    private static let day = Duration.seconds(86_400)

    private let settings: DeadMachineSettings
    private let actions: any DeadMachineRemediationActions
    private let time: any WallClock
    private var record = PersistedState()

    package init(_ settings: DeadMachineSettings, _ actions: any DeadMachineRemediationActions, time: any WallClock) {
        (self.settings, self.actions, self.time) = (settings, actions, time)
    }

    package static func undeliveredNotices(in files: MaintenanceStateFiles) -> Int {
        FileManager.default.contents(atPath: "\(files.folder)/\(recordName)")
            .flatMap { data in tryOrLog { try JSONDecoder().decode(PersistedState.self, from: data) } }?.notices?.count
            ?? 0
    }

    /// Removes the pods from dead nodes, one node after another, within the safety limits.
    ///
    /// - Parameter lockHolder: the holder of Evenkeel's lock on the cluster, if any.
    package mutating func reconcile(at cluster: Cluster, lockHolder: String? = nil) async throws {
        try await load()
        let now = time.now
        record.released.removeAll { now.since($0.at) >= Self.day && !Self.stillAffectsQuorum($0, in: cluster) }
        let unresponsive = cluster.nodes.filter { isUnresponsive($0, at: now) }
        record.lastNotices = record.lastNotices.filter { entry in unresponsive.contains { $0.name == entry.key } }
        for node in unresponsive {
            let pods = cluster.pods.filter { $0.node == node.name && $0.isEvictable }
            if pods.isEmpty { continue }
            let released = PersistedState.EvacuatedNode(
                node: node.name,
                at: now,
                votingMembers: Self.votingMembers(among: pods, of: cluster)
            )
            if let reason = Self.reasonToKeepPods(on: node, lockHolder, at: now)
                ?? exceededLimit(by: released, in: cluster)
            {
                notify(
                    "\(node.name) is unreachable, but its pods are not being force-deleted, because \(reason). If the "
                        + "machine is powered off, run: evenkeel drain \(node.name) --powered-off \(node.name)",
                    of: node
                )
            } else {
                try await removePods(released, node)
            }
        }
        // Save the state before and after delivering the notifications. After a crash, a notification might be sent
        // twice, but is never lost.
        try await save()
        await record.notices?.deliver(through: actions)
        try await save()
    }

    /// Records a dead node, and then removes its pods. Recording comes first, so that the node counts toward the safety
    /// limits even after a crash.
    private mutating func removePods(_ released: PersistedState.EvacuatedNode, _ node: Node) async throws {
        let before = record.released
        record.released = before.filter { $0.node != node.name } + [released]
        try await save()
        do {
            notify(try await actions.removePods(node: node.name, offCheck: settings.powerOffCheck), of: node)
        } catch let
            error
            as UserError
        {
            record.released = before
            notify("\(error)", of: node)
        }
    }

    /// True if the node has been NotReady and silent for `settings.silenceBeforeCheck`. The heartbeat alone is not
    /// precise: a kubelet writes it only every five minutes.
    private func isUnresponsive(_ node: Node, at now: Instant) -> Bool {
        guard !node.ready, let since = [node.notReadySince, node.heartbeat].compactMap(\.self).max() else {
            return false
        }
        return now.since(since) >= settings.silenceBeforeCheck
    }

    private static func votingMembers(among pods: [Pod], of cluster: Cluster) -> [String: Int] {
        let voting = pods.compactMap(\.workload).filter { cluster.quorumMemberCount(of: $0) != nil }
        return Dictionary(voting.map { ("\($0)", 1) }, uniquingKeysWith: +)
    }

    /// True if a quorum still lacks members that ran on this dead node. This ends when the node is no longer NotReady,
    /// and the workload has all its pods.
    private static func stillAffectsQuorum(_ released: PersistedState.EvacuatedNode, in cluster: Cluster) -> Bool {
        if released.votingMembers.isEmpty { return false }
        if cluster.node(released.node)?.ready == false { return true }
        return cluster.workloads.keys.contains { workload in
            guard released.votingMembers["\(workload)"] != nil, let all = cluster.quorumMemberCount(of: workload) else {
                return false
            }
            // Count pods on NotReady nodes as members too, because this controller has not removed them yet.
            let placed = cluster.pods.count { pod in
                pod.workload == workload && (pod.ready || pod.node.flatMap(cluster.node)?.ready == false)
            }
            return placed < all
        }
    }

    /// Returns why the node's pods must stay: the annotation `evenkeel.io/hold`, or another process's lock on the
    /// cluster. Nil otherwise.
    private static func reasonToKeepPods(on node: Node, _ lockHolder: String?, at now: Instant) -> String? {
        if let hold = node.externalMaintenance, hold.state == .holding, !hold.isOver(at: now) {
            return "the node has the annotation \(KeepNodeInServiceAnnotation.annotation)"
        }
        return lockHolder.map { "\($0) holds the cluster lock" }
    }

    /// Returns why the pods of this node must not be removed, or nil. Either the limit of nodes per 24 hours is
    /// reached, or a workload would lose its quorum.
    private func exceededLimit(by next: PersistedState.EvacuatedNode, in cluster: Cluster) -> String? {
        let others = record.released.filter { $0.node != next.node }
        if others.count(where: { next.at.since($0.at) < Self.day }) >= settings.maxNodesPerDay {
            return """
                the `deadMachines.perDay` limit of \(settings.maxNodesPerDay.counted("node")) in 24 hours has been \
                reached
                """
        }
        for workload in cluster.workloads.keys.sorted() {
            guard let lost = next.votingMembers["\(workload)"], let all = cluster.quorumMemberCount(of: workload) else {
                continue
            }
            let gone = lost + others.reduce(0) { $0 + ($1.votingMembers["\(workload)"] ?? 0) }
            if gone >= all / 2 + 1 {
                return """
                    doing so would bring the number of force-deleted pods to \(gone) of the \(all) in \(workload) and \
                    put its quorum at risk
                    """
            }
        }
        return nil
    }

    /// Queues a notification about the node, unless the node's last notification had the same text.
    private mutating func notify(_ text: String, of node: Node) {
        guard record.lastNotices.updateValue(text, forKey: node.name) != text else { return }
        var notices = record.notices ?? []
        let notice = PendingHookNotification(event: HookSettings.Trigger.blocked.rawValue, at: time.now, text: text)
        notices.post(notice, through: actions)
        record.notices = notices
    }

    private mutating func load() async throws {
        guard let text = try await actions.loadRecord() else { return }
        do { record = try JSONDecoder().decode(PersistedState.self, from: Data(text.utf8)) } catch {
            DebugLog.dropped(error)
            actions.log(
                """
                \(Self.recordName) is corrupt, so the record of recent actions on dead machines was lost; the \
                `deadMachines` limits now count from zero
                """
            )
        }
    }

    private func save() async throws {
        let encoder = JSONEncoder()
        encoder.outputFormatting = .sortedKeys
        try await actions.save(record: String(decoding: try encoder.encode(record), as: UTF8.self))
    }
}
