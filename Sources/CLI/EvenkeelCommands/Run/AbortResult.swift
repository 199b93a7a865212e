/// What an abort came to.
struct AbortResult: Encodable {
    private enum CodingKeys: CodingKey {
        case run, left
    }

    struct CordonedNode: Encodable {
        var node: String
        var reason: String
    }

    var run: String
    /// Nodes that stay cordoned.
    var left: [CordonedNode]

    /// What gives the first of them back.
    private let command: String

    init(_ run: String, left: [(node: String, reason: String)], commands: SuggestedCommands) {
        self.run = run
        command = commands.uncordon(left.first?.node ?? "", of: run)
        self.left = left.map { CordonedNode(node: $0.node, reason: $0.reason) }
    }

    func show(as format: OutputFormat) throws {
        switch format {
        case .json: Console.result(try Console.json(self))
        case .text where left.isEmpty: Console.result("\(run) is aborted: all of its nodes are back in service")
        case .text:
            for left in left { Console.result("\(left.node) stays cordoned: \(left.reason)") }
        }
        if left.isEmpty { return }
        throw CommandError(
            "\(run) is aborted, but \(left.count) of its nodes stay cordoned: \(left.map(\.node).joined(separator: ", ")): "
                + "check them, then uncordon each, for example with `\(command)`",
            code: .halted
        )
    }
}
