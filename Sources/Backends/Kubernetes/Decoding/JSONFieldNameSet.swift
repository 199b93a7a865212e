/// A set of JSON field names. For speed, the names are indexed by their length. Before the parser skips a field, it
/// looks up the field's name in such a set, to detect unknown fields. That happens about twenty times for each pod.
struct JSONFieldNameSet: Sendable {
    private let byLength: [[StaticString]]

    init(_ names: [StaticString]) {
        var byLength: [[StaticString]] = []
        for name in names {
            while byLength.count <= name.utf8CodeUnitCount { byLength.append([]) }
            byLength[name.utf8CodeUnitCount].append(name)
        }
        self.byLength = byLength
    }

    func contains(_ name: JSONStringSlice) -> Bool {
        if name.hasEscapes { return byLength.joined().contains { name.is($0) } }
        return name.raw.count < byLength.count && byLength[name.raw.count].contains { name.is($0) }
    }
}

/// The pod fields of Kubernetes 1.37 that affect neither scheduling nor eviction, so that the parser can skip them.
///
/// A field that Evenkeel does not know at all may be a scheduling rule of a newer Kubernetes. If a pod has such a
/// field, Evenkeel cannot be sure that the pod fits on another node.
extension JSONFieldNameSet {
    static let podSpec = JSONFieldNameSet([
        "ephemeralContainers", "restartPolicy", "terminationGracePeriodSeconds", "activeDeadlineSeconds", "dnsPolicy",
        "serviceAccountName", "serviceAccount", "automountServiceAccountToken",
        "shareProcessNamespace", "imagePullSecrets", "hostname", "subdomain", "hostAliases",
        "priorityClassName", "dnsConfig", "readinessGates", "runtimeClassName", "enableServiceLinks",
        "setHostnameAsFQDN", "hostnameOverride", "evictionResponders",
    ])

    static let container = JSONFieldNameSet([
        "image", "command", "args", "workingDir", "envFrom", "env", "resizePolicy", "volumeMounts", "volumeDevices",
        "livenessProbe", "readinessProbe", "startupProbe", "lifecycle", "terminationMessagePath",
        "terminationMessagePolicy", "imagePullPolicy", "stdin", "stdinOnce", "tty",
    ])

    /// Volume types that do not restrict scheduling: they mount on any node, or fail only after scheduling.
    static let volume = JSONFieldNameSet([
        "gcePersistentDisk", "awsElasticBlockStore", "gitRepo", "secret", "nfs", "iscsi", "glusterfs",
        "rbd", "flexVolume", "cinder", "cephfs", "flocker", "downwardAPI", "fc", "azureFile", "configMap",
        "vsphereVolume", "quobyte", "azureDisk", "photonPersistentDisk", "projected", "portworxVolume", "scaleIO",
        "storageos", "csi", "image",
    ])

    /// The affinity fields that Evenkeel can skip: preferred rules never prevent scheduling.
    static let affinity = JSONFieldNameSet(["preferredDuringSchedulingIgnoredDuringExecution"])

    static let nothing = JSONFieldNameSet([])

    static let toleration = JSONFieldNameSet(["tolerationSeconds"])

    /// The fields of `resources` that Evenkeel can skip. `claims` only refers to the pod's `resourceClaims`, which are
    /// parsed separately.
    static let resources = JSONFieldNameSet(["claims"])
}

extension JSONCursor {
    /// Parses a JSON value that contains label selectors or node selectors. Skips the whole value if a selector's
    /// `operator` field has an unknown value.
    ///
    /// - Returns: the unknown value of `operator`, if any.
    mutating func readOrSkip(_ read: (inout JSONCursor) throws -> Void) throws -> String? {
        let start = self
        do {
            try read(&self)
            return nil
        } catch let error as JSONError {
            guard case .unknownOperator(let word) = error.kind else { throw error }
            self = start
            try skip()
            return word
        }
    }

    /// Skips the value of a JSON field that Evenkeel does not parse.
    ///
    /// - Returns: the field's name if the field is unknown and has a non-empty value; otherwise nil. The parameter
    ///   `known` lists the known fields.
    mutating func skip(_ name: JSONStringSlice, knowing known: JSONFieldNameSet) throws -> String? {
        let isKnown = known.contains(name)
        let isUsed = try isKnown || !isBlank()
        try skip()
        return isKnown || !isUsed ? nil : name.text
    }

    /// True if the next value is null, or an empty string, object or array.
    private func isBlank() throws -> Bool {
        var ahead = self
        switch try ahead.peek() {
        case .null: return true
        case .string: return try ahead.span().raw.isEmpty
        case .object:
            try ahead.take("{")
            return ahead.takeIf("}")
        case .array:
            try ahead.take("[")
            return ahead.takeIf("]")
        case .number, .boolean: return false
        }
    }
}
