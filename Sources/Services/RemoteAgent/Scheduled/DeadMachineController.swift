package import ClusterModel
package import Config
import Execution
import Foundation
package import Support

/// Removes the pods from powered-off nodes, so that the pods start on other nodes. The code calls this "releasing" the
/// pods. Only a limited number of nodes is handled in 24 hours. If a workload needs a quorum, the controller never
/// removes the majority of its pods.
package struct DeadMachineController: Sendable {
    /// The controller's state that survives a restart of the process or its pod. Older Evenkeel versions wrote only the
    /// JSON keys `freed` and `told`.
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
        /// The notifications that are not yet delivered to all of their hooks (webhooks or commands).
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
    private let actions: any DeadMachineOperations
    private let time: any WallClock
    private var record = PersistedState()

    package init(_ settings: DeadMachineSettings, _ actions: any DeadMachineOperations, time: any WallClock) {
        (self.settings, self.actions, self.time) = (settings, actions, time)
    }

    static func undeliveredNotices(in files: MaintenanceStateFiles) -> Int {
        FileManager.default.contents(atPath: "\(files.folder)/\(recordName)")
            .flatMap { data in tryOrLog { try JSONDecoder().decode(PersistedState.self, from: data) } }?.notices?.count
            ?? 0
    }

    /// Removes the pods from dead nodes, one node after another. Handles only a limited number of nodes in 24 hours. If
    /// a workload needs a quorum, never removes the majority of its pods.
    ///
    /// - Parameter lockHolder: the holder of Evenkeel's lock on the cluster. Nil if the lock is free.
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
            if let reason = Self.otherClaim(on: node, lockHolder, at: now) ?? exceededLimit(by: released, in: cluster) {
                notify(
                    "\(node.name) does not answer, and its pods are not freed, as \(reason). If its machine is off: "
                        + "evenkeel drain \(node.name) --powered-off \(node.name)",
                    of: node
                )
            } else {
                try await releasePods(released, node)
            }
        }
        // Save the state before and after delivering the notifications. After a crash, a notification may be sent
        // twice, but is never lost.
        try await save()
        await record.notices?.deliver(through: actions)
        try await save()
    }

    /// Records a dead node in the saved state, and then removes the node's pods. The controller limits the number of
    /// nodes per day, and the number of removed quorum members. Because the state is saved first, the node counts
    /// toward both limits even if this process dies.
    private mutating func releasePods(_ released: PersistedState.EvacuatedNode, _ node: Node) async throws {
        let before = record.released
        record.released = before.filter { $0.node != node.name } + [released]
        try await save()
        do { notify(try await actions.releasePods(node: node.name, offCheck: settings.offCheck), of: node) } catch let
            error
            as UserError
        {
            record.released = before
            notify("\(error)", of: node)
        }
    }

    /// True if the node is not Ready, and has been silent for at least the duration `settings.after`. The silence
    /// starts at the last heartbeat or at the change to NotReady, whichever is later. A kubelet writes the heartbeat to
    /// the Node only every five minutes, so the heartbeat alone would be too inexact.
    private func isUnresponsive(_ node: Node, at now: Instant) -> Bool {
        guard !node.ready, let since = [node.notReadySince, node.heartbeat].compactMap(\.self).max() else {
            return false
        }
        return now.since(since) >= settings.after
    }

    private static func votingMembers(among pods: [Pod], of cluster: Cluster) -> [String: Int] {
        let voting = pods.compactMap(\.workload).filter { cluster.quorumMemberCount(of: $0) != nil }
        return Dictionary(voting.map { ("\($0)", 1) }, uniquingKeysWith: +)
    }

    /// True if an earlier removal of pods from a dead node still weakens a workload's quorum. The removed pods count as
    /// lost members while the node is not Ready. They also count as lost while their workload has too few members.
    private static func stillAffectsQuorum(_ released: PersistedState.EvacuatedNode, in cluster: Cluster) -> Bool {
        if released.votingMembers.isEmpty { return false }
        if cluster.node(released.node)?.ready == false { return true }
        return cluster.workloads.keys.contains { workload in
            guard released.votingMembers["\(workload)"] != nil, let all = cluster.quorumMemberCount(of: workload) else {
                return false
            }
            // Count the quorum members that the workload has now: its Ready pods, and its pods on NotReady nodes. This
            // controller has not removed the pods on those nodes yet, so it does not treat them as missing.
            let placed = cluster.pods.count { pod in
                pod.workload == workload && (pod.ready || pod.node.flatMap(cluster.node)?.ready == false)
            }
            return placed < all
        }
    }

    /// Describes why the node's pods must not be removed. Either the node has a hold annotation (`evenkeel.io/hold`),
    /// or another process has Evenkeel's lock on the cluster. Nil if neither applies.
    private static func otherClaim(on node: Node, _ lockHolder: String?, at now: Instant) -> String? {
        if let hold = node.externalMaintenance, hold.state == .holding, !hold.isOver(at: now) {
            return "it has the annotation \(MaintenanceHoldAnnotation.annotation)"
        }
        return lockHolder.map { "\($0) has the cluster's lock" }
    }

    /// Checks whether removing the pods from this dead node would exceed a limit, and describes that limit. The first
    /// limit is the number of nodes in 24 hours. The second limit is that a workload with a quorum must not lose the
    /// majority of its pods. Nil if no limit is exceeded.
    private func exceededLimit(by next: PersistedState.EvacuatedNode, in cluster: Cluster) -> String? {
        let others = record.released.filter { $0.node != next.node }
        if others.count(where: { next.at.since($0.at) < Self.day }) >= settings.perDay {
            return "`deadMachines.perDay` allows \(settings.perDay.counted("node")) in 24 hours"
        }
        for workload in cluster.workloads.keys.sorted() {
            guard let lost = next.votingMembers["\(workload)"], let all = cluster.quorumMemberCount(of: workload) else {
                continue
            }
            let gone = lost + others.reduce(0) { $0 + ($1.votingMembers["\(workload)"] ?? 0) }
            if gone >= all / 2 + 1 { return "\(gone) of \(all) pods of \(workload) would have moved" }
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
            actions.log("\(Self.recordName) is damaged, so the limits for dead machines count from now")
        }
    }

    private func save() async throws {
        let encoder = JSONEncoder()
        encoder.outputFormatting = .sortedKeys
        try await actions.save(record: String(decoding: try encoder.encode(record), as: UTF8.self))
    }
}
