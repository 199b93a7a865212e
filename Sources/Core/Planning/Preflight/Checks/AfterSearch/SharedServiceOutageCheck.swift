import ClusterModel
import PlanModel

/// Warns about the outage of something that other workloads need, and names those that it hits.
struct SharedServiceOutageCheck: PreflightCheck {
    let context: PreflightContext
    let nodes: [Int]
    let draft: PlanDraft

    /// When and why all pods of a service are down.
    private struct Outage {
        var pod: Pod
        var moment: LocalizableMessage
        var fix: LocalizableMessage
    }

    func run() -> PreflightCheckResult {
        var result = PreflightCheckResult()
        for service in mergedServices {
            if service.kind == .apiServer {
                if let finding = fixedAPIServerWarning(service) { result.add(finding) }
                continue
            }
            let users = service.users.subtracting(service.servers).sorted()
            if users.isEmpty, service.kind == .registry || service.kind == .storage { continue }
            let healthy = cluster.runningPodIndices(of: service.servers).filter { cluster.pods[$0].isHealthy }
            if healthy.isEmpty, let finding = downWarning(service, users) { result.add(finding) }
            // A pod can serve in several ways. The widest outage comes first, and tells enough.
            guard let outage = outage(of: service, healthy), let workload = outage.pod.workload,
                result.podsWithExplainedOutage.insert(outage.pod.id).inserted
            else { continue }
            result.add(
                Finding(
                    rule: Finding.Rule(outageOf: service.kind),
                    severity: .warning,
                    node: outage.pod.node,
                    pod: outage.pod.id,
                    workload: workload,
                    message: message(service, workload, Self.list(users), outage.moment),
                    fix: outage.fix
                )
            )
        }
        return result
    }

    /// The cluster's services. Those that differ only in their address are joined.
    private var mergedServices: [SharedService] {
        cluster.sharedServices.all.reduce(into: []) { merged, service in
            let same = merged.firstIndex {
                $0.kind == service.kind && $0.servers == service.servers && $0.node == service.node
            }
            if let same { merged[same].users.formUnion(service.users) } else { merged.append(service) }
        }
    }

    private func outage(of service: SharedService, _ healthy: [Int]) -> Outage? {
        guard let first = healthy.first, let node = context.indexed.initialNode[first], nodes.contains(node) else {
            return nil
        }
        let pod = cluster.pods[first]
        guard pod.isEvictable else {
            // `SingleNodeIngressCheck` reports an ingress controller that is bound to one node.
            guard healthy.count == 1, service.kind != .ingress else { return nil }
            return Outage(
                pod: pod,
                moment:
                    "while \(nodeName(node)) is unavailable (\(context.outageDuration(on: node, isEvicted: false)))",
                fix: "schedule the outage off-peak, or run a replica on a second node"
            )
        }
        let allWait = draft.waves.contains { wave in
            wave.waitingPodCount > 0 && Set(wave.moves.filter { $0.from == $0.to }.map(\.pod)).isSuperset(of: healthy)
        }
        guard allWait || healthy.count == 1 && !pod.startsFirst else { return nil }
        return Outage(
            pod: pod,
            moment: allWait
                ? "while \(nodeName(node)) is unavailable (\(context.waitDuration(for: node)))"
                : "while \(pod.id) is being rescheduled",
            fix: allWait
                ? "accept the outage, and schedule it off-peak"
                : context.singlePodFix(for: pod)
        )
    }

    private func message(
        _ service: SharedService,
        _ server: WorkloadID,
        _ users: LocalizableMessage,
        _ moment: LocalizableMessage
    ) -> LocalizableMessage {
        switch service.kind {
        case .dns:
            return "\(server) is the only DNS server, so \(moment), name resolution will fail for every workload"
        case .ingress where cluster.sharedServices.all.count(where: { $0.kind == .ingress }) == 1:
            return "\(server) is the only ingress controller, so \(moment), all external traffic will stop"
        case .ingress:
            return "\(server) is an ingress controller, so \(moment), all external traffic through it will stop"
        case .registry:
            return "\(server) serves the registry \(service.address), so \(moment), image pulls will fail for \(users)"
        case .storage, .apiServer:
            return """
                \(server) serves the volumes of \(users), so \(moment), the pods that use those volumes will lose \
                storage access on all nodes
                """
        }
    }

    /// A run does not evict the users of a registry or a storage server that is down, so their drains would wait.
    private func downWarning(_ service: SharedService, _ users: [WorkloadID]) -> Finding? {
        guard !users.isEmpty, let server = service.servers.min() else { return nil }
        let drained = Set(nodes.map(nodeName))
        let evicted = cluster.runningPods(of: Set(users)).filter {
            $0.isEvictable && $0.node.map(drained.contains) == true && cluster.needs(service, toMove: $0)
        }
        if evicted.isEmpty { return nil }
        let waiting = Self.list(Set(evicted.compactMap(\.workload)).sorted())
        return Finding(
            rule: Finding.Rule(outageOf: service.kind),
            severity: .warning,
            workload: server,
            message:
                "\(server) has no healthy pods, and \(waiting) cannot be moved without it, so the drain will wait",
            fix: "restore \(server) to health first"
        )
    }

    private func fixedAPIServerWarning(_ service: SharedService) -> Finding? {
        guard let name = service.node, let node = context.indexed.nodeIndex[name], nodes.contains(node) else {
            return nil
        }
        // With only one API server, the API is down for all clients alike.
        let servers = cluster.controlPlane.servers
        guard servers[name] != nil, servers.count > 1 else { return nil }
        let pods = cluster.runningPods(of: service.users)
        let network: LocalizableMessage =
            pods.contains { $0.isDaemon && $0.isInHostNetwork }
            ? "; if these pods provide pod networking, the network may fail cluster-wide" : ""
        return Finding(
            rule: .fixedAPIServer,
            severity: .warning,
            node: name,
            workload: service.users.min(),
            message: "the pods of \(Self.list(service.users.sorted())) reach the API only at \(service.address), so "
                + "they lose API access while \(name) is down\(network)",
            fix: "point these pods at an address that covers all API servers, such as a load balancer, using "
                + "KUBERNETES_SERVICE_HOST or their arguments"
        )
    }

    /// Names up to three workloads, and counts the others.
    private static func list(_ workloads: [WorkloadID]) -> LocalizableMessage {
        let named = workloads.prefix(3).map { "\($0)" }.joined(separator: ", ")
        return workloads.count <= 3 ? "\(named)" : "\(named) and \(workloads.count - 3, "other")"
    }
}

extension Finding.Rule {

    fileprivate init(outageOf kind: SharedService.Kind) {
        switch kind {
        case .dns: self = .dnsOutage
        case .ingress: self = .ingressOutage
        case .registry: self = .registryOutage
        case .storage: self = .storageOutage
        case .apiServer: self = .fixedAPIServer
        }
    }
}
