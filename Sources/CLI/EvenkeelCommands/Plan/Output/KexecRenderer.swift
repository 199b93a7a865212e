import ClusterModel
import Operations
import PlanModel
import Reporting

/// Renders which nodes reboot by kexec, or what kexec would save.
struct KexecRenderer {
    let plan: Plan
    let notes: PlanNotes

    private static let maxNames = 3

    func lines(_ style: TextLayoutOptions) -> [String] {
        guard plan.hasWork, let summary else { return [] }
        let items = (notes.kexec?.obstacles ?? [:]).sorted { $0.key < $1.key }.map { reason, nodes in
            let isShort = nodes.count <= Self.maxNames || style.isVerbose
            return "firmware: \(reason) (\(isShort ? nodes.joined(separator: ", ") : nodes.count.counted("node")))"
        }
        return TextWrapper.lines(summary, width: style.textWidth, rest: "    ")
            + items.flatMap {
                TextWrapper.lines(TerminalText.sanitized($0), width: style.textWidth, first: "    ", rest: "      ")
            }
    }

    private var summary: String? {
        guard let forecast = notes.kexec else {
            return plan.policy.kexec && notes.machinesChecked != true
                ? "The run reboots with kexec where that is safe. Plan with --ssh to see which nodes qualify." : nil
        }
        let (nodes, time) = (forecast.nodes.counted("node"), DurationFormatter.text(.seconds(forecast.savedSeconds)))
        guard plan.policy.kexec else {
            return "With --kexec, \(nodes) would reboot without going through the firmware, saving about \(time)."
        }
        guard forecast.nodes > 0 else {
            return """
                No node will use kexec. One node of each type always does a full reboot to verify that it boots from \
                firmware, and none of the remaining nodes are eligible for kexec.
                """
        }
        return
            "\(nodes) will reboot with kexec\(forecast.savedSeconds > 0 ? ", saving about \(time)" : ""). One other "
            + "node of each node type will reboot normally, to check that a full firmware boot works."
            + (forecast.lacksResetCommand
                ? " If a machine hangs, you must reset it manually, because `resetCommand` is not set." : "")
    }
}
