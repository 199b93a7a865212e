import ClusterModel

/// Finds the workload of a pod from the pod's name. A run does not record which workload owns a pod.
struct PodOwnerResolver {
    /// The known workloads, keyed by namespace and name. Workloads of different kinds can share a key.
    private var workloads: [String: [WorkloadID]] = [:]
    /// The workloads whose names are so long that Kubernetes truncates them in pod names. Keyed by namespace and
    /// truncated name.
    private var byTruncatedName: [String: [WorkloadID]] = [:]

    /// Kubernetes truncates the prefix of a generated pod name to this length, before it adds the random suffix.
    private static let maxPrefixLength = 58
    private static let randomSuffixLength = 5

    init(_ workloads: [WorkloadID]) {
        for id in workloads where id.kind != ServiceOfOnePod.reportedKind {
            self.workloads["\(id.namespace)/\(id.name)", default: []].append(id)
            if id.name.count < Self.maxPrefixLength { continue }
            byTruncatedName["\(id.namespace)/\(id.name.prefix(Self.maxPrefixLength))", default: []].append(id)
        }
    }

    /// Returns the pod's workload, or nil if two workloads match equally well.
    ///
    /// The end of the pod's name shows the kind: `web-5d8f7c9b4-x2vkq` belongs to a Deployment, and `db-0` to a
    /// StatefulSet.
    func owner(of pod: PodID) -> WorkloadID? {
        if let service = service(of: pod) { return service }
        let isCut = pod.name.count == Self.maxPrefixLength + Self.randomSuffixLength
        let named = candidates(in: pod)
        let usual = named.filter { Self.isUsualSuffix($0.rest, of: $0.id.kind, isCut: isCut) }
        if let found = usual.first {
            // The longest matching name wins. Return nil if two matching workloads share that name.
            return usual.dropFirst().contains { $0.id.name == found.id.name } ? nil : found.id
        }
        let long =
            isCut ? byTruncatedName["\(pod.namespace)/\(pod.name.prefix(Self.maxPrefixLength))", default: []] : []
        return long.count == 1 ? long[0] : named.first?.id
    }

    /// Returns the service of a task or a container. Swarm names it `web.2.ID`, ECS `web.ID`, and Compose `web-2.HOST`.
    private func service(of pod: PodID) -> WorkloadID? {
        let parts = pod.name.split(separator: ".")
        let endsInTaskID = parts.last.map { $0.count == 8 && $0.allSatisfy { $0.isLetter || $0.isNumber } } ?? false
        for count in (1..<max(1, parts.count)).reversed() {
            let name = parts.prefix(count).joined(separator: ".")
            var names = [name]
            if let dash = name.lastIndex(of: "-"), Int(name[name.index(after: dash)...]) != nil {
                // `web-2` can be a service of its own, or the second container of `web`.
                names.insert(String(name[..<dash]), at: endsInTaskID ? 1 : 0)
            }
            let found = names.flatMap { workloads["\(pod.namespace)/\($0)", default: []] }.first(where: \.isService)
            if let found { return found }
        }
        return nil
    }

    /// Returns the workloads whose name is a prefix of the pod's name, the longest name first. Each result also has the
    /// rest of the pod's name.
    private func candidates(in pod: PodID) -> [(id: WorkloadID, rest: Substring)] {
        var found: [(id: WorkloadID, rest: Substring)] = []
        var name = pod.name[...]
        for _ in 0..<2 {
            guard let end = name.lastIndex(of: "-") else { break }
            name = name[..<end]
            let rest = pod.name[pod.name.index(after: end)...]
            found += workloads["\(pod.namespace)/\(name)", default: []].map { (id: $0, rest: rest) }
        }
        return found
    }

    private static func isUsualSuffix(_ rest: Substring, of kind: String, isCut: Bool) -> Bool {
        switch kind {
        case "StatefulSet": rest.allSatisfy(\.isNumber)
        case "Deployment": isCut || rest.contains("-")
        case _ where WorkloadID(kind: kind, namespace: "", name: "").usesReplicaSets: isCut || rest.contains("-")
        default: rest.count == randomSuffixLength && !rest.contains("-")
        }
    }
}
