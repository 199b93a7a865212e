/// A program that creates and deletes machines, and has marked a node as its own.
package struct NodeManager: Hashable, Sendable {
    package let name: String
    /// The node's label or annotation that names the program.
    package let key: String
    /// How to keep the program from deleting a machine that is not Ready. Nil if it does not do that by default.
    package var repairSwitch: LocalizableMessage?
    /// True if the program adds a node when a pod is Pending, and only then.
    package var addsNodesOnDemand = false

    /// The sources are "Configure a MachineHealthCheck" in the Cluster API book, and "NodePools" in Karpenter's docs.
    private static let all = [
        NodeManager(
            name: "Cluster API",
            key: Node.machineAnnotation,
            repairSwitch:
                "in the management cluster, annotate the nodes' Machines with cluster.x-k8s.io/skip-remediation until the run ends"
        ),
        NodeManager(name: "Karpenter", key: "karpenter.sh/nodepool", addsNodesOnDemand: true),
        NodeManager(name: "Karpenter", key: "karpenter.sh/provisioner-name", addsNodesOnDemand: true),
    ]

    package static func all(labels: Labels, annotations: Labels) -> [NodeManager] {
        all.filter { labels[$0.key] != nil || annotations[$0.key] != nil }
    }
}
