import ClusterModel
import KubernetesReleases
import Support

/// What objects show that matters only when the cluster's version changes.
extension PreUpgradeClusterFacts {
    /// Annotations by which kubeadm marks a node, and k3s and RKE2 say how they were started.
    private static let distributionAnnotations = [
        "kubeadm.alpha.kubernetes.io/cri-socket", "k3s.io/node-args", "rke2.io/node-args",
    ]

    mutating func readAnnotations(of node: Node, json cursor: JSONCursor) {
        for (annotation, text) in Self.readDistributionAnnotations(ofNodeAt: cursor) {
            guard annotation != Self.distributionAnnotations[0] else {
                isKubeadm = true
                continue
            }
            let commandLine = Array(text.utf8).withUnsafeBufferPointer { bytes in
                var cursor = JSONCursor(bytes)
                return tryOrLog { try cursor.strings() }
            }
            addArguments(
                Self.componentArguments(
                    commandLine ?? [],
                    of: annotation.hasPrefix("k3s") ? "k3s" : "rke2",
                    on: node.name
                )
            )
        }
    }

    /// Reads nothing else of the node, of which there may be thousands.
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

    /// `--kubelet-arg=v=2` is the argument `--v=2` of the kubelet; all others are the distribution's own.
    private static func componentArguments(
        _ commandLine: [String],
        of distribution: String,
        on node: String
    ) -> [ComponentArgument] {
        ComponentArgument.parse(commandLine, of: distribution, on: node).flatMap { argument in
            guard argument.name.hasSuffix("-arg") else { return [argument] }
            let component = String(argument.name.dropFirst(2).dropLast(4))
            return ComponentArgument.parse(["--\(argument.value)"], of: component, on: node)
        }
    }

    /// The programs of the control plane mostly run in static pods, whose manifests say how they were started.
    mutating func readStaticPod(_ pod: Pod, json cursor: JSONCursor) {
        for program in ContainerCommand.all(ofPodAt: cursor) {
            guard let component = program.component else { continue }
            addArguments(ComponentArgument.parse(program.commandLine, of: component, on: pod.node))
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

    /// A kubelet reads no objects of the API for a static pod.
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

    /// Which add-on the containers of a workload are, and how programs of Kubernetes were started that every node has.
    mutating func readTemplate(of id: WorkloadID, json cursor: JSONCursor) {
        guard ["DaemonSet", "Deployment", "StatefulSet"].contains(id.kind) else { return }
        var cursor = cursor
        tryOrLog {
            try cursor.object(at: "spec") { cursor in
                try cursor.object(at: "template") { cursor in
                    readImages(ofPodAt: cursor, in: id.name)
                    var head = ObjectMetadata()
                    var start = cursor
                    try start.object(at: "metadata") { try head.read(&$0) }
                    if head.annotations.keys.contains(where: { $0.contains(Self.seccomp) }) {
                        recordUse(.hasSeccompAnnotations, "pods of \(id.kind) \(id.namespace)/\(id.name)")
                    }
                    try cursor.skip()
                }
            }
        }
    }

    private mutating func readImages(ofPodAt cursor: JSONCursor, in workload: String) {
        for program in ContainerCommand.all(ofPodAt: cursor) {
            if let addOn = AddOnTable.standard.addOn(ofImage: program.image, in: workload), !addOns.contains(addOn) {
                addOns.append(addOn)
            }
            if let component = program.component {
                addArguments(ComponentArgument.parse(program.commandLine, of: component))
            }
        }
    }

    /// ConfigMaps of the cluster's own components hold configuration files.
    mutating func readConfiguration(_ cursor: JSONCursor) {
        var (cursor, head) = (cursor, ObjectMetadata())
        var texts: [String] = []
        tryOrLog {
            try cursor.object { cursor, key in
                switch key {
                case "metadata": try head.read(&cursor, annotations: .none)
                case "data": texts = try Array(cursor.map().values)
                default: try cursor.skip()
                }
            }
        }
        guard ControlPlane.isSystemNamespace(head.namespace) else { return }
        if head.name == "kubeadm-config" { isKubeadm = true }
        for text in texts where text.contains("apiVersion") {
            let found = ComponentConfigParser.arguments(in: text, source: "ConfigMap \(head.namespace)/\(head.name)")
            // Each upgrade writes kubeadm's own configuration in its newest version.
            arguments += head.name == "kubeadm-config" ? found.filter { $0.name != "apiVersion" } : found
        }
    }

    /// Kubernetes does not take addresses like `010.0.0.5` any more, which some read as octal numbers.
    mutating func readAddresses(of type: ObjectType, json start: JSONCursor, to end: Int) {
        guard Self.holdsPaddedAddress(start.bytes[start.offset..<end]) else { return }
        var (cursor, head) = (start, ObjectMetadata())
        tryOrLog { try cursor.object(at: "metadata") { try head.read(&$0, annotations: .none) } }
        uses[Self.paddedAddress, default: []].insert("\(type.kind) \(head.namespace)/\(head.name)")
    }

    static let kindsWithAddresses: Set<String> = ["Ingress", "NetworkPolicy", "Service"]
    /// As the table of releases calls it.
    private static let paddedAddress = "an address with leading zeros"

    private static func holdsPaddedAddress(_ bytes: Slice<UnsafeBufferPointer<UInt8>>) -> Bool {
        let dot = UInt8(ascii: ".")
        return bytes.split(whereSeparator: { !($0 == dot || 0x30...0x39 ~= $0) }).contains { word in
            let parts = word.split(separator: dot, omittingEmptySubsequences: false)
            return parts.count == 4 && parts.allSatisfy { (1...3).contains($0.count) }
                && parts.contains { $0.count > 1 && $0.first == 0x30 }
        }
    }

    private mutating func addArguments(_ found: [ComponentArgument]) { arguments += found.compactMap(\.trimmed) }

    private mutating func recordUse(_ habit: DeprecatedPodUsage, _ object: String) {
        uses[habit.rawValue, default: []].insert(object)
    }
}
