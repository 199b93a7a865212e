package import ClusterModel
import PlanModel

/// A rule that a plan breaks, as found by `PlanVerifier`.
package enum PlanViolation: Hashable, Sendable {
    /// A node cannot be maintained in this wave.
    case node(String, NodeViolation, wave: Int)
    /// The wave's size, zones, number or version is wrong.
    case wave(WaveViolation, wave: Int)
    /// The wave endangers the control plane, or drains a control-plane node at the wrong point in the plan.
    case controlPlane(ControlPlaneViolation, wave: Int)
    /// The version skew policy forbids what the wave does to a node.
    case skew(String, VersionSkewViolation, wave: Int)
    /// A pod's move is missing, wrong or forbidden.
    case move(PodID, PodMoveViolation, wave: Int)
    /// A pod cannot run on the node to which the plan moves it.
    case target(PodID, to: String, DestinationNodeViolation, wave: Int)
    /// A node lacks the capacity for the pods that the wave moves to it.
    case capacity(String, ResourceAmounts.Shortage, wave: Int)
    /// The wave evicts more pods than a PDB allows, or than Evenkeel's default limit for a workload without a PDB
    /// allows.
    case budget(String, evictions: Int, allowed: Int, rounds: Int, isDefault: Bool, wave: Int)
    /// The plan gives the wave too few rounds (batches) of evictions to drain one of its nodes.
    case rounds(claimed: Int, needed: Int, wave: Int)

    package enum NodeViolation: Hashable, Sendable {
        case unknown
        case notChosen
        case repeated
        case notReady
        /// The node is cordoned, but not by the current run. The value is the Evenkeel run that set the cordon, if
        /// known.
        case externalCordon(by: String?)
        case externalMaintenance(NodeMaintenanceByOthers)
        /// The node has a pod that is stuck in Terminating, so the drain would never end.
        case stuckPod(PodID)
        /// The node is planned in place, but the policy, the purpose or a reboot requires its drain.
        case needsDrain
        /// The node is planned in place before any node of its kind is drained.
        case inPlaceUnproven
        /// The replacement node is missing, or is the replaced node itself.
        case noReplacement
        case replacementNotReady
        case replacementCordoned
        /// A pod on the replacement node does not tolerate a taint that is copied from the old node. Kubernetes would
        /// evict the pod without respecting PDBs.
        case replacementTaintEvicts(PodID)
        /// The node leaves for good with this data.
        case takesData(NodeLocalData)
        /// The node's last wave does not upgrade it to the target version.
        case belowTargetVersion(at: Version, wanted: Version)
    }

    package enum WaveViolation: Hashable, Sendable {
        case empty
        /// The wave's number is not higher than that of the previous wave.
        case numberOutOfOrder(after: Int)
        case tooManyNodes(Int, limit: Int)
        /// The wave has nodes of several zones, although the policy allows only one. The value lists the zones, with an
        /// empty string for a node without a zone.
        case severalZones([String])
        case tooManyInZone(String, Int, limit: Int)
        case tooManyInPool(LabelSelector, Int, limit: Int)
        /// The wave takes down too many nodes that run the same node-bound service, such as a DaemonSet. A drain does
        /// not move the pods of such a service.
        case tooManyOfService(String, Int, limit: Int)
        case noCanary
        case needlessCanary
        case canaryTooBig(Int, limit: Int)
        case noVersion(wanted: Version)
        /// The wave has a version although the plan is not an upgrade.
        case needlessVersion(Version)
        /// The wave's version is neither the target version of the upgrade nor an intermediate minor version.
        case notOnUpgradePath(Version, wanted: Version)
    }

    package enum ControlPlaneViolation: Hashable, Sendable {
        case several([String])
        case withWorkers(String)
        case afterWorkers(String)
        /// Too few members of a datastore, such as etcd, would remain for a quorum. `unavailable` has the other nodes
        /// whose members are out of service.
        case quorum(of: String, ready: Int, needed: Int, members: Int, unavailable: [String])
        case noServer(besides: String)
        case leaderFirst(String, before: String)
    }

    package enum VersionSkewViolation: Hashable, Sendable {
        case unknownVersion
        /// The version of the control plane is unknown. Neither a control-plane node nor the API server reports it.
        case unknownServerVersion
        case downgrade(from: Version, to: Version)
        case otherDistribution(from: Version, to: Version)
        case tooFar(from: Version, to: Version)
        case newerThanServer(target: Version, server: Version)
        /// The target version of the upgrade is newer than the API server's `--emulated-version`.
        case newerThanEmulated(target: Version, emulated: Version)
        case tooOld(kubelet: Version, server: Version, limit: Int)
    }

    package enum PodMoveViolation: Hashable, Sendable {
        case unknownPod
        case missing(node: String)
        case repeated
        /// The plan lists a move for the pod, but the wave does not evict that pod.
        case notEvicted
        case wrongOrigin(claimed: String, actual: String)
        case bare(node: String)
        case twoBudgets([BudgetID])
        /// The plan moves a pod without a controller to another node. That is wrong, because such a pod is not
        /// recreated after its eviction.
        case notRecreated(to: String)
        /// A do-not-evict annotation forbids the eviction.
        case doNotEvict
        /// The pod's PVC, or the PersistentVolume of that PVC, is being deleted. The data would be lost after the
        /// eviction.
        case losesVolume(ClaimID)
        case losesData(DataLoss)
        /// Too few of the pod's replicas would stay healthy for a quorum.
        case losesQuorum
        /// All other replicas of the pod are unhealthy.
        case lastHealthyReplica
        /// The pod is the last healthy one of its workload, and no other node can get this image.
        case imageUnavailable(String)
        /// The pod is a batch pod, such as a Job's pod, and the policy forbids evicting batch pods.
        case batchPod
        /// The eviction would exceed this `backoffLimit` of the pod's Job.
        case exceedsBackoffLimit(limit: Int)
        /// The wave evicts a second pod of the same PDB or workload too early. The first pod is still Pending. The
        /// value is the second pod.
        case waitsDuringEviction(PodID)
        /// The wave evicts all pods of a server, such as a file server, and evicts this one before a pod that uses it.
        case leavesBeforeUser(PodID)
        /// The plan leaves the pod Pending until its own node is back, although the pod fits on the node `couldRunOn`.
        case waitsNeedlessly(couldRunOn: String)
        /// The verifier cannot tell whether the replacement pod will run, for example because of a scheduling gate.
        case mayNotRestart(EvictionRisk)
    }

    package enum DestinationNodeViolation: Hashable, Sendable {
        case unknown
        case inWave
        case notReady
        case unschedulable
        case taint(Taint)
        case nodeSelector
        case nodeAffinity
        /// The pod's target node was removed in an earlier wave.
        case removed
        /// The moved pod's own anti-affinity selects a pod in the topology domain of the target node.
        case antiAffinity(to: PodID, in: TopologyDomain)
        /// A pod in the topology domain of the target node has an anti-affinity that selects the moved pod.
        case existingAntiAffinity(of: PodID, in: TopologyDomain)
        case affinityKey(String)
        /// No pod in the topology domain of the target node satisfies the moved pod's affinity.
        case affinity(in: TopologyDomain)
        case spreadKey(String)
        case spread(in: TopologyDomain, pods: Int, minCount: Int, maxSkew: Int)
        case unknownVolume(ClaimID)
        case unboundVolume(ClaimID)
        case unreachableVolume(ClaimID)
        case attachedVolume(ClaimID, by: PodID, node: String)
        case takenVolume(ClaimID, by: PodID)
        case takenDisk(String, by: PodID)
        case hostPort(HostPort, with: PodID)
        /// The node's volume attach limit for this CSI driver would be exceeded.
        case volumeLimit(driver: String, volumes: Int, limit: Int)
        /// The node does not declare a feature that the pod needs.
        case missingFeature(String)
        /// The node does not meet these requirements of the pod's images.
        case unmetImageRequirements(ContainerImageRequirements)
    }

    /// A topology domain: the nodes with one value of a label.
    package struct TopologyDomain: Hashable, Sendable {
        package var key: String
        package var value: String
    }

    /// The number of the wave with the violation.
    package var waveNumber: Int {
        switch self {
        case .node(_, _, let wave), .wave(_, let wave), .controlPlane(_, let wave), .skew(_, _, let wave),
            .move(_, _, let wave), .target(_, _, _, let wave), .capacity(_, _, let wave), .rounds(_, _, let wave),
            .budget(_, _, _, _, _, let wave):
            wave
        }
    }
}
