package import ClusterModel
import Yams

/// A configuration file of one of Kubernetes' programs, read into the arguments that say the same.
package enum ComponentConfigParser {
    /// - Parameters:
    ///   - text: one or more documents of YAML, or JSON. What is neither tells nothing.
    ///   - node: whose file it is; nil for one that all nodes share.
    ///   - source: the file or the object that it stands in, for people.
    /// - Returns: only those against which some release has something.
    package static func arguments(in text: String, on node: String? = nil, source: String) -> [ComponentArgument] {
        guard let parser = try? Parser(yaml: text) else { return [] }
        var found: [ComponentArgument] = []
        while let document = try? parser.nextRoot() {
            guard let kind = document.mapping?["kind"]?.scalar?.string else { continue }
            var reader = ArgumentCollector(node: node, source: source)
            reader.read(document, of: component(of: kind), at: "")
            found += reader.found
        }
        return found.compactMap(\.trimmed)
    }

    private static func component(of kind: String) -> String {
        switch kind {
        case "KubeletConfiguration": "kubelet"
        case "KubeProxyConfiguration": "kube-proxy"
        case "KubeSchedulerConfiguration": "kube-scheduler"
        case "KubeControllerManagerConfiguration": "kube-controller-manager"
        case "ClusterConfiguration", "InitConfiguration", "JoinConfiguration": "kubeadm"
        // Audit policies, encryption, admission, authentication: all are files of the API server.
        default: "kube-apiserver"
        }
    }

    /// Arguments that kubeadm's configuration has for others, by the path there.
    private static let sections = [
        "apiServer.extraArgs": "kube-apiserver", "controllerManager.extraArgs": "kube-controller-manager",
        "scheduler.extraArgs": "kube-scheduler", "etcd.local.extraArgs": "etcd",
        "nodeRegistration.kubeletExtraArgs": "kubelet",
    ]

    private struct ArgumentCollector {
        let node: String?
        let source: String
        var found: [ComponentArgument] = []

        /// Anchors that name one another can make a small file grow without end.
        private static let maxArguments = 10_000

        mutating func read(_ value: Yams.Node, of component: String, at path: String) {
            if found.count > Self.maxArguments { return }
            if component == "kubeadm", let other = sections[path] { return readExtra(value, of: other) }
            switch value {
            case .scalar(let scalar):
                add(component, component == "kube-proxy" && path == "mode" ? "--proxy-mode" : path, scalar.string)
            case .sequence(let items): for item in items { read(item, of: component, at: path) }
            case .mapping(let members):
                // The gates of kubeadm itself are others.
                if path == "featureGates", component != "kubeadm" {
                    let gates = members.compactMap { pair in
                        pair.key.scalar.map { "\($0.string)=\(pair.value.scalar?.string ?? "")" }
                    }
                    return add(component, ComponentArgument.featureGates, gates.joined(separator: ","))
                }
                for (key, value) in members {
                    let name = key.scalar?.string ?? ""
                    read(value, of: component, at: path.isEmpty ? name : "\(path).\(name)")
                }
            case .alias: return
            }
        }

        /// Names and values: a mapping up to v1beta3 of kubeadm's configuration, a list from then on.
        private mutating func readExtra(_ value: Yams.Node, of component: String) {
            for (key, value) in value.mapping ?? [:] {
                add(component, "--\(key.scalar?.string ?? "")", value.scalar?.string ?? "")
            }
            for item in value.sequence ?? [] {
                let name = item.mapping?["name"]?.scalar?.string ?? ""
                add(component, "--\(name)", item.mapping?["value"]?.scalar?.string ?? "")
            }
        }

        private mutating func add(_ component: String, _ name: String, _ value: String) {
            found.append(
                ComponentArgument(component: component, name: name, value: value, node: node, source: source)
            )
        }
    }
}

extension ComponentArgument {
    /// Makes a program of the control plane behave as an older minor. It stays in the manifest through upgrades.
    package static let emulatedVersion = "--emulated-version"

    /// What of it matters to any release: of most only that it is there, as values may be secrets. Nil where nothing does.
    package var trimmed: ComponentArgument? {
        if [Self.cgroupVersion, Self.failCgroupV1, Self.emulatedVersion].contains(name) { return self }
        let facts = ReleaseTable.kubernetes.changes(affecting: self)
        if facts.isEmpty { return nil }
        var argument = self
        if let folder = facts.lazy.compactMap({ $0.when?.under }).first {
            argument.value = folder
        } else if !facts.contains(where: \.readsValue) {
            argument.value = ""
        }
        return argument
    }
}
