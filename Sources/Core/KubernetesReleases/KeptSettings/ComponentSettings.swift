import ClusterModel

/// The single settings in the manifest or the configuration file of a Kubernetes component.
struct ComponentSettings {
    enum Name: Hashable {
        case command, image
        case flag(String)
        /// Any other field is named by its path, such as `resources.limits.cpu`.
        case field(String)
        case mount(String)
        case variable(String)
        case port(String)
        case container(String)
    }

    /// The text of a strategic merge patch before and after a value.
    struct Patch {
        var before = "{", after = "}"

        func nesting(_ opening: String, _ closing: String = "") -> Patch {
            Patch(before: before + opening, after: closing + after)
        }
    }

    struct Value {
        var json: String
        /// Equal for all ways to write the same value.
        var normalized: String
        /// Nil if no strategic merge patch can add the value.
        var patch: Patch?
        /// The entry of kubeadm's `extraVolumes`, if that can describe the mount.
        var extraVolume: String?
    }

    /// The addresses of probes differ between kubeadm releases. A volume is compared with its mount.
    private static let ignoredKeys: Set = [
        "kind", "apiVersion", "status", "creationTimestamp", "replicas", "httpGet", "volumes",
        "kubectl.kubernetes.io/restartedAt",
    ]
    /// The playbook sets `--emulated-version` itself. The flags of etcd here differ between kubeadm releases or nodes.
    private static let ignoredFlags: Set = [
        "emulated-version", "initial-cluster", "initial-cluster-state", "feature-gates=InitialCorruptCheck=true",
        "initial-corrupt-check=true", "experimental-initial-corrupt-check=true", "watch-progress-notify-interval=5s",
        "experimental-watch-progress-notify-interval=5s",
    ]

    private(set) var names: [Name] = []
    private var values: [Name: [Value]] = [:]
    private let component: String
    private let volumes: [SettingsDocument]

    init(of component: String, in document: SettingsDocument) {
        let isPod = document["kind"].text == "Pod"
        self.component = component
        volumes = (isPod ? document : document["spec"]["template"])["spec"]["volumes"].elements
        addFields(of: .object(document.members.filter { isPod || $0.key != "metadata" }), prefix: "", Patch())
    }

    /// A setting has several values if it is a flag that the command repeats.
    subscript(name: Name) -> [Value] { values[name] ?? [] }

    /// Whether the setting is the same here as in `present`. A patch can repeat a flag, and then the last one counts.
    func keeps(_ name: Name, of present: ComponentSettings) -> Bool {
        let (own, wanted) = (self[name].map(\.normalized), present[name].map(\.normalized))
        return own.last == wanted.last && Set(own).isSuperset(of: wanted)
    }

    private mutating func add(_ name: Name, _ value: Value) {
        if values[name] == nil { names.append(name) }
        values[name, default: []].append(value)
    }

    private mutating func add(_ name: Name, _ value: SettingsDocument, _ patch: Patch? = nil) {
        add(name, Value(json: value.json, normalized: value.json, patch: patch))
    }

    private mutating func addFields(of object: SettingsDocument, prefix: String, _ patch: Patch) {
        for key in object.members.keys.sorted() where !Self.ignoredKeys.contains(key) {
            let (value, inside) = (object[key], patch.nesting("\"\(key)\": "))
            switch key {
            case "command", "args": addFlags(value.elements.map(\.text))
            case "volumeMounts": for mount in value.elements { addMount(mount, patch) }
            case "containers", "env", "ports":
                for item in value.elements { addItem(item, of: key, inside.nesting("[", "]")) }
            // The upgrade is meant to change the tag.
            case "image": add(.image, .string(value.text.replacing(/(:[^:\/@]*)?(@.*)?$/, with: "")))
            case _ where !value.members.isEmpty:
                addFields(of: value, prefix: "\(prefix)\(key).", inside.nesting("{", "}"))
            default:
                let normalized = Self.normalized(value.text, isResource: prefix.hasPrefix("resources"))
                add(.field(prefix + key), Value(json: value.json, normalized: normalized, patch: inside))
            }
        }
    }

    private mutating func addItem(_ item: SettingsDocument, of list: String, _ patch: Patch) {
        let name = item["name"].text
        switch list {
        case "env": add(.variable(name), item, patch)
        case "ports": if !name.contains("probe") { add(.port(item["containerPort"].text), item, patch) }
        case _ where name == component: addFields(of: item, prefix: "", patch.nesting("{\"name\": \"\(name)\", ", "}"))
        default: add(.container(name), item, patch)
        }
    }

    private mutating func addFlags(_ words: [String]) {
        var rest = words[...]
        while let word = rest.popFirst() {
            guard word.hasPrefix("-") else {
                add(.command, .string(word))
                continue
            }
            let parts = word.drop { $0 == "-" }.split(separator: "=", maxSplits: 1, omittingEmptySubsequences: false)
            let name = String(parts[0])
            let value =
                parts.count > 1 ? String(parts[1]) : rest.first?.hasPrefix("-") == false ? rest.removeFirst() : "true"
            if Self.ignoredFlags.isDisjoint(with: [name, "\(name)=\(value)"]) { add(.flag(name), .string(value)) }
        }
    }

    /// A mount and its volume are one setting. The name that joins them does not matter.
    private mutating func addMount(_ mount: SettingsDocument, _ container: Patch) {
        let volume = volumes.last { $0["name"] == mount["name"] } ?? .absent
        let (host, endOfContainers) = (volume["hostPath"], "}]")
        let entry: [String: SettingsDocument] = [
            "name": mount["name"], "hostPath": host["path"], "mountPath": mount["mountPath"],
            "readOnly": mount["readOnly"],
            "pathType": host["type"],
        ]
        let isPlain = host != .absent && mount.members.keys.allSatisfy(entry.keys.contains)
        let value = Value(
            json: "\"volumeMounts\": [\(mount.json)]\(endOfContainers), \"volumes\": [\(volume.json)]",
            normalized: [mount, volume].map { SettingsDocument.object($0.members.filter { $0.key != "name" }).json }
                .joined(),
            patch: Patch(before: container.before, after: String(container.after.dropFirst(endOfContainers.count))),
            extraVolume: isPlain ? SettingsDocument.object(entry.filter { $0.value != .absent }).json : nil
        )
        add(.mount(mount["mountPath"].text), value)
    }

    /// kubeadm writes 1024Mi as 1Gi, and 90s as 1m30s.
    private static func normalized(_ text: String, isResource: Bool) -> String {
        guard text.first?.isNumber == true else { return text }
        guard !isResource, text.wholeMatch(of: /(?:[0-9.]+(?:ms|[hms]))+/) != nil else {
            return QuantityParser.milli(text).map { "\($0)" } ?? text
        }
        let milliseconds: [Substring: Double] = ["ms": 1, "s": 1_000, "m": 60_000, "h": 3_600_000]
        let parts = text.matches(of: /([0-9.]+)([a-z]+)/).map { (Double($0.1) ?? 0) * (milliseconds[$0.2] ?? 0) }
        return "\(parts.reduce(0, +).rounded())ms"
    }
}
