import ArgumentParser
import ClusterModel
import Config
import Planning

/// Command-line options that select the nodes of a plan.
struct NodeSelectionOptions: ParsableArguments {
    @Option(help: "Only nodes with these labels, as for kubectl.")
    var selector: String?

    @Option(help: "A node to skip. May be given several times, in addition to those in the settings file.")
    var skip: [String] = []

    func labelSelector() throws -> LabelSelector {
        guard let selector else { return LabelSelector() }
        guard let parsed = LabelSelector(text: selector) else {
            throw CommandError(
                "--selector \(selector): is not a label selector: write it as pool=gpu,!spot",
                code: .usage
            )
        }
        return parsed
    }

    /// Prints a note if no node matches the selector.
    func check(against cluster: Cluster) throws {
        guard let selector else { return }
        let check = UnmatchedNodeSelectorExplainer(text: selector, selector: try labelSelector(), cluster: cluster)
        if let note = check.note { Console.printNote("evenkeel: \(note)") }
    }

    /// Creates the plan request for the selected nodes.
    func planRequest(_ purpose: PlanRequest.PlanKind, _ settings: Settings) throws -> PlanRequest {
        PlanRequest(
            purpose: purpose,
            selector: try labelSelector(),
            skippedNodes: Array(Set(settings.policy.skippedNodes + skip)).sorted()
        )
    }
}
