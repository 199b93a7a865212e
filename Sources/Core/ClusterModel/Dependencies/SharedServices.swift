/// Tells which workloads serve others, who uses them, and in which order they leave their nodes.
///
/// It names workloads and not pods, so it stays true while pods move.
package struct SharedServices: Hashable, Sendable {
    /// The widest come first.
    package let all: [SharedService]
    package var dataKeepers: [DataKeepingDaemons] = []
    package var entryPoints: [EntryPointDaemonSet] = []
    /// True if Evenkeel takes each node out of a load balancer before its maintenance.
    package var hasLoadBalancer = false
    /// True if a Service accepts external traffic on every node, also on one that has been drained.
    package var hasNodePorts = false
    private var indicesByServer: [WorkloadID: [Int]] = [:]
    private var indicesByUser: [WorkloadID: [Int]] = [:]
    private var indicesByClaim: [ClaimID: [Int]] = [:]
    private var evictionRanks: [WorkloadID: Int] = [:]

    package init(_ services: [SharedService] = []) {
        all = services.enumerated().sorted { ($0.element.kind, $0.offset) < ($1.element.kind, $1.offset) }
            .map(\.element)
        for (index, service) in all.enumerated() {
            for server in service.servers { indicesByServer[server, default: []].append(index) }
            guard service.kind == .registry || service.kind == .storage else { continue }
            for user in service.users { indicesByUser[user, default: []].append(index) }
            for claim in service.claims { indicesByClaim[claim, default: []].append(index) }
        }
        evictionRanks = ServerDependencyGraph(all).ranks
    }

    /// What the workload provides to others, the widest first.
    package func served(by workload: WorkloadID) -> [SharedService] {
        indicesByServer[workload]?.map { all[$0] } ?? []
    }

    /// The registries and storage servers that the pod uses.
    package func used(by pod: Pod) -> [SharedService] {
        var indices = pod.workload.flatMap { indicesByUser[$0] } ?? []
        for claim in pod.claims where !indicesByClaim.isEmpty {
            let found = indicesByClaim[ClaimID(namespace: pod.id.namespace, name: claim), default: []]
            indices += found.filter { !indices.contains($0) }
        }
        return indices.map { all[$0] }
    }

    /// The registry in the cluster that has this image. Nil if the image comes from outside.
    package func registry(ofImage image: String) -> SharedService? {
        all.first { $0.kind == .registry && image.hasPrefix("\($0.address)/") }
    }

    /// True if some pods must leave their nodes before others.
    package var ordersEvictions: Bool { !evictionRanks.isEmpty }

    /// Users have a lower rank than what they use, and leave first. A workload that serves no other has the rank 0.
    package func evictionRank(of workload: WorkloadID?) -> Int { workload.flatMap { evictionRanks[$0] } ?? 0 }

    /// True if the pod uses the service and must leave before its servers. Of two servers that use each other, this is
    /// true for only one.
    package func leavesFirst(_ pod: Pod, before service: SharedService) -> Bool {
        service.isUsed(by: pod) && ranksBelow(service, pod.workload)
    }

    package func leavesFirst(_ workload: WorkloadID, before service: SharedService) -> Bool {
        service.isUsed(by: workload) && ranksBelow(service, workload)
    }

    private func ranksBelow(_ service: SharedService, _ user: WorkloadID?) -> Bool {
        let rank = evictionRank(of: user)
        return service.ordersEvictions && service.servers.allSatisfy { rank < evictionRank(of: $0) }
    }
}

/// Which servers use which other servers, without cycles.
private struct ServerDependencyGraph {
    private var usersByServer: [WorkloadID: Set<WorkloadID>] = [:]

    /// In a cycle, the use with the smallest harm is dropped. A pod cannot stop without its storage, and cannot start
    /// without its registry. It can do both without DNS.
    init(_ services: [SharedService]) {
        let ordering = services.filter(\.ordersEvictions)
        let servers = Set(ordering.flatMap(\.servers)).sorted()
        for server in servers { usersByServer[server] = [] }
        for service in ordering.reversed() {
            for user in servers where service.isUsed(by: user) {
                let indirectUsers = allUsers(of: user)
                guard indirectUsers.isDisjoint(with: service.servers) else { continue }
                for server in service.servers { usersByServer[server]?.insert(user) }
            }
        }
    }

    private func allUsers(of server: WorkloadID) -> Set<WorkloadID> {
        var (found, pending) = (Set<WorkloadID>(), [server])
        while let next = pending.popLast() {
            for user in usersByServer[next, default: []] where found.insert(user).inserted { pending.append(user) }
        }
        return found
    }

    /// For each server: one more than the highest rank of its users.
    var ranks: [WorkloadID: Int] {
        var ranks: [WorkloadID: Int] = [:]
        func rank(of server: WorkloadID) -> Int {
            if let known = ranks[server] { return known }
            let found = 1 + (usersByServer[server, default: []].map { rank(of: $0) }.max() ?? 0)
            ranks[server] = found
            return found
        }
        for server in usersByServer.keys { _ = rank(of: server) }
        return ranks
    }
}
