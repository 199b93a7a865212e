import ClusterModel
import PlanModel

/// Finds problems with PersistentVolumeClaims that make a pod unschedulable.
struct PVCSchedulabilityCheck {
    enum Problem: Hashable {
        case missing(ClaimID)
        case unbound(ClaimID)
        /// Another pod uses the `ReadWriteOncePod` volume.
        case inUse(ClaimID)
    }

    private let cluster: Cluster
    private let isKnown: Bool
    /// The number of unfinished pods that use each `ReadWriteOncePod` claim.
    private var podCountByClaim: [ClaimID: Int] = [:]

    init(_ cluster: Cluster) {
        self.cluster = cluster
        isKnown = !cluster.missingKinds.contains(.volumes)
        guard cluster.volumes.values.contains(where: \.isForOnePod) else { return }
        for pod in cluster.podIndices(whereTemplate: { !$0.claims.isEmpty }).map({ cluster.pods[$0] })
        where !pod.isFinished {
            for claim in Self.claims(of: pod) where cluster.volumes[claim]?.isForOnePod == true {
                podCountByClaim[claim, default: 0] += 1
            }
        }
    }

    /// The first claim problem that makes the pod unschedulable. Nil if there is none.
    func problem(of pod: Pod) -> Problem? {
        for claim in Self.claims(of: pod) {
            guard let volume = cluster.volumes[claim] else {
                if isKnown { return .missing(claim) }
                continue
            }
            if volume.binding == .unbound { return .unbound(claim) }
            if podCountByClaim[claim, default: 0] > 1 { return .inUse(claim) }
        }
        return nil
    }

    private static func claims(of pod: Pod) -> [ClaimID] {
        Set(pod.claims).sorted().map { ClaimID(namespace: pod.id.namespace, name: $0) }
    }
}
