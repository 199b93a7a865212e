/// A machine of the cluster, as its API reports it.
package struct Node: Hashable, Sendable {
    /// Always one. Behind one reference, as a pod's facts are: planners copy nodes by the hundred thousand.
    private var storage: [NodeStorage]

    package var name: String {
        get { storage[0].name }
        _modify { yield &storage[0].name }
    }
    package var uid: String {
        get { storage[0].uid }
        _modify { yield &storage[0].uid }
    }
    /// Empty in a snapshot that did not carry it.
    package var resourceVersion: String {
        get { storage[0].resourceVersion }
        _modify { yield &storage[0].resourceVersion }
    }
    package var labels: Labels {
        get { storage[0].labels }
        _modify { yield &storage[0].labels }
    }
    package var taints: [Taint] {
        get { storage[0].taints }
        _modify { yield &storage[0].taints }
    }
    /// Cordoned: the scheduler places nothing new here.
    package var unschedulable: Bool {
        get { storage[0].unschedulable }
        _modify { yield &storage[0].unschedulable }
    }
    /// The run that cordoned the node, from our annotation; nil for anybody else's cordon, even where the annotation of an
    /// earlier one is left.
    package var cordonOwner: String? {
        get { storage[0].cordonOwner }
        _modify { yield &storage[0].cordonOwner }
    }
    package var ready: Bool {
        get { storage[0].ready }
        _modify { yield &storage[0].ready }
    }
    /// The message of the Ready condition while the node is not Ready. It does not make two nodes unequal.
    package var notReadyMessage: String? {
        get { storage[0].notReadyMessage.value }
        _modify { yield &storage[0].notReadyMessage.value }
    }
    /// When the Ready condition got its present status, while the node is not Ready. It does not make two nodes unequal.
    package var notReadySince: Instant? {
        get { storage[0].notReadySince.value }
        _modify { yield &storage[0].notReadySince.value }
    }
    package var allocatable: Resources {
        get { storage[0].allocatable }
        _modify { yield &storage[0].allocatable }
    }
    package var kubeletVersion: Version? {
        get { storage[0].kubeletVersion }
        _modify { yield &storage[0].kubeletVersion }
    }
    package var bootID: String {
        get { storage[0].bootID }
        _modify { yield &storage[0].bootID }
    }
    /// The machine's `/etc/machine-id`, as its kubelet reports it; empty where the source does not say.
    package var machineID: String {
        get { storage[0].machineID }
        _modify { yield &storage[0].machineID }
    }
    /// When the kubelet last reported that the machine is Ready or not, by the machine's clock; nil where the source does
    /// not say. Two nodes that differ in it alone are equal: it changes every few minutes and means no news.
    package var heartbeat: Instant? {
        get { storage[0].heartbeat.value }
        _modify { yield &storage[0].heartbeat.value }
    }
    /// The first InternalIP, or whatever address there is.
    package var address: String? {
        get { storage[0].address }
        _modify { yield &storage[0].address }
    }
    /// All of its addresses and host names.
    package var addresses: Set<String> {
        get { storage[0].addresses }
        _modify { yield &storage[0].addresses }
    }
    /// As `containerd://1.7.24`; empty where the source does not say.
    package var containerRuntime: String {
        get { storage[0].containerRuntime }
        _modify { yield &storage[0].containerRuntime }
    }
    /// As `Ubuntu 24.04.1 LTS`; empty where the source does not say.
    package var systemImage: String {
        get { storage[0].systemImage }
        _modify { yield &storage[0].systemImage }
    }
    /// As `6.8.0-48-generic`; empty where the source does not say.
    package var kernelVersion: String {
        get { storage[0].kernelVersion }
        _modify { yield &storage[0].kernelVersion }
    }
    /// The release of Linux that it runs.
    package var kernel: Version? { Version(kernelVersion) }
    /// Who else is at work on it, by what is written on the node itself.
    package var externalMaintenance: ExternalMaintenance? {
        get { storage[0].externalMaintenance }
        _modify { yield &storage[0].externalMaintenance }
    }
    /// A run has asked autoscalers to leave it alone.
    package var isKeptFromScaleDown: Bool {
        get { storage[0].isKeptFromScaleDown }
        _modify { yield &storage[0].isKeptFromScaleDown }
    }
    /// It shows signs of its maintenance that are ours.
    package var hasMaintenanceConditions: Bool {
        get { storage[0].hasMaintenanceConditions }
        _modify { yield &storage[0].hasMaintenanceConditions }
    }
    /// Why its member of etcd does not count, as far as the node's own conditions tell.
    package var voteProblem: EtcdVoteProblem? {
        get { storage[0].voteProblem }
        _modify { yield &storage[0].voteProblem }
    }
    /// How many volumes the cluster has attached to the machine.
    package var attachedVolumes: Int {
        get { storage[0].attachedVolumes }
        _modify { yield &storage[0].attachedVolumes }
    }
    /// Features that its kubelet declares; pods that need one go nowhere else.
    package var features: Set<String> {
        get { storage[0].features }
        _modify { yield &storage[0].features }
    }
    /// Extended resources that are limits on its pods and no devices: nothing on the machine has to make them ready.
    package var limits: Set<String> {
        get { storage[0].limits }
        _modify { yield &storage[0].limits }
    }
    /// Images that some pod uses, that nobody pulls, and that it has not.
    package var missingImages: Set<String> {
        get { storage[0].missingImages }
        _modify { yield &storage[0].missingImages }
    }

    package init(
        name: String,
        uid: String = "",
        resourceVersion: String = "",
        labels: Labels = [:],
        taints: [Taint] = [],
        unschedulable: Bool = false,
        cordonOwner: String? = nil,
        ready: Bool = true,
        allocatable: Resources,
        kubeletVersion: Version? = nil,
        bootID: String = "",
        address: String? = nil
    ) {
        storage = [
            NodeStorage(
                name: name,
                uid: uid,
                resourceVersion: resourceVersion,
                labels: labels,
                taints: taints,
                unschedulable: unschedulable,
                cordonOwner: cordonOwner,
                ready: ready,
                allocatable: allocatable,
                kubeletVersion: kubeletVersion,
                bootID: bootID,
                address: address
            )
        ]
    }

    /// The annotation that names the run a cordon belongs to.
    package static let cordonOwnerAnnotation = "evenkeel.io/cordoned-by"

    /// Whether this owner of a cordon is a run; the others are people, as USER@HOST.
    package static func isRun(_ owner: String) -> Bool { owner.hasPrefix("run-") }

    /// The annotation that says so.
    package static let scaleDownAnnotation = "evenkeel.io/kept-from-scale-down"

    /// The failure domain the machine stands in.
    package var zone: String? {
        labels["topology.kubernetes.io/zone"] ?? labels["failure-domain.beta.kubernetes.io/zone"]
    }
}

/// What is known of one machine; see `Node`.
private struct NodeStorage: Hashable, Sendable {
    var name: String
    var uid: String
    var resourceVersion: String
    var labels: Labels
    var taints: [Taint]
    var unschedulable: Bool
    var cordonOwner: String?
    var ready: Bool
    var allocatable: Resources
    var kubeletVersion: Version?
    var bootID: String
    var machineID: String = ""
    var notReadyMessage = ExcludedFromEquatable<String?>(value: nil)
    var notReadySince = ExcludedFromEquatable<Instant?>(value: nil)
    var heartbeat = ExcludedFromEquatable<Instant?>(value: nil)
    var address: String?
    var addresses: Set<String> = []
    var containerRuntime: String = ""
    var systemImage: String = ""
    var kernelVersion: String = ""
    var externalMaintenance: ExternalMaintenance?
    var isKeptFromScaleDown: Bool = false
    var hasMaintenanceConditions: Bool = false
    var voteProblem: EtcdVoteProblem?
    var attachedVolumes: Int = 0
    var features: Set<String> = []
    var limits: Set<String> = []
    var missingImages: Set<String> = []
}

/// A value that never makes the things that hold it unequal.
private struct ExcludedFromEquatable<Value: Sendable>: Hashable, Sendable {
    var value: Value

    static func == (left: Self, right: Self) -> Bool { true }

    func hash(into hasher: inout Hasher) {}
}

extension Node {
    /// No machine that could be serviced: a cloud runs each of its pods by itself, and the node is gone with the pod.
    package var isVirtual: Bool {
        labels["eks.amazonaws.com/compute-type"] == "fargate" || labels["type"] == "virtual-kubelet"
    }

    /// The cluster was told that its machine is off.
    package var isOutOfService: Bool { taints.contains { $0.key == Taint.outOfServiceKey } }

    /// Its operating system is Windows, in the words of Kubernetes, Docker Swarm or ECS.
    package var isWindows: Bool {
        let name = system ?? labels["node.platform.os"] ?? labels["attribute:ecs.os-type"]
        return name?.lowercased() == "windows"
    }
}
