package import ClusterModel
package import Config
import Execution
import Foundation
package import Support

/// Frees the pods of dead machines, so that they start elsewhere: so many machines a day, and never those of a majority.
package struct DeadMachineController: Sendable {
    /// What outlives the process and its pod. Older releases wrote `freed` and `told`.
    private struct PersistedState: Codable {
        struct ReleasedNode: Codable {
            var node: String
            var at: Instant
            /// How many members each workload has lost that may need a majority of them.
            var members: [String: Int]
        }

        var freed: [ReleasedNode] = []
        /// By node: the last notice, which is not queued twice.
        var told: [String: String] = [:]
        /// The notices that a hook has not taken yet.
        var notices: [PendingHookNotification]?
    }

    static let recordName = "machines.json"
    private static let day = Duration.seconds(86_400)

    private let settings: DeadMachineSettings
    private let tool: any DeadMachineActions
    private let time: any WallClock
    private var record = PersistedState()

    package init(_ settings: DeadMachineSettings, _ tool: any DeadMachineActions, time: any WallClock) {
        (self.settings, self.tool, self.time) = (settings, tool, time)
    }

    static func undeliveredNotices(in files: ScheduledMaintenanceStateFiles) -> Int {
        FileManager.default.contents(atPath: "\(files.folder)/\(recordName)")
            .flatMap { data in tryOrLog { try JSONDecoder().decode(PersistedState.self, from: data) } }?.notices?.count
            ?? 0
    }

    /// Frees what may be freed now, one node after another.
    ///
    /// - Parameter lockHolder: the holder of the cluster's lock; nil if the lock is free.
    package mutating func look(at cluster: Cluster, lockHolder: String? = nil) async throws {
        try await load()
        let now = time.now
        record.freed.removeAll { now.since($0.at) >= Self.day && !Self.isStillMissed($0, in: cluster) }
        let silent = cluster.nodes.filter { isSilent($0, at: now) }
        record.told = record.told.filter { told in silent.contains { $0.name == told.key } }
        for node in silent {
            let pods = cluster.pods.filter { $0.node == node.name && $0.isEvictable }
            if pods.isEmpty { continue }
            let freed = PersistedState.ReleasedNode(
                node: node.name,
                at: now,
                members: Self.members(among: pods, of: cluster)
            )
            if let reason = Self.otherClaim(on: node, lockHolder, at: now) ?? limit(against: freed, in: cluster) {
                tell(
                    "\(node.name) does not answer, and its pods are not freed, as \(reason). If its machine is off: "
                        + "evenkeel drain \(node.name) --powered-off \(node.name)",
                    of: node
                )
            } else {
                try await free(freed, node)
            }
        }
        // The record is written before and after the delivery: a notice may come twice, and is never lost.
        try await keep()
        await record.notices?.deliver(through: tool)
        try await keep()
    }

    /// The node is counted before it is freed, so the limits hold also if this process dies meanwhile.
    private mutating func free(_ freed: PersistedState.ReleasedNode, _ node: Node) async throws {
        let before = record.freed
        record.freed = before.filter { $0.node != node.name } + [freed]
        try await keep()
        do { tell(try await tool.free(node: node.name, offCheck: settings.offCheck), of: node) } catch let error
            as UserError
        {
            record.freed = before
            tell("\(error)", of: node)
        }
    }

    /// A kubelet writes its heartbeat into the Node only every five minutes, so the time counts from the change of Ready.
    private func isSilent(_ node: Node, at now: Instant) -> Bool {
        guard !node.ready, let since = [node.notReadySince, node.heartbeat].compactMap(\.self).max() else {
            return false
        }
        return now.since(since) >= settings.after
    }

    private static func members(among pods: [Pod], of cluster: Cluster) -> [String: Int] {
        let voting = pods.compactMap(\.workload).filter { cluster.membersThatVote(of: $0) != nil }
        return Dictionary(voting.map { ("\($0)", 1) }, uniquingKeysWith: +)
    }

    /// Members that were moved count for as long as their machine is away, or their workload lacks a member.
    private static func isStillMissed(_ freed: PersistedState.ReleasedNode, in cluster: Cluster) -> Bool {
        if freed.members.isEmpty { return false }
        if cluster.node(freed.node)?.ready == false { return true }
        return cluster.workloads.keys.contains { workload in
            guard freed.members["\(workload)"] != nil, let all = cluster.membersThatVote(of: workload) else {
                return false
            }
            // A member on a silent node has not moved yet.
            let placed = cluster.pods.count { pod in
                pod.workload == workload && (pod.ready || pod.node.flatMap(cluster.node)?.ready == false)
            }
            return placed < all
        }
    }

    /// Describes another claim on the node, such as a hold or the cluster's lock; nil if there is none.
    private static func otherClaim(on node: Node, _ lockHolder: String?, at now: Instant) -> String? {
        if let hold = node.foreignWork, hold.stage == .holding, !hold.isOver(at: now) {
            return "it has the annotation \(MaintenanceHold.annotation)"
        }
        return lockHolder.map { "\($0) has the cluster's lock" }
    }

    /// What the limits have against one node more; nil for nothing.
    private func limit(against next: PersistedState.ReleasedNode, in cluster: Cluster) -> String? {
        let others = record.freed.filter { $0.node != next.node }
        if others.count(where: { next.at.since($0.at) < Self.day }) >= settings.perDay {
            return "`deadMachines.perDay` allows \(settings.perDay.counted("node")) in 24 hours"
        }
        for workload in cluster.workloads.keys.sorted() {
            guard let lost = next.members["\(workload)"], let all = cluster.membersThatVote(of: workload) else {
                continue
            }
            let gone = lost + others.reduce(0) { $0 + ($1.members["\(workload)"] ?? 0) }
            if gone >= all / 2 + 1 { return "\(gone) of \(all) pods of \(workload) would have moved" }
        }
        return nil
    }

    /// What is still as it was has been queued.
    private mutating func tell(_ text: String, of node: Node) {
        guard record.told.updateValue(text, forKey: node.name) != text else { return }
        var notices = record.notices ?? []
        let notice = PendingHookNotification(event: HookSettings.Trigger.blocked.rawValue, at: time.now, text: text)
        notices.post(notice, through: tool)
        record.notices = notices
    }

    private mutating func load() async throws {
        guard let text = try await tool.loadRecord() else { return }
        do { record = try JSONDecoder().decode(PersistedState.self, from: Data(text.utf8)) } catch {
            DebugLog.dropped(error)
            tool.log("\(Self.recordName) is damaged, so the limits for dead machines count from now")
        }
    }

    private func keep() async throws {
        let encoder = JSONEncoder()
        encoder.outputFormatting = .sortedKeys
        try await tool.save(record: String(decoding: try encoder.encode(record), as: UTF8.self))
    }
}
