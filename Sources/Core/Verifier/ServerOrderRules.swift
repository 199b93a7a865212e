import ClusterModel
import PlanModel

/// The rule that users leave before what they use.
extension PlanVerifier {
    /// For each wave: the pods of servers that it evicts before one of their users. A server that keeps a pod outside
    /// of the wave may leave at any time.
    func serverOrderViolations(_ waves: [Wave]) -> [[PlanViolation]] {
        let services = cluster.sharedServices.all.filter(\.ordersEvictions)
        let podsOfServices = services.map { Set(cluster.runningPods(of: $0.servers).map(\.id)) }
        let namespaces = Set(services.flatMap { $0.servers.map(\.namespace) })
        return waves.map { wave in
            let candidates = wave.moves.indices.filter { namespaces.contains(wave.moves[$0].pod.namespace) }
            return zip(services, podsOfServices).compactMap { service, pods -> PlanViolation? in
                let positions = candidates.filter { pods.contains(wave.moves[$0].pod) }
                guard let last = positions.last, positions.count == pods.count else { return nil }
                let user = wave.moves[last...].first { move in
                    guard let pod = cluster.pod(move.pod), service.isUsed(by: pod) else { return false }
                    return !isNeeded(pod.workload, by: service, among: services)
                }
                return user.map { .move(wave.moves[last].pod, .leavesBeforeUser($0.pod), wave: wave.number) }
            }
        }
    }

    /// True if the servers of `service` need the workload themselves, also through other servers. No order can then
    /// satisfy both.
    private func isNeeded(_ workload: WorkloadID?, by service: SharedService, among services: [SharedService]) -> Bool {
        guard let workload else { return false }
        // Only a need that weighs as much as this one counts: storage outweighs a registry, and a registry DNS.
        let weighty = services.filter { $0.kind >= service.kind }
        var (needed, pending) = (Set<WorkloadID>(), Array(service.servers))
        while let next = pending.popLast() {
            for other in weighty where other.isUsed(by: next) {
                pending += other.servers.filter { needed.insert($0).inserted }
            }
        }
        return needed.contains(workload)
    }
}
