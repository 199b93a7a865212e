extension Cluster {
    /// The node's name, if this is a Kubernetes cluster of one node. No pod can move there, so all evicted pods are down
    /// together until the node is back.
    package var onlyNode: String? { nodes.count == 1 && wording == PlatformSpecificTerminology() ? nodes[0].name : nil }
}
