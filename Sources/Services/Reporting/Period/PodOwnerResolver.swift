import ClusterModel

/// Finds the workload of a pod, whose name is all that a run writes down of it.
struct PodOwnerResolver {
    /// By namespace and name: several kinds may use the same one.
    private var workloads: [String: [WorkloadID]] = [:]
    /// Those with names too long for their pods', by namespace and the part that pods have of it.
    private var byTruncatedName: [String: [WorkloadID]] = [:]

    /// Kubernetes cuts what it puts before the last, random part of a pod's name.
    private static let maxPrefixLength = 58
    private static let randomSuffixLength = 5

    init(_ workloads: [WorkloadID]) {
        for id in workloads {
            self.workloads["\(id.namespace)/\(id.name)", default: []].append(id)
            if id.name.count < Self.maxPrefixLength { continue }
            byTruncatedName["\(id.namespace)/\(id.name.prefix(Self.maxPrefixLength))", default: []].append(id)
        }
    }

    /// Controllers add one or two parts to their name: `web-5d8f7c9b4-x2vkq`, `db-0`. If several workloads fit, the one whose kind
    /// names its pods in this way is the owner. Nil if two fit equally well.
    func owner(of pod: PodID) -> WorkloadID? {
        let isCut = pod.name.count == Self.maxPrefixLength + Self.randomSuffixLength
        let named = candidates(in: pod)
        let usual = named.filter { Self.isUsualSuffix($0.rest, of: $0.id.kind, isCut: isCut) }
        if let found = usual.first {
            // One with a shorter name is less likely meant.
            return usual.dropFirst().contains { $0.id.name == found.id.name } ? nil : found.id
        }
        let long =
            isCut ? byTruncatedName["\(pod.namespace)/\(pod.name.prefix(Self.maxPrefixLength))", default: []] : []
        return long.count == 1 ? long[0] : named.first?.id
    }

    /// The workloads whose whole name the pod's begins with, the longest first, and what comes behind it.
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
        case _ where WorkloadID(kind: kind, namespace: "", name: "").rollsOut: isCut || rest.contains("-")
        default: rest.count == randomSuffixLength && !rest.contains("-")
        }
    }
}
