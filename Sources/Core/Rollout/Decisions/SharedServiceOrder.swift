import ClusterModel
import PlanModel

/// Where the healthy pods of servers are, among the nodes of the current wave.
struct ServerPodsInWave {
    /// The nodes whose pods have still to leave.
    fileprivate var drainingNodes: [String] = []
    /// The pods that only look healthy: they are being evicted, or their node is in maintenance.
    fileprivate var down: [WorkloadID: Int] = [:]
    /// The pods that serve now, on nodes that are being drained.
    fileprivate var aboutToLeave: [WorkloadID: Int] = [:]
}

/// Lets users leave before what they use, such as a file server, a registry or the DNS server. Keeps a user on its node
/// while its server is down.
enum SharedServiceOrder {
    private enum SharedServiceWait {
        case serverIsDown(SharedService)
        case userHasToLeave(PodID)
        case userHasToStart(WorkloadID)
    }

    /// How long after the last eviction a server waits for the new pods of its users. They might never start.
    private static let userStartTimeout: Duration = .seconds(180)

    /// Returns those of the pods that wait neither for their users nor for their servers.
    ///
    /// - Parameter servers: nil until it is needed. All nodes of the wave share it.
    static func podsFreeOfSharedServices(
        _ pods: [Pod],
        _ progress: NodeProgress,
        _ cluster: WatchedClusterCache,
        _ servers: inout ServerPodsInWave?,
        in run: RunView
    ) -> [Pod] {
        guard cluster.snapshot.sharedServices.ordersEvictions else { return pods }
        return pods.filter { sharedServiceWait(of: $0, progress, cluster, &servers, in: run) == nil }
    }

    /// Describes why the node's drain cannot continue. Nil if one of its pods may be evicted.
    static func sharedServiceWaitText(
        on node: String,
        _ progress: NodeProgress,
        _ servers: inout ServerPodsInWave?,
        in run: RunView
    ) -> LocalizableMessage? {
        guard let cluster = run.cluster, cluster.snapshot.sharedServices.ordersEvictions else { return nil }
        var waits: [(pod: Pod, wait: SharedServiceWait)] = []
        for pod in cluster.pods(on: node) where !pod.isFinished {
            if let wait = sharedServiceWait(of: pod, progress, cluster, &servers, in: run) {
                waits.append((pod, wait))
            } else if pod.isEvictable, !run.staysWithNode(pod) {
                return nil
            }
        }
        guard let pod = firstToLeave(of: waits.map(\.pod), cluster),
            let wait = waits.first(where: { $0.pod.id == pod.id })?.wait
        else { return nil }
        switch wait {
        case .serverIsDown(let service):
            let server = service.servers.min().map { "\($0)" } ?? service.address
            let need: LocalizableMessage = service.kind == .storage ? "its volume" : "its image"
            return "eviction of \(pod.id) is deferred while \(server), which serves \(need), is down"
        case .userHasToLeave(let user):
            return "eviction of \(pod.id) is deferred until its dependent pod \(user) has been evicted"
        case .userHasToStart(let user):
            return """
                eviction of \(pod.id) is deferred until \(user), which depends on that pod, has healthy replacement \
                pods
                """
        }
    }

    private static func firstToLeave(of pods: [Pod], _ cluster: WatchedClusterCache) -> Pod? {
        let services = cluster.snapshot.sharedServices
        return pods.min { services.evictionRank(of: $0.workload) < services.evictionRank(of: $1.workload) }
    }

    /// The times at which a server on a draining node stops waiting for its users.
    static func sharedServiceDeadlines(_ progress: NodeProgress, in run: RunView) -> [Instant] {
        guard run.cluster?.snapshot.sharedServices.ordersEvictions == true else { return [] }
        return [endOfWaitForUsers(progress, in: run), endOfWaitForStarts(in: run)]
    }

    /// Removes the nodes with a pod that needs a server which is down or about to leave. Such a node would only wait
    /// with its cordon, or would delay the server.
    static func withoutUsersOfLeavingServers(
        _ candidates: [String],
        _ cluster: WatchedClusterCache,
        in run: RunView
    ) -> [String] {
        let services = cluster.snapshot.sharedServices
        guard services.ordersEvictions, !candidates.isEmpty else { return candidates }
        let servers = serverPodsInWave(cluster, in: run)
        let leaving = services.all.filter { service in
            service.ordersEvictions && !staysUp(service, servers, cluster)
                && service.servers.contains {
                    run.recorded.healthyPodsAtWaveStart[$0, default: 0] + servers.aboutToLeave[$0, default: 0] > 0
                }
        }
        if leaving.isEmpty { return candidates }
        return candidates.filter { node in
            !cluster.pods(on: node).contains { pod in pod.isEvictable && leaving.contains { $0.isUsed(by: pod) } }
        }
    }

    private static func sharedServiceWait(
        of pod: Pod,
        _ progress: NodeProgress,
        _ cluster: WatchedClusterCache,
        _ cached: inout ServerPodsInWave?,
        in run: RunView
    ) -> SharedServiceWait? {
        let services = cluster.snapshot.sharedServices
        let used = pod.isEvictable && !run.staysWithNode(pod) ? services.used(by: pod) : []
        let served = pod.isHealthy ? pod.workload.map { services.served(by: $0) } ?? [] : []
        if used.isEmpty, served.isEmpty { return nil }
        let servers = cached ?? serverPodsInWave(cluster, in: run)
        cached = servers
        for service in used
        where isDown(service, servers, cluster, in: run) && services.leavesFirst(pod, before: service) {
            if cluster.snapshot.needs(service, toMove: pod) { return .serverIsDown(service) }
        }
        for service in served where service.ordersEvictions && !staysUp(service, servers, cluster) {
            if let wait = waitForUsers(of: service, server: pod, progress, servers, cluster, in: run) { return wait }
        }
        return nil
    }

    private static func waitForUsers(
        of service: SharedService,
        server: Pod,
        _ progress: NodeProgress,
        _ servers: ServerPodsInWave,
        _ cluster: WatchedClusterCache,
        in run: RunView
    ) -> SharedServiceWait? {
        let services = cluster.snapshot.sharedServices
        let isOverdue = run.now >= endOfWaitForUsers(progress, in: run)
        let returnsSoon = server.isEvictable && (server.workload.flatMap { run.recorded.waitingForNode[$0] } ?? 0) == 0
        for node in servers.drainingNodes {
            for pod in cluster.pods(on: node)
            where hasToLeave(pod, from: node, before: service, in: run) && services.leavesFirst(pod, before: service) {
                // A pod cannot stop without its storage, so the server's own node would never become empty.
                let isLeaving = pod.terminating || progress.leaving[pod.uid] != nil
                let blocksOwnNode = service.kind == .storage && node == server.node && (isLeaving || !returnsSoon)
                if !isOverdue || blocksOwnNode { return .userHasToLeave(pod.id) }
            }
        }
        guard !isOverdue, run.now < endOfWaitForStarts(in: run) else { return nil }
        // A pod that has no room might need the server's node, so waiting for it would not help.
        let unschedulable = Set(cluster.pods(on: "").filter { $0.startProblem != nil }.compactMap(\.workload))
        let starting = run.shortfalls(in: cluster, nodesAreOut: true).map(\.workload).filter {
            !unschedulable.contains($0) && services.leavesFirst($0, before: service)
        }
        return starting.min().map { .userHasToStart($0) }
    }

    private static func hasToLeave(
        _ pod: Pod,
        from node: String,
        before service: SharedService,
        in run: RunView
    ) -> Bool {
        // An evicted pod is Succeeded or Failed before the kubelet has unmounted its volumes. The unmount can hang
        // if the storage server is down, so that server waits until the pod is gone.
        if pod.isFinished { return service.kind == .storage && run.nodes[node]?.leaving[pod.uid] != nil }
        return pod.isEvictable && !run.staysWithNode(pod)
    }

    /// Users that cannot leave must not fail the server's node too. So the server keeps half of the drain's time.
    private static func endOfWaitForUsers(_ progress: NodeProgress, in run: RunView) -> Instant {
        run.deadline(
            for: run.spec.timeouts.drain / 2,
            since: EvictionLimits.jobDeadline(for: progress, in: run) ?? progress.phaseStartedAt
        )
    }

    private static func endOfWaitForStarts(in run: RunView) -> Instant {
        run.recorded.podStartTracker.lastEviction + Self.userStartTimeout
    }

    private static func isDown(
        _ service: SharedService,
        _ servers: ServerPodsInWave,
        _ cluster: WatchedClusterCache,
        in run: RunView
    ) -> Bool {
        // A server that was removed on purpose does not come back.
        let isExpected = service.servers.contains {
            cluster.expectedPods(of: $0) > 0 || run.recorded.healthyPodsAtWaveStart[$0, default: 0] > 0
        }
        return isExpected
            && service.servers.allSatisfy { cluster.healthyPods[$0, default: 0] <= servers.down[$0, default: 0] }
    }

    /// True if the service has a healthy pod that the current wave does not take away.
    private static func staysUp(
        _ service: SharedService,
        _ servers: ServerPodsInWave,
        _ cluster: WatchedClusterCache
    ) -> Bool {
        service.servers.contains {
            cluster.healthyPods[$0, default: 0] > servers.down[$0, default: 0] + servers.aboutToLeave[$0, default: 0]
        }
    }

    private static func serverPodsInWave(_ cluster: WatchedClusterCache, in run: RunView) -> ServerPodsInWave {
        let services = cluster.snapshot.sharedServices
        var found = ServerPodsInWave()
        for node in run.currentWave?.nodes ?? [] {
            guard let progress = run.nodes[node] else { continue }
            let isDraining = progress.phase == .admitted || progress.phase == .draining
            guard isDraining || progress.phase == .inMaintenance || progress.phase == .verifying else { continue }
            if isDraining { found.drainingNodes.append(node) }
            for pod in cluster.pods(on: node) where pod.isHealthy {
                guard let workload = pod.workload, services.evictionRank(of: workload) > 0 else { continue }
                let isEvicted =
                    progress.leaving[pod.uid] != nil
                    || run.session.inFlight.contains(.evict(node: node, pod: pod.id, uid: pod.uid))
                if isDraining, !isEvicted {
                    found.aboutToLeave[workload, default: 0] += 1
                } else {
                    found.down[workload, default: 0] += 1
                }
            }
        }
        return found
    }
}
