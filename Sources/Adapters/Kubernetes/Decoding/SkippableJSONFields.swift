/// The JSON fields that the parser may safely skip. Indexed by name length for speed, because each pod needs about
/// twenty lookups.
struct SkippableJSONFields: Sendable {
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

/// These pod fields of Kubernetes 1.37 are safe to ignore. They affect neither scheduling nor eviction.
///
/// An unknown field is not safe: it might be a new scheduling rule. The pod might then not fit on another node.
extension SkippableJSONFields {
    static let podSpec = SkippableJSONFields([
        "ephemeralContainers", "restartPolicy", "terminationGracePeriodSeconds", "activeDeadlineSeconds", "dnsPolicy",
        "serviceAccountName", "serviceAccount", "automountServiceAccountToken",
        "shareProcessNamespace", "imagePullSecrets", "hostname", "subdomain", "hostAliases",
        "priorityClassName", "dnsConfig", "readinessGates", "runtimeClassName", "enableServiceLinks",
        "setHostnameAsFQDN", "hostnameOverride", "evictionResponders",
    ])

    static let container = SkippableJSONFields([
        "image", "command", "args", "workingDir", "envFrom", "env", "resizePolicy", "volumeMounts", "volumeDevices",
        "livenessProbe", "readinessProbe", "startupProbe", "lifecycle", "terminationMessagePath",
        "terminationMessagePolicy", "imagePullPolicy", "stdin", "stdinOnce", "tty",
    ])

    /// Volume types that do not restrict scheduling: they mount on any node, or fail only after scheduling.
    static let volume = SkippableJSONFields([
        "gcePersistentDisk", "awsElasticBlockStore", "gitRepo", "secret", "nfs", "iscsi", "glusterfs",
        "rbd", "flexVolume", "cinder", "cephfs", "flocker", "downwardAPI", "fc", "azureFile", "configMap",
        "vsphereVolume", "quobyte", "azureDisk", "photonPersistentDisk", "projected", "portworxVolume", "scaleIO",
        "storageos", "csi", "image",
    ])

    /// The affinity fields that Evenkeel can skip: preferred rules never prevent scheduling.
    static let affinity = SkippableJSONFields(["preferredDuringSchedulingIgnoredDuringExecution"])

    static let nothing = SkippableJSONFields([])

    static let toleration = SkippableJSONFields(["tolerationSeconds"])

    /// The fields of `resources` that Evenkeel can skip. `claims` only refers to the pod's `resourceClaims`, which are
    /// parsed separately.
    static let resources = SkippableJSONFields(["claims"])
}

extension JSONCursor {
    /// Parses a JSON value with selectors. If a selector has an unknown `operator`, skips the value and returns that
    /// operator.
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

    /// Skips a field's value.
    ///
    /// - Returns: the field's name if the field is unknown and has content. Otherwise nil.
    mutating func skip(_ name: JSONStringSlice, knowing known: SkippableJSONFields) throws -> String? {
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
