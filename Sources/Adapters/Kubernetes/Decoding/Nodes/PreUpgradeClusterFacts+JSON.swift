import ClusterModel
import KubernetesReleases
import Support

/// Collects the facts from Kubernetes objects that matter only for an upgrade.
extension PreUpgradeClusterFacts {
    /// The node annotations that show the Kubernetes distribution. The first is set by kubeadm, and the last by
    /// Cluster API. The others contain the command lines of k3s and RKE2.
    private static let distributionAnnotations = [
        "kubeadm.alpha.kubernetes.io/cri-socket", "k3s.io/node-args", "rke2.io/node-args", Node.machineAnnotation,
    ]

    mutating func readAnnotations(of node: Node, json cursor: JSONCursor) {
        for (annotation, text) in Self.readDistributionAnnotations(ofNodeAt: cursor) {
            guard annotation != Self.distributionAnnotations[0] else {
                isKubeadm = true
                continue
            }
            guard annotation != Node.machineAnnotation else {
                installerSigns.insert(.clusterAPI)
                continue
            }
            let commandLine = Array(text.utf8).withUnsafeBufferPointer { bytes in
                var cursor = JSONCursor(bytes)
                return tryOrLog { try cursor.strings() }
            }
            let distribution = annotation.hasPrefix("k3s") ? "k3s" : "rke2"
            addArguments(Self.componentArguments(commandLine ?? [], of: distribution, on: node.name))
            var reader = AddressSettingReader()
            reader.read(commandLine: commandLine ?? [])
            add(reader.settings(of: distribution, areForJoining: true), on: node.name)
        }
    }

    /// Reads only the `distributionAnnotations` of a node. The other annotations are skipped for speed, because there
    /// can be thousands of nodes.
    private static func readDistributionAnnotations(ofNodeAt cursor: JSONCursor) -> [String: String] {
        var (cursor, found) = (cursor, [String: String]())
        tryOrLog {
            try cursor.members { cursor, key in
                guard key.is("metadata") else {
                    try cursor.skip()
                    return true
                }
                try cursor.object(at: "annotations") { cursor in
                    try cursor.object { cursor, key in
                        if let annotation = distributionAnnotations.first(where: key.is) {
                            found[annotation] = try cursor.scalar()
                        } else {
                            try cursor.skip()
                        }
                    }
                }
                return false
            }
        }
        return found
    }

    /// Splits the command line of k3s or RKE2 by component. For example, `--kubelet-arg=v=2` becomes the kubelet's
    /// argument `--v=2`. Other arguments belong to the distribution itself.
    private static func componentArguments(
        _ commandLine: [String],
        of distribution: String,
        on node: String
    ) -> [KubernetesComponentSetting] {
        KubernetesComponentSetting.parse(commandLine, of: distribution, on: node).flatMap { argument in
            guard argument.name.hasSuffix("-arg") else { return [argument] }
            let component = String(argument.name.dropFirst(2).dropLast(4))
            return KubernetesComponentSetting.parse(["--\(argument.value)"], of: component, on: node)
        }
    }

    /// Reads the arguments of control plane components from a static pod.
    mutating func readStaticPod(_ pod: Pod, json cursor: JSONCursor) {
        for program in ContainerImageAndCommand.all(ofPodAt: cursor) {
            add(program.addressSettings(of: "Pod \(pod.id)"), on: pod.node ?? "")
            guard let component = program.component else { continue }
            addArguments(KubernetesComponentSetting.parse(program.commandLine, of: component, on: pod.node))
            if component == "kube-apiserver" {
                installerSigns.formUnion(DetectedClusterInstaller.all(inAPIServerCommand: program.commandLine))
            }
        }
        var (start, head) = (cursor, ObjectMetadata())
        tryOrLog { try start.object(at: "metadata") { try head.read(&$0) } }
        if head.annotations.keys.contains(where: { $0.hasPrefix("kubeadm.kubernetes.io/") }) { isKubeadm = true }
        if head.annotations.keys.contains(where: { $0.contains(Self.seccomp) }) {
            recordUse(.isStaticWithSeccompAnnotations, "pod \(pod.id)")
        }
        if Self.refersToAPIObjects(podAt: cursor) { recordUse(.isStaticWithReferences, "pod \(pod.id)") }
    }

    private static let seccomp = "seccomp.security.alpha.kubernetes.io/"

    /// True if the pod's volumes refer to API objects, such as a ConfigMap or a Secret. A kubelet does not read such
    /// objects for a static pod.
    private static func refersToAPIObjects(podAt cursor: JSONCursor) -> Bool {
        let volumes: Set<String> = ["configMap", "secret", "persistentVolumeClaim", "csi", "ephemeral"]
        var (cursor, found) = (cursor, false)
        tryOrLog {
            try cursor.object(at: "spec") { cursor in
                try cursor.object { cursor, key in
                    guard key.is("volumes") else { return try cursor.skip() }
                    try cursor.array { cursor in
                        try cursor.object { cursor, key in
                            if volumes.contains(key.text), try cursor.peek() == .object { found = true }
                            try cursor.skip()
                        }
                    }
                }
            }
        }
        return found
    }

    /// Reads a workload's pod template: the add-ons that it runs, and the arguments of components such as kube-proxy.
    mutating func readTemplate(of id: WorkloadID, json cursor: JSONCursor) {
        guard ["DaemonSet", "Deployment", "StatefulSet"].contains(id.kind) else { return }
        var cursor = cursor
        tryOrLog {
            try cursor.object(at: "spec") { cursor in
                try cursor.object(at: "template") { cursor in
                    var head = ObjectMetadata()
                    var start = cursor
                    try start.object(at: "metadata") { try head.read(&$0) }
                    readContainers(ofPodAt: cursor, in: id, labels: head.labels)
                    if head.annotations.keys.contains(where: { $0.contains(Self.seccomp) }) {
                        recordUse(.hasSeccompAnnotations, "pods of \(id.kind) \(id.namespace)/\(id.name)")
                    }
                    try cursor.skip()
                }
            }
        }
    }

    private mutating func readContainers(ofPodAt cursor: JSONCursor, in workload: WorkloadID, labels: Labels) {
        for program in ContainerImageAndCommand.all(ofPodAt: cursor) {
            if let deleter = ClaimDeleter(commandLine: program.commandLine, in: workload, labels: labels) {
                claimDeleters.append(deleter)
            }
            add(program.addressSettings(of: "\(workload)"))
            if ["kube-system", "calico-system"].contains(workload.namespace), let name = program.packagedProgram {
                packagedPrograms.insert(name)
            }
            if let addOn = AddOnTable.standard.addOn(ofImage: program.image, in: workload.name), !addOns.contains(addOn)
            {
                addOns.append(addOn)
            }
            if let component = program.component {
                addArguments(KubernetesComponentSetting.parse(program.commandLine, of: component))
            }
        }
    }

    /// Reads the configuration files in a ConfigMap of a system namespace.
    mutating func readConfiguration(_ cursor: JSONCursor) {
        var (cursor, head) = (cursor, ObjectMetadata())
        var files: [String: String] = [:]
        tryOrLog {
            try cursor.object { cursor, key in
                switch key {
                case "metadata": try head.read(&cursor, annotations: .none)
                case "data": files = try cursor.map()
                default: try cursor.skip()
                }
            }
        }
        var reader = AddressSettingReader()
        for (name, text) in files { reader.read(file: text, named: name) }
        add(reader.settings(of: "ConfigMap \(head.id)", areForJoining: head.namespace == "kube-public"))
        guard ControlPlane.isSystemNamespace(head.namespace) else { return }
        hasConfigMaps = true
        let texts = Array(files.values)
        if head.name == "kubeadm-config" {
            isKubeadm = true
            installerSigns.formUnion(texts.flatMap(DetectedClusterInstaller.all(inKubeadmConfiguration:)))
        }
        for text in texts where text.contains("apiVersion") {
            let found = ComponentConfigParser.arguments(in: text, source: "ConfigMap \(head.namespace)/\(head.name)")
            // Ignore the `apiVersion` in the ConfigMap `kubeadm-config`. An old version there is no problem, because
            // each upgrade rewrites the ConfigMap in the newest version.
            arguments += head.name == "kubeadm-config" ? found.filter { $0.name != "apiVersion" } : found
        }
    }

    /// Reads the single addresses that the rules of a NetworkPolicy allow.
    mutating func readNetworkPolicy(_ cursor: JSONCursor) {
        guard let policy = tryOrLog({ try NetworkPolicyHosts(json: cursor) }) else { return }
        add(policy.hosts.map { AddressSetting(host: $0, name: "NetworkPolicy \(policy.id)", isAlwaysNeeded: false) })
    }

    /// Finds IP addresses with leading zeros, such as `010.0.0.5`. Newer Kubernetes rejects them, because some programs
    /// read them as octal.
    mutating func readAddresses(of type: KubernetesObjectType, json start: JSONCursor, to end: Int) {
        guard Self.holdsPaddedAddress(start.bytes[start.offset..<end]) else { return }
        var (cursor, head) = (start, ObjectMetadata())
        tryOrLog { try cursor.object(at: "metadata") { try head.read(&$0, annotations: .none) } }
        objectsByRemovedFeature[Self.leadingZerosEntry, default: []].insert(
            "\(type.kind) \(head.namespace)/\(head.name)"
        )
    }

    static let kindsWithAddresses: Set<String> = ["Ingress", "NetworkPolicy", "Service"]
    /// The name of the entry for IP addresses with leading zeros, in Evenkeel's table of Kubernetes release changes.
    private static let leadingZerosEntry = "an address with leading zeros"

    private static func holdsPaddedAddress(_ bytes: Slice<UnsafeBufferPointer<UInt8>>) -> Bool {
        let dot = UInt8(ascii: ".")
        return bytes.split(whereSeparator: { !($0 == dot || 0x30...0x39 ~= $0) }).contains { word in
            let parts = word.split(separator: dot, omittingEmptySubsequences: false)
            return parts.count == 4 && parts.allSatisfy { (1...3).contains($0.count) }
                && parts.contains { $0.count > 1 && $0.first == 0x30 }
        }
    }

    private mutating func add(_ settings: [AddressSetting], on node: String = "") {
        if !settings.isEmpty { addressSettings[node, default: []].formUnion(settings) }
    }

    private mutating func addArguments(_ found: [KubernetesComponentSetting]) {
        arguments += found.compactMap(\.trimmed)
    }

    private mutating func recordUse(_ habit: DeprecatedPodFeature, _ object: String) {
        objectsByRemovedFeature[habit.rawValue, default: []].insert(object)
    }
}
