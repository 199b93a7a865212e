import ClusterModel
import Operations

/// The result of aborting a run.
struct AbortResult: Encodable {
    private enum CodingKeys: String, CodingKey {
        case run
        case cordonedNodes = "left"
    }

    struct CordonedNode: Encodable {
        var node: String
        var reason: LocalizableMessage
    }

    var run: String
    /// The nodes that stay cordoned.
    var cordonedNodes: [CordonedNode]

    /// An example for the user, for the first of `cordonedNodes`.
    private let uncordonCommand: String

    init(_ run: String, cordonedNodes: [(node: String, reason: LocalizableMessage)], commands: SuggestedCommands) {
        self.run = run
        uncordonCommand = commands.uncordon(cordonedNodes.first?.node ?? "", of: run)
        self.cordonedNodes = cordonedNodes.map { CordonedNode(node: $0.node, reason: $0.reason) }
    }

    func show(as format: OutputFormat) throws {
        switch format {
        case .json: Console.printResult(try PrintableJSON.text(of: self))
        case .text where cordonedNodes.isEmpty:
            Console.printResult("\(run) was aborted: no nodes are left cordoned")
        case .text:
            for left in cordonedNodes { Console.printResult("\(left.node) stays cordoned: \(left.reason)") }
        }
        if cordonedNodes.isEmpty { return }
        let names = cordonedNodes.map(\.node).joined(separator: ", ")
        let advice =
            cordonedNodes.count == 1
            ? "\(names) stays cordoned: check the node, then run"
            : "\(cordonedNodes.count) nodes are still cordoned (\(names)): check each node, then uncordon it with a command like"
        throw CommandError(
            "\(run) was aborted, but \(advice) `\(uncordonCommand)`",
            code: .halted
        )
    }
}
