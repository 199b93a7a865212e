import ClusterModel

/// What the objects of one buffer have in common, read once.
///
/// Holds pointers into that buffer, and must not outlive it.
final class ParseCache {
    /// The pages that the bytes lie in, if they can be given back.
    private let pages: MappedPageReleaser?
    private var texts = JSONValueCache<String?>()
    var labels = JSONValueCache<Labels>()
    var owners = JSONValueCache<OwnerReference?>()
    var containerResources = JSONValueCache<ContainerResources>()
    var ports = JSONValueCache<[ContainerPort]>()
    /// What nodes have: those of one machine type have the same.
    var amounts = JSONValueCache<Resources>()
    var tolerations = JSONValueCache<TolerationList>()
    var affinities = JSONValueCache<RequiredAffinity>()
    var spreads = JSONValueCache<[UnresolvedSpreadConstraint]>()
    /// When one of the nodes has reported last.
    private(set) var lastReport: Instant?
    /// One of them says whether it is Ready.
    var hasNodeReadiness = false
    /// Those of the pod before: pods of one workload mostly come one after another.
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

    /// The pod before.
    private var previousPod: PodParseCache?
    /// What is known so far of the pod that is being read.
    private var currentPod: PodParseCache?

    init(pages: MappedPageReleaser? = nil) { self.pages = pages }

    /// Reads a pod of a list. If it has the same template as the pod before, only its name, node and times are read.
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
            let folders = LocalDataVolumes(ofPodAt: start)
            pod.hasEmptyDir = folders.hasEmptyDir
            if let folder = folders.hostFolder { pod.hostFolder = folder }
        }
        let make = PodSpecAtCreation(pod, reading, self)
        // The names of these volumes' claims are made of the pod's; of static pods the commands tell something, too.
        // Only pods of one template surely mount their folders alike.
        let areFoldersAlike = !hasFolders || pod.owner?.recreatesPods == true
        let isReusable = reading.ephemeralVolumes.isEmpty && !pod.isMirror && areFoldersAlike
        previousPod = isReusable ? currentPod?.finished(pod, make, at: cursor) : nil
        return (pod, make)
    }

    /// Reads what another pod may have otherwise and yet be a twin of this one.
    func variableField<Value>(
        _ part: PodParseCache.PerPodField,
        _ cursor: inout JSONCursor,
        _ read: (inout JSONCursor) throws -> Value
    ) rethrows -> Value {
        let start = cursor.offset
        let value = try read(&cursor)
        currentPod?.addVariableRange(from: start, to: cursor.offset, part)
        return value
    }

    /// Passes over what decides nothing.
    func skip(_ cursor: inout JSONCursor) throws { try variableField(.ignored, &cursor) { try $0.skip() } }

    /// Passes over a field that is not read; see ``JSONCursor/skip(_:knowing:)``.
    func skip(_ cursor: inout JSONCursor, _ name: JSONStringSlice, knowing known: FieldNameSet) throws -> String? {
        if !known.contains(name) { return try cursor.skip(name, knowing: known) }
        try skip(&cursor)
        return nil
    }

    func noteHeartbeat(_ moment: JSONStringSlice?) {
        lastReport = [lastReport, moment?.instant].compactMap(\.self).max()
    }

    func noteReadySince(_ moment: JSONStringSlice) { currentPod?.assignField(moment, .readySince) }

    /// Says that most of what lies before the cursor is not needed any more.
    func releasePages(_ cursor: JSONCursor) { pages?.release(before: cursor.offset) }

    /// A text that many objects hold, such as a namespace or a node's name.
    func text(_ cursor: inout JSONCursor) throws -> String? { try texts.value(&cursor) { try $0.scalar() } }
}
