extension NodeMaintenanceByOthers {
    /// A label, annotation, taint or condition by which another tool shows that it is updating, repairing or deleting a
    /// node.
    struct MaintenanceIndicator {
        enum Kind: String {
            case label, annotation, taint, condition
        }

        var kind: Kind
        /// The prefix of the key of the label, annotation, taint or condition.
        var key: String
        var agent: String
        var state: State
        /// If the label, annotation or taint has one of these values, the other tool is not working on the node.
        var idleValues: Set<String>

        init(_ kind: Kind, _ key: String, by agent: String, _ state: State = .working, idleValues: Set<String> = []) {
            self.kind = kind
            self.key = key
            self.agent = agent
            self.state = state
            self.idleValues = idleValues
        }

        func matches(_ key: String, _ value: String, _ markerKind: Kind) -> Bool {
            self.kind == markerKind && key.hasPrefix(self.key) && !idleValues.contains(value)
        }
    }

    /// The indices of `markers`, grouped by the first byte of the key. This is for speed: thousands of nodes have
    /// dozens of labels each.
    private static let markersByFirstByte = Dictionary(grouping: markers.indices) { markers[$0].key.utf8.first ?? 0 }

    /// Detects from a node's metadata that another tool is working on the node.
    ///
    /// - Parameter conditions: The reason of each node condition that is True, by condition type.
    package init?(labels: Labels, annotations: Labels, taints: [Taint], conditions: [String: String] = [:]) {
        var first: (sign: Int, key: String, value: String)?
        func check(_ key: String, _ value: String, _ markerKind: MaintenanceIndicator.Kind) {
            for markerIndex in Self.markersByFirstByte[key.utf8.first ?? 0, default: []]
            where Self.markers[markerIndex].matches(key, value, markerKind) {
                if let first, (first.sign, first.key) <= (markerIndex, key) { continue }
                first = (markerIndex, key, value)
            }
        }
        for (key, value) in labels { check(key, value, .label) }
        for (key, value) in annotations { check(key, value, .annotation) }
        for taint in taints { check(taint.key, taint.value, .taint) }
        for (type, reason) in conditions { check(type, reason, .condition) }
        if let first {
            let markerIndex = Self.markers[first.sign]
            let text = first.value.isEmpty ? first.key : "\(first.key)=\(first.value)"
            self.init(by: markerIndex.agent, marker: "\(markerIndex.kind) \(text)", state: markerIndex.state)
            return
        }
        guard let markerIndex = Self.unfinishedConfiguration(annotations) else { return nil }
        self.init(by: "the machine-config operator", marker: "annotation \(markerIndex)")
    }

    /// Returns the `desiredDrain` or `desiredConfig` annotation that OpenShift's machine-config operator has not
    /// applied yet.
    private static func unfinishedConfiguration(_ annotations: Labels) -> String? {
        for (wanted, present) in configurations {
            guard let desired = annotations[wanted], let state = annotations[present] else { continue }
            if desired != state { return "\(wanted)=\(desired)" }
        }
        return nil
    }

    private static let configurations = [("desiredDrain", "lastAppliedDrain"), ("desiredConfig", "currentConfig")].map {
        ("machineconfiguration.openshift.io/\($0)", "machineconfiguration.openshift.io/\($1)")
    }
}

// MARK: Parts of a marker

extension NodeMaintenanceByOthers {
    /// Whether another tool uses this label, taint, annotation or condition key to show that it works on a node.
    static func isMarkerKey(_ key: String) -> Bool { hasMarker(key) { _ in true } }

    /// True if Evenkeel needs this node annotation to detect that another tool is working on a node.
    package static func reads(annotation key: String) -> Bool {
        hasMarker(key) { $0 == .annotation } || configurations.contains { $0.0 == key || $0.1 == key }
    }

    /// True if Evenkeel needs this node condition to detect that another tool is working on a node.
    package static func reads(condition type: String) -> Bool { hasMarker(type) { $0 == .condition } }

    private static func hasMarker(_ key: String, at isWanted: (MaintenanceIndicator.Kind) -> Bool) -> Bool {
        markersByFirstByte[key.utf8.first ?? 0, default: []].contains { markerIndex in
            isWanted(markers[markerIndex].kind) && key.hasPrefix(markers[markerIndex].key)
        }
    }

    /// The label and annotation values of other tools that mean "idle" or "failed".
    package static let knownValues: Set<String> = markers.reduce(into: failureValues) { $0.formUnion($1.idleValues) }
}
