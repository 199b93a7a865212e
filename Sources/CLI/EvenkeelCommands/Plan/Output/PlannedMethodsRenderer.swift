import ClusterModel
import Execution
import Operations
import PlanModel
import Reporting

/// Renders the method of each node, with its reason.
struct PlannedMethodsRenderer {
    private let plan: Plan
    private let isLeftToRun: Bool

    private static let maxGroups = 6
    private static let maxNames = 3

    init(_ plan: Plan, _ terms: PlatformSpecificTerminology) {
        self.plan = plan
        isLeftToRun =
            plan.methods == nil && !plan.policy.alwaysDrain && plan.nodes.count > 1
            && plan.playbook?.parsed.map { plan.hasChoiceOfMethod(with: $0, on: terms) } == true
    }

    func lines(_ style: TextLayoutOptions) -> [String] {
        if isLeftToRun {
            return ["The run skips the drain where that is safe. Plan with --ssh to see which nodes qualify."]
        }
        guard let methods = plan.methods, !plan.waves.isEmpty else { return [] }
        let shown = style.isVerbose ? methods.groups : Array(methods.groups.prefix(Self.maxGroups))
        var items = shown.map { group in
            let isShort = group.nodes.count <= Self.maxNames || style.isVerbose
            let names = isShort ? group.nodes.joined(separator: ", ") : group.nodes.count.counted("node")
            return "\(style.localize(group.method.text)): \(style.localize(group.reason)) (\(names))"
        }
        if shown.count < methods.groups.count {
            items.append("and \(methods.groups.count - shown.count) more (--verbose lists them)")
        }
        let title =
            methods.inPlaceNodes.isEmpty
            ? "Methods:" : "Update methods (an in-place update falls back to a drain if a check fails):"
        return [title]
            + items.flatMap {
                TextWrapper.lines(TerminalText.sanitized($0), width: style.textWidth, first: "    ", rest: "      ")
            }
    }
}
