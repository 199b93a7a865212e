package import ClusterModel
import KubernetesReleases
import Support
import Yams

/// Parses the configuration file of a Kubernetes component into equivalent arguments.
package enum ComponentConfigParser {
    /// Returns the settings of a configuration file that some Kubernetes release removes or changes.
    ///
    /// - Parameters:
    ///   - text: YAML or JSON documents.
    ///   - node: The node that has the file. Nil if all nodes share it.
    ///   - source: The file's name, for messages.
    package static func arguments(
        in text: String,
        on node: String? = nil,
        source: String
    ) -> [KubernetesComponentSetting] {
        var found: [KubernetesComponentSetting] = []
        do {
            var documents = try YAMLReader(text)
            while let document = try documents.next() {
                guard let kind = document.mapping?["kind"]?.scalar?.string else { continue }
                var collector = ArgumentCollector(node: node, source: source)
                collector.read(document, of: component(of: kind), at: "")
                found += collector.found
            }
        } catch {
            // Not every text of a ConfigMap is YAML. The documents before the mistake still count.
            DebugLog.dropped(error)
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
        // Any other kind of configuration, such as for audit, encryption, admission or authentication, belongs to the
        // API server.
        default: "kube-apiserver"
        }
    }

    /// The paths in kubeadm's configuration that hold arguments of other components.
    private static let sections = [
        "apiServer.extraArgs": "kube-apiserver", "controllerManager.extraArgs": "kube-controller-manager",
        "scheduler.extraArgs": "kube-scheduler", "etcd.local.extraArgs": "etcd",
        "nodeRegistration.kubeletExtraArgs": "kubelet",
    ]

    private struct ArgumentCollector {
        let node: String?
        let source: String
        var found: [KubernetesComponentSetting] = []

        /// The maximum number of arguments that are read from one document. Real files have a few hundred.
        private static let maxArguments = 10_000

        mutating func read(_ value: Yams.Node, of component: String, at path: String) {
            if found.count > Self.maxArguments { return }
            if component == "kubeadm", let other = sections[path] { return readExtra(value, of: other) }
            switch value {
            case .scalar(let scalar):
                add(component, component == "kube-proxy" && path == "mode" ? "--proxy-mode" : path, scalar.string)
            case .sequence(let items): for item in items { read(item, of: component, at: path) }
            case .mapping(let members):
                // Do not treat `featureGates` in kubeadm's configuration as Kubernetes feature gates. kubeadm has a
                // separate set of feature gates.
                if path == "featureGates", component != "kubeadm" {
                    let gates = members.compactMap { pair in
                        pair.key.scalar.map { "\($0.string)=\(pair.value.scalar?.string ?? "")" }
                    }
                    return add(component, KubernetesComponentSetting.featureGates, gates.joined(separator: ","))
                }
                for (key, value) in members {
                    let name = key.scalar?.string ?? ""
                    read(value, of: component, at: path.isEmpty ? name : "\(path).\(name)")
                }
            case .alias: return
            }
        }

        /// Reads `extraArgs`: a mapping up to kubeadm's v1beta3, and a list in later versions.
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
                KubernetesComponentSetting(component: component, name: name, value: value, node: node, source: source)
            )
        }
    }
}
