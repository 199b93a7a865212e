import ClusterModel
import Operations
import PlanModel
import Reporting

/// Renders the updates of a plan, and the kinds of nodes that go alone.
struct PlannedChangesRenderer {
    /// The updates, each with the number of machines that get it. Those that need a reboot come first.
    let rows: [(update: PackageUpdate, nodes: Int)]
    private let groups: [PlannedUpdates.Group]
    private let firstNodes: FirstNodes?

    private static let maxRows = 3

    init(_ plan: Plan, _ notes: PlanNotes) {
        (groups, firstNodes) = (plan.updates?.groups ?? [], notes.firstNodes)
        let all = groups.flatMap { group in group.packages.map { (update: $0, nodes: group.nodes.count) } }
        rows = all.filter { $0.update.needsReboot == true } + all.filter { $0.update.needsReboot != true }
    }

    /// Nil if the plan lists no updates.
    var summary: LocalizableMessage? {
        if groups.isEmpty { return nil }
        if rows.isEmpty { return "No updates will be installed." }
        let (packages, nodes) = (Set(rows.map(\.update.name)).count, nodeCount { _ in true })
        let reboots = nodeCount { $0.needsReboot == true }
        return reboots == 0
            ? "Updates: \(packages, "package") on \(nodes, "node")."
            : "Updates: \(packages, "package") on \(nodes, "node"). Nodes that need a reboot: \(reboots)."
    }

    /// The names of the packages that an undo cannot take back.
    var irreversible: [String] { rows.filter { $0.update.cannotGoBack == true }.map(\.update.name).withoutRepeats }

    /// Nil if the first worker is the test for all others.
    var firstNodesSummary: LocalizableMessage? {
        firstNodes.map { first in
            let (count, time) = (
                first.kinds.reduce(0) { $0 + $1.alone }, DurationFormatter.text(.seconds(first.addedSeconds))
            )
            return """
                To test each node type and each update first, \(count) workers are maintained one at a time. This adds \
                about \(time).
                """
        }
    }

    func lines(_ style: TextLayoutOptions) -> [String] {
        let updates = rows.map { update, nodes in
            "\(update.name) \(update.from ?? "(new)") -> \(update.to): \(nodes.counted("node"))"
                + (update.needsReboot == true ? ", reboot" : "")
        }
        var lines = summary.map { [style.localize($0)] + list(updates, style) } ?? []
        if !irreversible.isEmpty {
            let more = irreversible.count - Self.maxRows
            let names =
                irreversible.prefix(Self.maxRows).joined(separator: ", ") + (more > 0 ? " and \(more) more" : "")
            lines += TextWrapper.lines(
                "Updates to \(names) cannot be undone, so nodes that receive them cannot be rolled back.",
                width: style.textWidth,
                rest: "    "
            )
        }
        guard let firstNodes, let firstNodesSummary else { return lines }
        return lines + TextWrapper.lines(style.localize(firstNodesSummary), width: style.textWidth, rest: "    ")
            + list(firstNodes.kinds.map { "\($0.alone) of \($0.nodes): \($0.kind)" }, style)
    }

    private func nodeCount(where isCounted: (PackageUpdate) -> Bool) -> Int {
        Set(groups.filter { $0.packages.contains(where: isCounted) }.flatMap(\.nodes)).count
    }

    private func list(_ items: [String], _ style: TextLayoutOptions) -> [String] {
        let shown = style.isVerbose || items.count <= Self.maxRows + 1 ? items : Array(items.prefix(Self.maxRows))
        let rest = shown.count == items.count ? [] : ["and \(items.count - shown.count) more (--verbose lists them)"]
        return (shown + rest).flatMap {
            TextWrapper.lines(TerminalText.sanitized($0), width: style.textWidth, first: "    ", rest: "      ")
        }
    }
}
