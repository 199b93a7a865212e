import ClusterModel

/// Maintains `metadata.managedFields` for the two Node fields that show which client has cordoned the node.
extension FakeKubernetes {
    /// Records in `managedFields` which client has changed a field, as the API server does.
    func updateManagedFields(
        _ request: FakeAPIRequest,
        of kind: ResourceKind,
        old: FakeAPIJSONValue,
        _ object: inout FakeAPIJSONValue
    ) {
        guard kind == .node else { return }
        var entries = (old["metadata", "managedFields"]?.array ?? []).map(ManagedFieldsEntry.init(json:))
        var taken: Set<CordonFieldInManagedFields> = []
        for field in CordonFieldInManagedFields.allCases where field.value(in: old) != field.value(in: object) {
            for index in entries.indices { entries[index].fields.remove(field) }
            if field.value(in: object) != nil { taken.insert(field) }
        }
        if !taken.isEmpty {
            let manager = request.fieldManager
            let own = entries.first { $0.manager == manager }?.fields ?? []
            entries.removeAll { $0.manager == manager }
            entries.append(ManagedFieldsEntry(manager: manager, time: now.rfc3339, fields: own.union(taken)))
        }
        entries.removeAll(where: \.fields.isEmpty)
        object["metadata", "managedFields"] = entries.isEmpty ? nil : .array(entries.map(\.json))
    }
}

extension FakeAPIRequest {
    /// The request's `fieldManager` parameter, or else the first part of its user agent.
    fileprivate var fieldManager: String {
        if let name = parameter("fieldManager"), !name.isEmpty { return name }
        let program = header("User-Agent")?.split(separator: "/", omittingEmptySubsequences: false).first ?? ""
        return program.isEmpty ? "unknown" : String(program)
    }
}

private enum CordonFieldInManagedFields: CaseIterable {
    case cordonOwner
    case cordon

    func value(in node: FakeAPIJSONValue) -> FakeAPIJSONValue? {
        switch self {
        case .cordonOwner: node["metadata", "annotations", Node.cordonOwnerAnnotation]
        case .cordon: node["spec", "unschedulable"]
        }
    }

    func isIn(_ written: FakeAPIJSONValue?) -> Bool {
        switch self {
        case .cordonOwner: written?["f:metadata", "f:annotations", "f:" + Node.cordonOwnerAnnotation] != nil
        case .cordon: written?["f:spec", "f:unschedulable"] != nil
        }
    }
}

private struct ManagedFieldsEntry {
    var manager: String
    var time: String
    var fields: Set<CordonFieldInManagedFields>

    init(manager: String, time: String, fields: Set<CordonFieldInManagedFields>) {
        (self.manager, self.time, self.fields) = (manager, time, fields)
    }

    init(json: FakeAPIJSONValue) {
        manager = json["manager"]?.string ?? ""
        time = json["time"]?.string ?? ""
        fields = Set(CordonFieldInManagedFields.allCases.filter { $0.isIn(json["fieldsV1"]) })
    }

    var json: FakeAPIJSONValue {
        var written: FakeAPIJSONValue = [:]
        if fields.contains(.cordonOwner) {
            written["f:metadata", "f:annotations", "f:" + Node.cordonOwnerAnnotation] = [:]
        }
        if fields.contains(.cordon) { written["f:spec", "f:unschedulable"] = [:] }
        return [
            "manager": .string(manager), "operation": "Update", "apiVersion": "v1", "time": .string(time),
            "fieldsType": "FieldsV1", "fieldsV1": written,
        ]
    }
}
