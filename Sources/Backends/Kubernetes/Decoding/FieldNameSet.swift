/// Names of fields, found by their length: every pod has twenty that nobody needs to read, and each is looked up.
struct FieldNameSet: Sendable {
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

/// The fields of Kubernetes 1.37's pods that have no say in where a pod runs or how it is evicted.
///
/// A field that is neither read nor named here may be a rule of a newer Kubernetes: no pod that uses it is called proven.
extension FieldNameSet {
    static let podSpec = FieldNameSet([
        "ephemeralContainers", "restartPolicy", "terminationGracePeriodSeconds", "activeDeadlineSeconds", "dnsPolicy",
        "serviceAccountName", "serviceAccount", "automountServiceAccountToken",
        "shareProcessNamespace", "imagePullSecrets", "hostname", "subdomain", "hostAliases",
        "priorityClassName", "dnsConfig", "readinessGates", "runtimeClassName", "enableServiceLinks",
        "setHostnameAsFQDN", "hostnameOverride", "evictionResponders",
    ])

    static let container = FieldNameSet([
        "image", "command", "args", "workingDir", "envFrom", "env", "resizePolicy", "volumeMounts", "volumeDevices",
        "livenessProbe", "readinessProbe", "startupProbe", "lifecycle", "terminationMessagePath",
        "terminationMessagePolicy", "imagePullPolicy", "stdin", "stdinOnce", "tty",
    ])

    /// Kinds of volumes that are mounted wherever the pod runs, or fail there only.
    static let volume = FieldNameSet([
        "gcePersistentDisk", "awsElasticBlockStore", "gitRepo", "secret", "nfs", "iscsi", "glusterfs",
        "rbd", "flexVolume", "cinder", "cephfs", "flocker", "downwardAPI", "fc", "azureFile", "configMap",
        "vsphereVolume", "quobyte", "azureDisk", "photonPersistentDisk", "projected", "portworxVolume", "scaleIO",
        "storageos", "csi", "image",
    ])

    /// Wishes, which bind nobody.
    static let affinity = FieldNameSet(["preferredDuringSchedulingIgnoredDuringExecution"])

    static let nothing = FieldNameSet([])

    static let toleration = FieldNameSet(["tolerationSeconds"])

    /// Names of devices that the pod's own `resourceClaims` hold.
    static let resources = FieldNameSet(["claims"])
}

extension JSONCursor {
    /// Reads something with selectors in it; where one has an operator that nobody here knows, passes over the whole.
    ///
    /// - Returns: the operator, if there is such a one.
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

    /// Passes over a field that is not read.
    ///
    /// - Returns: its name, where it is in use and nobody knows what it means.
    mutating func skip(_ name: JSONStringSlice, knowing known: FieldNameSet) throws -> String? {
        let isKnown = known.contains(name)
        let isUsed = try isKnown || !isBlank()
        try skip()
        return isKnown || !isUsed ? nil : name.text
    }

    /// What comes next is null, or empty in its way.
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
