import ClusterModel
import Config
import Support

/// Refuses steps that delete what a Compose host needs to return to service: its stopped containers, or the volumes in
/// which Evenkeel has recorded them.
enum ComposePruneCheck {
    /// From this release on, Docker prunes named volumes only with `--all`.
    private static let firstReleaseToKeepNamedVolumes = 23

    static func check(_ playbook: Playbook, in cluster: Cluster) throws {
        let prunesNamedVolumes = cluster.nodes.contains { node in
            let major = node.containerRuntime.firstMatch(of: #/://(\d+)/#).flatMap { Int($0.1) }
            return major.map { $0 < firstReleaseToKeepNamedVolumes } ?? false
        }
        var areContainersStopped = true
        for step in playbook.steps(for: .worker) where step.location == .node {
            for words in step.commands where words.contains(where: { $0 == "docker" || $0 == "docker-compose" }) {
                if words.contains("up") || words.contains("start") { areContainersStopped = false }
                guard let index = words.firstIndex(of: "prune"), index > 0, !words.contains("--filter") else {
                    continue
                }
                let kind = words[index - 1]
                let prunesAll = words.contains { $0 == "--all" || $0.wholeMatch(of: /-f?af?/) != nil }
                let losesContainers = areContainersStopped && (kind == "system" || kind == "container")
                let losesRecord =
                    kind == "volume"
                    ? prunesAll || prunesNamedVolumes : prunesNamedVolumes && words.contains("--volumes")
                guard losesContainers || losesRecord else { continue }
                throw UserError(
                    "step \u{201C}\(step.name)\u{201D} runs `docker \(kind) prune`, which could delete the containers "
                        + "that Evenkeel stops for maintenance, or the volume that it needs to restart them. Use "
                        + "`docker image prune`, or add a `--filter`"
                )
            }
        }
    }
}
