package import ClusterModel

/// A claim of a plan that does not hold, as `PlanVerifier` found it.
package enum PlanViolation: Hashable, Sendable {
    /// A node of the wave cannot be serviced there.
    case node(String, NodeViolation, wave: Int)
    /// The wave's size, place or number is wrong.
    case wave(WaveViolation, wave: Int)
    /// The control plane is handled wrongly.
    case controlPlane(ControlPlaneViolation, wave: Int)
    /// The version skew policy forbids what the wave does to a node.
    case skew(String, SkewViolation, wave: Int)
    /// A pod is not moved as it must be.
    case move(PodID, MoveViolation, wave: Int)
    /// A pod cannot run where its witness says.
    case target(PodID, to: String, DestinationNodeViolation, wave: Int)
    /// A node lacks room for all that the wave sends there.
    case capacity(String, Resources.Shortage, wave: Int)
    /// The wave evicts more than a budget (or the policy's default for a workload) lets go.
    case budget(String, evictions: Int, allowed: Int, rounds: Int, isDefault: Bool, wave: Int)
    /// The neediest node needs more rounds than the wave claims.
    case rounds(claimed: Int, needed: Int, wave: Int)

    package enum NodeViolation: Hashable, Sendable {
        case unknown
        case notChosen
        case repeated
        case notReady
        /// Somebody else has cordoned it; the run that did, where one says so.
        case externalCordon(by: String?)
        case externalMaintenance(ExternalMaintenance)
        /// It has a pod that should have ended long ago, so it would never be empty.
        case stuckPod(PodID)
        /// The node that is to take a replaced one's place is not there, or is the replaced one itself.
        case noReplacement
        case replacementNotReady
        case replacementCordoned
        /// A taint that it takes over would end a pod that it runs, past every budget.
        case replacementTaintEvicts(PodID)
        /// Its last wave does not bring it to the wanted version.
        case leftBehind(at: Version, wanted: Version)
    }

    package enum WaveViolation: Hashable, Sendable {
        case empty
        /// Waves are counted upwards.
        case number(after: Int)
        case tooManyNodes(Int, limit: Int)
        /// The zones of its nodes; "" stands for a node without a zone.
        case severalZones([String])
        case tooManyInZone(String, Int, limit: Int)
        case tooManyInPool(LabelSelector, Int, limit: Int)
        /// Nodes of a DaemonSet or of static pods, which go down with them.
        case tooManyOfService(String, Int, limit: Int)
        case noCanary
        case needlessCanary
        case canaryTooBig(Int, limit: Int)
        case noVersion(wanted: Version)
        /// Names a version though nothing is upgraded.
        case needlessVersion(Version)
        /// Neither the wanted version nor a minor below it.
        case notOnUpgradePath(Version, wanted: Version)
    }

    package enum ControlPlaneViolation: Hashable, Sendable {
        case several([String])
        case withWorkers(String)
        case afterWorkers(String)
        /// Members of etcd in service, and how many there must be.
        case quorum(ready: Int, needed: Int, members: Int)
        case noServer(besides: String)
        case leaderFirst(String, before: String)
    }

    package enum SkewViolation: Hashable, Sendable {
        case unknownVersion
        /// Neither a control-plane node nor the API server states a version.
        case unknownServerVersion
        case downgrade(from: Version, to: Version)
        case otherDistribution(from: Version, to: Version)
        case tooFar(from: Version, to: Version)
        case newerThanServer(target: Version, server: Version)
        /// The API server behaves as an older version than its own.
        case newerThanEmulated(target: Version, emulated: Version)
        case tooOld(kubelet: Version, server: Version, limit: Int)
    }

    package enum MoveViolation: Hashable, Sendable {
        case unknownPod
        case missing(node: String)
        case repeated
        /// The pod is nothing that the wave evicts: it stands elsewhere, or the drain leaves it alone.
        case needless
        case wrongOrigin(claimed: String, actual: String)
        case bare(node: String)
        case twoBudgets([BudgetID])
        /// A bare pod that a waiver lets go does not come up elsewhere: its move ends where it began.
        case notRecreated(to: String)
        /// An annotation forbids to evict it.
        case doNotEvict
        /// Somebody has deleted this claim of it, or its volume: what it holds is out of reach once the pod has left.
        case losesVolume(ClaimID)
        /// A pod of a Job, which the policy never lets evict.
        case batchPod
        /// Its Job takes evicted pods for failed ones, and bears no more than this limit in all.
        case endsJob(limit: Int)
        /// It waits for its own node, and this pod leaves meanwhile though the same budget counts both.
        case waitsDuringEviction(PodID)
        /// It waits for its own node, and this one could have taken it.
        case waitsNeedlessly(couldRunOn: String)
        /// Nobody can tell where, or whether, what replaces it runs.
        case unproven(EvictionRisk)
    }

    package enum DestinationNodeViolation: Hashable, Sendable {
        case unknown
        case inWave
        case notReady
        case unschedulable
        case taint(Taint)
        case nodeSelector
        case nodeAffinity
        /// The node has left for good.
        case replaced
        /// The pod's own anti-affinity, to a pod in the domain.
        case antiAffinity(to: PodID, in: TopologyDomain)
        /// The anti-affinity of a pod in the domain.
        case existingAntiAffinity(of: PodID, in: TopologyDomain)
        case affinityKey(String)
        /// Nobody whom the pod must run beside stands in the domain before it.
        case affinity(in: TopologyDomain)
        case spreadKey(String)
        case spread(in: TopologyDomain, pods: Int, least: Int, maxSkew: Int)
        case unknownVolume(ClaimID)
        case unboundVolume(ClaimID)
        case unreachableVolume(ClaimID)
        case attachedVolume(ClaimID, by: PodID, node: String)
        case takenVolume(ClaimID, by: PodID)
        case takenDisk(String, by: PodID)
        case hostPort(HostPort, with: PodID)
        /// The driver would have to attach more volumes to the node than it can.
        case volumeLimit(driver: String, volumes: Int, limit: Int)
        /// The node does not declare a feature that the pod needs.
        case feature(String)
        /// Its images do not run there without these.
        case images(ImageRequirements)
    }

    /// Nodes with one value of a label.
    package struct TopologyDomain: Hashable, Sendable {
        package var key: String
        package var value: String
    }

    /// The number of the wave that makes the claim.
    package var waveNumber: Int {
        switch self {
        case .node(_, _, let wave), .wave(_, let wave), .controlPlane(_, let wave), .skew(_, _, let wave),
            .move(_, _, let wave), .target(_, _, _, let wave), .capacity(_, _, let wave), .rounds(_, _, let wave),
            .budget(_, _, _, _, _, let wave):
            wave
        }
    }
}
