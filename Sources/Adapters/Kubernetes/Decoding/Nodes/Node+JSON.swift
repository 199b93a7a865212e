import ClusterModel

extension Node {
    init(json cursor: inout JSONCursor) throws {
        var images: Set<String>?
        try self.init(json: &cursor, JSONParseCache(), &images)
    }

    /// Parses a Node object.
    ///
    /// - Parameter images: receives the names of the node's images, or nil if the node's status has no image list.
    init(json cursor: inout JSONCursor, _ shared: JSONParseCache, _ images: inout Set<String>?) throws {
        var head = ObjectMetadata()
        self.init(name: "", ready: false, allocatable: .zero)
        var conditions: [String: String] = [:]
        var isExternalCordon = false
        try cursor.object { cursor, key in
            switch key {
            case "metadata":
                let start = cursor
                try head.read(&cursor, shared)
                // Parse `managedFields` only if the node has Evenkeel's cordon annotation. The field is long, and most
                // nodes lack the annotation.
                if head.annotations[Node.cordonOwnerAnnotation] != nil {
                    isExternalCordon = try CordonOwnership(metadata: start).isExternalCordon
                }
            case "spec": try readSpec(&cursor)
            case "status": try readStatus(&cursor, shared, &conditions, &images)
            default: try cursor.skip()
            }
        }
        name = head.name
        uid = head.uid
        resourceVersion = head.resourceVersion
        labels = head.labels
        cordonOwner = unschedulable && isExternalCordon ? nil : head.annotations[Node.cordonOwnerAnnotation]
        managers = NodeManager.all(labels: labels, annotations: head.annotations)
        hasDrainReason = head.annotations[Node.drainReasonAnnotation] != nil
        isKeptFromScaleDown = head.annotations[Node.scaleDownAnnotation] != nil
        let sign = NodeMaintenanceByOthers(
            labels: labels,
            annotations: head.annotations,
            taints: taints,
            conditions: conditions
        )
        let hold = head.annotations[KeepNodeInServiceAnnotation.annotation].map {
            KeepNodeInServiceAnnotation.parse($0, marker: KeepNodeInServiceAnnotation.annotation)
        }
        // A sure sign of another tool's maintenance has priority. Next comes the annotation `evenkeel.io/hold`. Unsure
        // signs come last.
        externalMaintenance = sign?.isCertain == true ? sign : hold ?? sign ?? clusterAPIMaintenance(head.annotations)
        if head.isTerminating, externalMaintenance?.isCertain != true {
            externalMaintenance = NodeMaintenanceByOthers(
                by: "somebody",
                marker: "deletion of the Node object was requested",
                state: .deleting
            )
        }
    }

    /// Guesses that Cluster API has cordoned the node. Cluster API does not mark its cordons. So any unmarked cordon on
    /// one of its nodes might be from it.
    private func clusterAPIMaintenance(_ annotations: Labels) -> NodeMaintenanceByOthers? {
        let key = Self.machineAnnotation
        guard unschedulable, cordonOwner == nil, let machine = annotations[key] else { return nil }
        return NodeMaintenanceByOthers(by: "Cluster API", marker: "annotation \(key)=\(machine)", state: .maybeDeleting)
    }

    private mutating func readSpec(_ cursor: inout JSONCursor) throws {
        try cursor.object { cursor, key in
            switch key {
            case "unschedulable": unschedulable = try cursor.boolean()
            case "taints":
                taints = try cursor.list { try Taint(json: &$0) }.compactMap { $0 }
            default: try cursor.skip()
            }
        }
    }

    private mutating func readStatus(
        _ cursor: inout JSONCursor,
        _ shared: JSONParseCache,
        _ conditions: inout [String: String],
        _ images: inout Set<String>?
    ) throws {
        var statedAllocatable: ResourceAmounts?
        var capacity = ResourceAmounts.zero
        try cursor.object { cursor, key in
            switch key {
            case "allocatable":
                statedAllocatable = try shared.nodeCapacities.value(&cursor) { try ResourceAmounts(json: &$0) }
            case "capacity": capacity = try shared.nodeCapacities.value(&cursor) { try ResourceAmounts(json: &$0) }
            case "conditions": try readConditions(&cursor, shared, &conditions)
            case "volumesAttached":
                try cursor.array { cursor in
                    attachedVolumes += 1
                    try cursor.skip()
                }
            case "declaredFeatures": features = Set(try cursor.strings())
            case "images":
                images = try cursor.imageNames(shared)
                self.images = images
            case "addresses": try readAddresses(&cursor)
            case "nodeInfo":
                let info = try cursor.map()
                kubeletVersion = info["kubeletVersion"].flatMap { Version($0) }
                bootID = info["bootID"] ?? ""
                machineID = info["machineID"] ?? ""
                containerRuntime = info["containerRuntimeVersion"] ?? ""
                systemImage = info["osImage"] ?? ""
                kernelVersion = info["kernelVersion"] ?? ""
            default: try cursor.skip()
            }
        }
        // The API defaults `allocatable` to `capacity`.
        allocatable = statedAllocatable ?? capacity
    }

    private mutating func readConditions(
        _ cursor: inout JSONCursor,
        _ shared: JSONParseCache,
        _ conditions: inout [String: String]
    ) throws {
        try StatusCondition.each(&cursor, shared) { condition in
            if condition.is("Ready") {
                ready = condition.isTrue
                notReadyMessage = ready ? nil : condition.message?.text
                notReadySince = ready ? nil : condition.lastTransitionTime?.instant
                shared.hasAnyReadyCondition = true
                heartbeat = condition.lastHeartbeatTime?.instant
                shared.noteHeartbeat(condition.lastHeartbeatTime)
            }
            let reason = condition.reason?.text ?? ""
            if !condition.isTrue {
                if condition.name == EtcdMemberProblem.condition {
                    etcdMemberProblem = EtcdMemberProblem(rawValue: reason) ?? .unhealthy
                }
                return
            }
            if reason.hasPrefix(ParsedNodeConditions.reasonPrefix) {
                hasMaintenanceConditions = true
            } else {
                conditions[condition.name] = reason
            }
        }
    }

    private mutating func readAddresses(_ cursor: inout JSONCursor) throws {
        let all = try cursor.list { try $0.map() }
        address = (all.first { $0["type"] == "InternalIP" } ?? all.first)?["address"]
        addresses = Set(all.compactMap { $0["address"] })
    }
}

extension Taint {
    init?(json cursor: inout JSONCursor) throws {
        let fields = try cursor.map()
        guard let effect = Effect(rawValue: fields["effect"] ?? "") else { return nil }
        self.init(key: fields["key"] ?? "", value: fields["value"] ?? "", effect: effect)
    }
}
