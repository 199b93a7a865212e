import ClusterModel
import Execution
import KubernetesReleases
import NodeAccess

/// What the machines tell of themselves that matters only when their version changes.
struct PreUpgradeNodeConfigs: Sendable {
    private(set) var evidence = PreUpgradeClusterFacts()

    /// Asks every node how its kubelet is set up, and control-plane nodes for the files of their programs.
    static func read(_ runner: ParallelNodeRunner) async throws -> PreUpgradeNodeConfigs {
        let answers = await runner.runOnEach { shell, target in
            try await shell.componentFiles(of: target, timeout: runner.timeout)
        }
        try Task.checkCancellation()
        var found = PreUpgradeNodeConfigs()
        for (target, outcome) in answers {
            switch outcome {
            case .success(let files): found.add(files, of: target.node)
            case .failure(let error): found.add(error, of: target.node)
            }
        }
        return found
    }

    mutating func add(_ error: any Error, of node: String) { evidence.unreadNodes[node] = "\(error)" }

    mutating func add(_ files: ComponentConfigFiles, of node: String) {
        var arguments = files.kubelet.flatMap { line in
            ComponentArgument.parse(line.arguments, of: "kubelet", on: node, source: line.file)
        }
        if let version = files.cgroupVersion {
            let name = ComponentArgument.cgroupVersion
            arguments.append(ComponentArgument(component: "kubelet", name: name, value: "\(version)", node: node))
        }
        if files.subordinateIDsReachMax {
            let source = "/etc/subuid or /etc/subgid"
            arguments.append(ComponentArgument(component: "kubelet", name: "subuid", node: node, source: source))
        }
        arguments = arguments.compactMap(\.trimmed)
        for file in files.files {
            arguments += ComponentConfigParser.arguments(in: file.text, on: node, source: file.path)
        }
        // The command line repeats what stands in a file, and the file says where to change it.
        var seen: Set<[String]> = []
        evidence.arguments += (arguments.filter { $0.source != nil } + arguments.filter { $0.source == nil }).filter {
            seen.insert([$0.component, $0.name, $0.value]).inserted
        }
        evidence.inspectedNodes.insert(node)
    }
}
