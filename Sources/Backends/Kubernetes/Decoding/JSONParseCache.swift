import ClusterModel

/// Caches parsed values that occur in many objects of one JSON buffer. So each such value is parsed only once.
///
/// The cache holds pointers into the buffer, and must not outlive it.
final class JSONParseCache {
    /// Releases the memory pages that were already parsed. Nil unless the buffer is a memory-mapped file.
    private let pages: MemoryPageReleaser?
    private var texts = JSONValueCache<String?>()
    var labels = JSONValueCache<Labels>()
    var owners = JSONValueCache<OwnerReference?>()
    var containerResources = JSONValueCache<ContainerResources>()
    var ports = JSONValueCache<[ContainerPort]>()
    /// The cache of parsed node capacities. Nodes of one machine type have the same capacity.
    var amounts = JSONValueCache<ResourceAmounts>()
    var tolerations = JSONValueCache<TolerationList>()
    var affinities = JSONValueCache<RequiredAffinity>()
    var spreads = JSONValueCache<[RawTopologySpreadConstraint]>()
    /// The most recent heartbeat of any node.
    private(set) var lastReport: Instant?
    /// True if at least one node has a Ready condition.
    var hasNodeReadiness = false
    /// The containers of the previous pod. Pods of one workload are usually adjacent.
    private var previousContainers: SharedContainerSpecs?

    func containers(_ footprint: PodResourceSpec, areAsAdmitted: Bool) -> SharedContainerSpecs {
        if let previousContainers, previousContainers.areAsAdmitted == areAsAdmitted,
            previousContainers.footprint == footprint
        {
            return previousContainers
        }
        let containers = SharedContainerSpecs(footprint, areAsAdmitted: areAsAdmitted)
        previousContainers = containers
        return containers
    }

    /// The previous pod with its JSON bytes, for reuse if the next pod is nearly identical.
    private var previousPod: PodParseCache?
    /// The cache entry for the pod that is being parsed. It becomes `previousPod` when the next pod is parsed.
    private var currentPod: PodParseCache?

    init(pages: MemoryPageReleaser? = nil) { self.pages = pages }

    /// Parses a pod of a list. If it has the same template as the previous pod, only its name, node and times are
    /// parsed.
    func pod(_ cursor: inout JSONCursor) throws -> (Pod, PodSpecAtCreation) {
        if let equivalent = try previousPod?.equivalentPod(at: &cursor, self) { return equivalent }
        currentPod = PodParseCache(cursor)
        defer { currentPod = nil }
        var reading = ParsedPodSpec()
        let start = cursor
        var pod = try Pod(json: &cursor, self, &reading)
        if pod.components == nil {
            let isInHostNetwork = reading.footprint.isInHostNetwork
            let duties = ControlPlane.Components(pod, isInHostNetwork: isInHostNetwork, json: start)
            if let duties { pod.components = duties }
        }
        let hasFolders = pod.hasEmptyDir || reading.security.hasHostPath
        if hasFolders, pod.drainBehavior != .stays {
            let folders = NodeLocalDataVolumes(ofPodAt: start)
            pod.hasEmptyDir = folders.hasEmptyDir
            if let folder = folders.hostFolder { pod.hostFolder = folder }
        }
        let make = PodSpecAtCreation(pod, reading, self)
        // To save time, the parser can copy this pod if the next pod's JSON is nearly the same. Three kinds of pod must
        // not be copied. The first has ephemeral volumes, whose claim names depend on the pod's name. The second is a
        // static pod, because its container commands must be read. The third has `hostPath` or `emptyDir` volumes, but
        // does not come from a controller's template. Its volume mounts may differ from those of the next pod, and the
        // parser does not compare mounts.
        let areFoldersAlike = !hasFolders || pod.owner?.recreatesPods == true
        let isReusable = reading.ephemeralVolumes.isEmpty && !pod.isMirror && areFoldersAlike
        previousPod = isReusable ? currentPod?.finished(pod, make, at: cursor) : nil
        return (pod, make)
    }

    /// Reads a field that may differ between pods of the same template, such as the name. Records the field's byte
    /// range for ``PodParseCache``.
    func variableField<Value>(
        _ part: PodParseCache.VaryingField,
        _ cursor: inout JSONCursor,
        _ read: (inout JSONCursor) throws -> Value
    ) rethrows -> Value {
        let start = cursor.offset
        let value = try read(&cursor)
        currentPod?.addVariableRange(from: start, to: cursor.offset, part)
        return value
    }

    /// Skips a JSON value that Evenkeel does not need. Records the value's byte range in the pod cache. The next pod
    /// can then be parsed as a copy of this pod, even if this value differs.
    func skip(_ cursor: inout JSONCursor) throws { try variableField(.ignored, &cursor) { try $0.skip() } }

    /// Skips a JSON field that Evenkeel does not parse. Returns the field's name if the field is unknown and has a
    /// non-empty value. The parameter `known` lists the known fields.
    func skip(_ cursor: inout JSONCursor, _ name: JSONStringSlice, knowing known: JSONFieldNameSet) throws -> String? {
        if !known.contains(name) { return try cursor.skip(name, knowing: known) }
        try skip(&cursor)
        return nil
    }

    func noteHeartbeat(_ moment: JSONStringSlice?) {
        lastReport = [lastReport, moment?.instant].compactMap(\.self).max()
    }

    func noteReadySince(_ moment: JSONStringSlice) { currentPod?.assignField(moment, .readySince) }

    /// Frees the memory pages of the input file that lie before the cursor. The parser has passed these pages, and
    /// rarely needs them again.
    func releasePages(_ cursor: JSONCursor) { pages?.release(before: cursor.offset) }

    /// Reads a string that many objects share, such as a namespace or a node name.
    func text(_ cursor: inout JSONCursor) throws -> String? { try texts.value(&cursor) { try $0.scalar() } }
}
