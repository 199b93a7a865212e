import ArgumentParser
import Operations

/// Command-line options that select the nodes of a plan.
struct NodeSelectionOptions: ParsableArguments {
    @Option(
        name: .customLong("node"),
        help: ArgumentHelp("Only this node. May be given several times.", valueName: "node")
    )
    var typedNodes: [String] = []

    @Option(name: [.customShort("l"), .long], help: "Only nodes with these labels, as for kubectl.")
    var selector: String?

    @Option(help: "A node to skip. May be given several times, in addition to those in the settings file.")
    var skip: [String] = []

    var nodes: NodeSelection { NodeSelection(nodes: typedNodes, selector: selector, skip: skip) }
}
