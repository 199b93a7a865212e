import ClusterModel

/// Caches parsed values that occur in many objects of one JSON buffer. So each such value is parsed only once.
///
/// The cache holds pointers into the buffer, and must not outlive it.
final class JSONParseCache {
    /// Nil unless the buffer is a memory-mapped file.
    private let pageReleaser: MappedFileMemoryReleaser?
    private var texts = JSONValueCache<String?>()
    var labels = JSONValueCache<Labels>()
    var owners = JSONValueCache<OwnerReference?>()
    var containerResources = JSONValueCache<ContainerResources>()
    var ports = JSONValueCache<[ContainerPort]>()
    /// Cached, because nodes of one machine type have the same capacity.
    var nodeCapacities = JSONValueCache<ResourceAmounts>()
    var tolerations = JSONValueCache<TolerationList>()
    var affinities = JSONValueCache<RequiredAffinity>()
    var spreads = JSONValueCache<[RawTopologySpreadConstraint]>()
    private(set) var latestNodeHeartbeat: Instant?
    /// True if at least one node has a Ready condition.
    var hasAnyReadyCondition = false
    /// The containers of the previous pod. Pods of one workload are usually adjacent.
    private var previousContainers: ContainerSpecsSharedByReplicas?

    func containers(_ footprint: PodResourceSpec, areAsAdmitted: Bool) -> ContainerSpecsSharedByReplicas {
        if let previousContainers, previousContainers.areAsAdmitted == areAsAdmitted,
            previousContainers.resourceSpec == footprint
        {
            return previousContainers
        }
        let containers = ContainerSpecsSharedByReplicas(footprint, areAsAdmitted: areAsAdmitted)
        previousContainers = containers
        return containers
    }

    /// The previous pod with its JSON bytes, for reuse if the next pod is nearly identical.
    private var previousPod: PodParseCache?
    /// The cache entry for the pod that is being parsed. It becomes `previousPod` when the next pod is parsed.
    private var currentPod: PodParseCache?

    init(pageReleaser: MappedFileMemoryReleaser? = nil) { self.pageReleaser = pageReleaser }

    /// Parses a pod of a list. If it has the same template as the previous pod, only its name, node and times are
    /// parsed.
    func pod(_ cursor: inout JSONCursor) throws -> (Pod, PartiallyParsedPodSpec) {
        if let equivalent = try previousPod?.equivalentPod(at: &cursor, self) { return equivalent }
        currentPod = PodParseCache(cursor)
        defer { currentPod = nil }
        var reading = ParsedPodSpec()
        let start = cursor
        var pod = try Pod(json: &cursor, self, &reading)
        if pod.components == nil {
            let isInHostNetwork = reading.resourceSpec.isInHostNetwork
            let duties = ControlPlane.Components(pod, isInHostNetwork: isInHostNetwork, json: start)
            if let duties { pod.components = duties }
        }
        let mayBeDatabase = pod.images.contains { DatabaseImage.named($0.shortName) != nil }
        let hasFolders =
            pod.hasEmptyDir || !reading.ephemeralVolumes.isEmpty || reading.security.hasHostPath || mayBeDatabase
        if hasFolders, pod.drainBehavior != .stays {
            let folders = NodeLocalDataVolumes(ofPodAt: start)
            if let folder = folders.emptyDirFolder(ofPodWith: pod.labels) { pod.emptyDirFolder = folder }
            if mayBeDatabase, pod.emptyDirFolder?.content ?? .unknown == .unknown, let folder = folders.unmountedFolder
            {
                pod.emptyDirFolder = folder
            }
            pod.hasEmptyDir =
                pod.emptyDirFolder.map { $0.content != .unmounted } ?? folders.hasEmptyDirWithUnknownMount
            if let folder = folders.hostFolder { pod.hostFolder = folder }
        }
        let make = PartiallyParsedPodSpec(pod, reading, self)
        // The parser saves time by copying this pod if the next one is nearly identical. It never copies:
        // - A pod with ephemeral volumes. Its claim names contain the pod's name.
        // - A static pod. The parser must read its commands.
        // - A pod without a template that uses `hostPath` or `emptyDir`. The parser does not compare mounts, and they
        //   might differ.
        let areFoldersAlike = !hasFolders || pod.owner?.recreatesPods == true
        let isReusable = reading.ephemeralVolumes.isEmpty && !pod.isMirror && areFoldersAlike
        previousPod = isReusable ? currentPod?.finished(pod, make, at: cursor) : nil
        return (pod, make)
    }

    /// Reads a field that can differ between pods of the same template, such as the name. Records the field's byte
    /// range for ``PodParseCache``.
    func variableField<Value>(
        _ part: PodParseCache.ReplicaSpecificField,
        _ cursor: inout JSONCursor,
        _ read: (inout JSONCursor) throws -> Value
    ) rethrows -> Value {
        let start = cursor.offset
        let value = try read(&cursor)
        currentPod?.addVariableRange(from: start, to: cursor.offset, part)
        return value
    }

    /// Skips a value, and marks it as irrelevant. The next pod can then reuse this pod's parse result, even if that
    /// value differs.
    func skip(_ cursor: inout JSONCursor) throws { try variableField(.ignored, &cursor) { try $0.skip() } }

    /// Skips a field's value. Returns the field's name if it is not in `known` and its value is not empty.
    func skip(_ cursor: inout JSONCursor, _ name: JSONStringSlice, knowing known: SkippableJSONFields) throws -> String?
    {
        if !known.contains(name) { return try cursor.skip(name, knowing: known) }
        try skip(&cursor)
        return nil
    }

    func noteHeartbeat(_ moment: JSONStringSlice?) {
        latestNodeHeartbeat = [latestNodeHeartbeat, moment?.instant].compactMap(\.self).max()
    }

    func noteReadySince(_ moment: JSONStringSlice) { currentPod?.assignField(moment, .readySince) }

    /// Frees the memory pages of the input file that lie before the cursor. The parser has passed these pages, and
    /// rarely needs them again.
    func releasePages(_ cursor: JSONCursor) { pageReleaser?.release(before: cursor.offset) }

    /// Reads a string that many objects share, such as a namespace or a node name.
    func text(_ cursor: inout JSONCursor) throws -> String? { try texts.value(&cursor) { try $0.scalar() } }
}
