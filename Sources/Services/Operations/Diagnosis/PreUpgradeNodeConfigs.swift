import ClusterModel
import KubernetesReleases
import NodeAPI
import NodeAccess

/// Configuration that is read from the nodes over SSH, and that only the upgrade checks need.
struct PreUpgradeNodeConfigs: Sendable {
    private(set) var evidence = PreUpgradeClusterFacts()

    /// Reads the kubelet configuration of every node, and the component files of the control-plane nodes.
    static func read(_ runner: ParallelNodeRunner, parse: ComponentConfigParsing) async throws -> PreUpgradeNodeConfigs
    {
        let answers = await runner.runOnEach { shell, target in
            try await shell.componentFiles(of: target, timeout: runner.timeout)
        }
        try Task.checkCancellation()
        var found = PreUpgradeNodeConfigs()
        for (target, outcome) in answers {
            switch outcome {
            case .success(let files): found.add(files, of: target.node, parse: parse)
            case .failure(let error): found.add(error, of: target.node)
            }
        }
        return found
    }

    mutating func add(_ error: any Error, of node: String) { evidence.unreadNodes[node] = "\(error)" }

    mutating func add(_ files: ComponentConfigFiles, of node: String, parse: ComponentConfigParsing) {
        var arguments = files.kubelet.flatMap { line in
            KubernetesComponentSetting.parse(line.arguments, of: "kubelet", on: node, source: line.file)
        }
        if let version = files.cgroupVersion {
            let name = KubernetesComponentSetting.cgroupVersion
            arguments.append(
                KubernetesComponentSetting(component: "kubelet", name: name, value: "\(version)", node: node)
            )
        }
        if files.subordinateIDsReachMax {
            let source = "/etc/subuid or /etc/subgid"
            arguments.append(
                KubernetesComponentSetting(component: "kubelet", name: "subuid", node: node, source: source)
            )
        }
        arguments = arguments.compactMap(\.trimmed)
        for file in files.files {
            arguments += parse(file.text, node, file.path)
        }
        // A flag might be found both in a file and on the command line. Keep the entry from the file, because it shows
        // the user where to edit.
        var seen: Set<[String]> = []
        evidence.arguments += (arguments.filter { $0.source != nil } + arguments.filter { $0.source == nil }).filter {
            seen.insert([$0.component, $0.name, $0.value]).inserted
        }
        evidence.inspectedNodes.insert(node)
    }
}
