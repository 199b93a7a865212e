import ClusterModel
import PlanModel

/// Groups nodes into topology domains by the value of a label.
struct TopologyDomains: Sendable {
    /// The domain of each node, or -1 if the node lacks the label.
    let ofNode: [Int32]
    let count: Int

    /// Creates a topology in which every node is a domain of its own.
    init(nodes: Int) {
        ofNode = (0..<nodes).map(Int32.init)
        count = nodes
    }

    init(key: String, nodes: [Node]) {
        var numbers: [String: Int32] = [:]
        ofNode = nodes.map { node in
            guard let value = node.labels[key] else { return -1 }
            if let known = numbers[value] { return known }
            let number = Int32(numbers.count)
            numbers[value] = number
            return number
        }
        count = numbers.count
    }
}
