/// Which Deployments with one replica move their pod by starting the replacement before the old pod stops.
package enum StartFirstMode: Hashable, Sendable {
    /// Only those with the annotation.
    case off
    /// The default: all that can, if RBAC allows the move, and their PDB allows a disruption.
    case automatic
    /// All that can, whatever their PDB says.
    case always
}

extension Workload {
    /// How a user can let the replacement of a Deployment's only pod start before the old pod stops.
    package enum StartFirstOption: Hashable, Sendable {
        /// Start-first is turned off, and `--start-first` turns it on.
        case flag
        /// The user lacks the RBAC permissions for the move.
        case permission
    }
}

extension Cluster {
    /// How the user can move this pod without an outage. Nil if that is not possible, or already set up.
    package func startFirstOption(of pod: Pod) -> Workload.StartFirstOption? {
        guard !pod.startsFirst, pod.canOverlapWithReplacement, nodes.count > 1 else { return nil }
        return pod.workload.flatMap { workloads[$0]?.startFirstOption }
    }
}

extension Pod {
    /// True if the replacement pod can start on another node while this pod still runs. The two pods must not compete
    /// for a volume, a host port or a topology domain.
    package var canOverlapWithReplacement: Bool {
        !mountsVolumes && hostPorts.isEmpty && !isPinnedToNode
            && podAntiAffinity.allSatisfy { term in
                term.topologyKey == "kubernetes.io/hostname" || term.selector?.matches(labels) != true
            }
    }
}
