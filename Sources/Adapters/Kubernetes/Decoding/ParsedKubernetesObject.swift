import ClusterModel
import Support

/// A parsed Kubernetes object of a kind that Evenkeel uses.
enum ParsedKubernetesObject {
    /// A node, with the names of all its images if they are known.
    case node(Node, images: Set<String>?)
    case pod(Pod, PartiallyParsedPodSpec)
    case budget(DisruptionBudget)
    case controller(WorkloadController)
    case claim(PersistentVolumeClaim)
    case revision(ControllerRevision)
    case volume(PersistentVolume)
    case volumeLimits(CSINodeVolumeLimits)
    case device(DRAObject)
    case podGroup(PodGroup)
    case jobSet(JobSet)
    case virtualMachine(VirtualMachineInstance)
    case nodePolicy(name: String, NodePolicy?)
    case storageClass(StorageClass)
    case storageDriver(CSIDriver)
    case attachment(VolumeAttachment)
    case storagePool(CSIStorageCapacity)
    case namespace(String, labels: Labels, uid: String)
    case lease(LeaderLease)
    case apiHosts(APIServerAddresses)
    case webhooks(configuration: String, [FailClosedWebhook])
    case service(ServiceSelectorAndExposure)
    case ingress(IngressRegistryRoutes)
    case quota(PodResourceQuota)
    case recommendation(VPARecommendation)
    case autoscaler(HorizontalPodAutoscaler)

    /// Parses an object of a known type.
    ///
    /// - Throws: a `JSONError` that names the object.
    init(_ type: KubernetesObjectType, _ cursor: inout JSONCursor, _ shared: JSONParseCache) throws {
        let start = cursor
        do {
            self = try Self.read(type, &cursor, shared)
            if name.isEmpty { throw start.error("the object has no name") }
        } catch var error as JSONError {
            error.objectName = Self.objectNameForError(type, start)
            throw error
        }
    }

    private static func read(
        _ type: KubernetesObjectType,
        _ cursor: inout JSONCursor,
        _ shared: JSONParseCache
    ) throws -> ParsedKubernetesObject {
        switch type.kind {
        case "Pod":
            let (pod, make) = try shared.pod(&cursor)
            return .pod(pod, make)
        case "Node":
            var images: Set<String>?
            let node = try Node(json: &cursor, shared, &images)
            return .node(node, images: images)
        case "PodDisruptionBudget":
            let isBeta = type.apiVersion == "policy/v1beta1"
            return .budget(try DisruptionBudget(json: &cursor, isBeta: isBeta, shared))
        case "PersistentVolumeClaim": return .claim(try PersistentVolumeClaim(json: &cursor, shared))
        case "PersistentVolume": return .volume(try PersistentVolume(json: &cursor, shared))
        case "StorageClass": return .storageClass(try StorageClass(json: &cursor, shared))
        case "CSIDriver": return .storageDriver(try CSIDriver(json: &cursor, shared))
        case VolumeAttachment.kind: return .attachment(try VolumeAttachment(json: &cursor, shared))
        case "CSIStorageCapacity": return .storagePool(try CSIStorageCapacity(json: &cursor, shared))
        case "Namespace": return try readNamespace(&cursor, shared)
        case "ValidatingWebhookConfiguration", "MutatingWebhookConfiguration":
            return try readWebhooks(type.kind, &cursor, shared)
        case "Service": return .service(try ServiceSelectorAndExposure(json: &cursor, shared))
        case "Ingress": return .ingress(try IngressRegistryRoutes(json: &cursor, shared))
        case "ResourceQuota": return .quota(try PodResourceQuota(json: &cursor, shared))
        case "VerticalPodAutoscaler": return .recommendation(try VPARecommendation(json: &cursor, shared))
        case "HorizontalPodAutoscaler": return .autoscaler(try HorizontalPodAutoscaler(json: &cursor, shared))
        case "Lease": return .lease(try LeaderLease(json: &cursor, shared))
        case "Endpoints", "EndpointSlice": return .apiHosts(try APIServerAddresses(json: &cursor, shared))
        case "ControllerRevision": return .revision(try ControllerRevision(json: &cursor, shared))
        case "CSINode": return .volumeLimits(try CSINodeVolumeLimits(json: &cursor, shared))
        case "PodGroup": return .podGroup(try PodGroup(json: &cursor, shared))
        case JobSet.kind: return .jobSet(try JobSet(json: &cursor, shared))
        case VirtualMachineInstance.kind: return .virtualMachine(try VirtualMachineInstance(json: &cursor, shared))
        case "ResourceClaim":
            return .device(.claim(try ResourceClaimOrTemplate(json: &cursor, shared, isTemplate: false)))
        case "ResourceClaimTemplate":
            return .device(.template(try ResourceClaimOrTemplate(json: &cursor, shared, isTemplate: true)))
        case "ResourceSlice": return .device(.slice(try DRAResourceSlice(json: &cursor, shared)))
        case "DeviceClass": return .device(.deviceClass(try DeviceClass(json: &cursor, shared)))
        case "DeviceTaintRule": return .device(.taintRule(try DeviceTaintRule(json: &cursor, shared)))
        default:
            if let (name, policy) = try NodePolicyKind.all.first(where: { $0.type.kind == type.kind })?.read(
                &cursor,
                shared
            ) {
                return .nodePolicy(name: name, policy)
            }
            return .controller(try WorkloadController(kind: type.kind, json: &cursor, shared))
        }
    }

    private static func readNamespace(
        _ cursor: inout JSONCursor,
        _ shared: JSONParseCache
    ) throws -> ParsedKubernetesObject {
        var head = ObjectMetadata()
        try cursor.object(at: "metadata") { try head.read(&$0, shared, annotations: .none) }
        // The API server gives every namespace this label.
        head.labels["kubernetes.io/metadata.name"] = head.name
        return .namespace(head.name, labels: head.labels, uid: head.uid)
    }

    private static func readWebhooks(
        _ kind: String,
        _ cursor: inout JSONCursor,
        _ shared: JSONParseCache
    ) throws -> ParsedKubernetesObject {
        var head = ObjectMetadata()
        var webhooks: [FailClosedWebhook] = []
        try cursor.object { cursor, key in
            switch key {
            case "metadata": try head.read(&cursor, shared, annotations: .none)
            case "webhooks": webhooks = try FailClosedWebhook.parseAll(from: &cursor)
            default: try cursor.skip()
            }
        }
        for index in webhooks.indices { webhooks[index].configuration = "\(kind.lowercased())/\(head.name)" }
        return .webhooks(configuration: head.name, webhooks)
    }

    private var name: String {
        switch self {
        case .node(let node, _): node.name
        case .pod(let pod, _): pod.id.name
        case .revision(let revision): revision.id.name
        case .volumeLimits(let limits): limits.node
        case .device(let object): object.name
        case .podGroup(let group): group.id.name
        case .jobSet(let set): set.id.name
        case .virtualMachine(let instance): instance.id.name
        case .budget(let budget): budget.id.name
        case .controller(let controller): controller.workload.id.name
        case .claim(let claim): claim.id.name
        case .volume(let volume): volume.name
        case .storageClass(let storageClass): storageClass.name
        case .storageDriver(let driver): driver.name
        case .attachment(let attachment): attachment.name
        case .storagePool(let pool): pool.id.name
        case .namespace(let name, _, _): name
        case .lease(let lease): lease.id.name
        case .apiHosts(let service): service.name
        case .webhooks(let name, _), .nodePolicy(let name, _): name
        case .service(let service): service.id.name
        case .ingress(let ingress): ingress.id.name
        case .quota(let quota): quota.name
        case .recommendation(let recommendation): recommendation.name
        case .autoscaler(let autoscaler): autoscaler.name
        }
    }

    /// Names the object for an error message. Reads the metadata as far as it can be parsed.
    private static func objectNameForError(_ type: KubernetesObjectType, _ start: JSONCursor) -> String {
        var ahead = start
        var head = ObjectMetadata()
        tryOrLog { try ahead.object(at: "metadata") { try head.read(&$0, annotations: .none) } }
        if head.name.isEmpty { return "a \(type.kind)" }
        return head.namespace.isEmpty ? "\(type.kind) \(head.name)" : "\(type.kind) \(head.namespace)/\(head.name)"
    }
}
