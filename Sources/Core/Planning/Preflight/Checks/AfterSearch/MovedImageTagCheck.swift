import ClusterModel
import PlanModel

/// Warns if the next pod could get another image under the same tag. Another version of a database might not read the
/// data. Without data, only tags without a version are compared.
struct MovedImageTagCheck: PreflightCheck {
    let context: PreflightContext
    let nodes: [Int]

    func run() -> PreflightCheckResult {
        var result = PreflightCheckResult()
        var cache: [String: [Set<String>: [Int]]] = [:]
        let first = context.firstEvictedPods(on: nodes) { index, _ in
            let pod = context.indexed.pod(index)
            return !pod.claims.isEmpty || pod.images.contains(where: \.hasMovingTag)
        }
        for (workload, index) in first.sorted(by: { $0.key < $1.key }) {
            let pod = context.indexed.pod(index)
            if !pod.claims.isEmpty, let image = pod.images.first(where: { $0.pullPolicy == .always && $0.hasMovingTag })
            {
                result.add(
                    Finding(
                        rule: .wrongNode,
                        severity: .warning,
                        pod: pod.id,
                        workload: workload,
                        message:
                            "\(pod.id) is stateful and may restart with a newer image, because it pulls \(image.name) on every start",
                        fix: "pin the image to its current digest"
                    )
                )
            }
            for image in pod.images where image.pullPolicy != .always {
                guard let own = pod.node.flatMap(cluster.node).flatMap({ Self.digests(of: image.fullName, on: $0) })
                else { continue }
                let groups = cache[image.name] ?? nodesByDigests(of: image.fullName)
                cache[image.name] = groups
                let others = groups.filter { $0.key.isDisjoint(with: own) }.values.joined()
                guard let other = others.filter({ context.indexed.nodeFilters.admits(index, on: $0) }).min() else {
                    continue
                }
                result.add(
                    Finding(
                        rule: .wrongNode,
                        severity: .warning,
                        pod: pod.id,
                        workload: workload,
                        message:
                            "\(pod.id) may restart with a different image, because \(nodeName(other)) has a copy of \(image.name) with a different digest",
                        fix: "pin the image to its current digest"
                    )
                )
            }
        }
        return result
    }

    private func nodesByDigests(of name: String) -> [Set<String>: [Int]] {
        cluster.nodes.indices.reduce(into: [:]) { groups, node in
            if let digests = Self.digests(of: name, on: cluster.nodes[node]) {
                groups[digests, default: []].append(node)
            }
        }
    }

    /// The node's digests of all tags in the image's repository. Nil unless the node lists this tag and a digest.
    private static func digests(of name: String, on node: Node) -> Set<String>? {
        guard let images = node.images, images.contains(name), let colon = name.lastIndex(of: ":") else { return nil }
        let prefix = "\(name[..<colon])@"
        let digests = images.filter { $0.hasPrefix(prefix) }
        return digests.isEmpty ? nil : digests
    }
}
