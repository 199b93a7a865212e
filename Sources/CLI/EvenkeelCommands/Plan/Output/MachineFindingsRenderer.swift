import ClusterModel
import PlanModel
import Reporting

/// Renders the problems that the SSH checks found at the start of a run. Each cause appears once, with its nodes and
/// advice.
struct MachineFindingsRenderer {
    private let findings: [Finding]

    init(_ findings: [Finding]) { self.findings = findings }

    var text: String {
        let style = TextLayoutOptions.forTerminal()
        let groups = FindingsWithSameCause.all(findings) {
            FindingsWithSameCause.GroupingKey(rule: $0.rule, severity: $0.severity, fix: $0.advice, subject: $0.problem)
        }
        let lines = groups.flatMap { group in
            let label = group.first.severity == .obstacle ? "PROBLEM" : "warning"
            return group.machineLines(style, label: "\(label): ")
        }
        let help = FindingHelp.command(for: groups.map(\.code)).map { ["More:  \($0)"] } ?? []
        return (lines + help).joined(separator: "\n")
    }
}

extension FindingsWithSameCause {
    /// True for findings of the machine checks. These checks test whether the playbook can run on a machine.
    var isAboutMachines: Bool { Finding.Rule.machineRules.contains(first.rule) }

    /// The label of the findings, such as `machine-check dpkg-interrupted`. The user needs both words for `--waive`.
    var tag: String {
        [first.rule.rawValue, isAboutMachines ? first.subject : nil].compactMap(\.self).joined(separator: " ")
    }

    /// The last word of the label, which `evenkeel help` explains best.
    var code: String { (isAboutMachines ? first.subject : nil) ?? first.rule.rawValue }

    /// Renders the problem, the affected nodes, and the advice on how to solve the problem.
    func machineLines(_ style: TextLayoutOptions, label: String = "") -> [String] {
        TextWrapper.lines("\(label)\(style.localize(first.problem)) [\(tag)]", width: style.textWidth, rest: "    ")
            + machineDetails(style)
    }

    func machineDetails(_ style: TextLayoutOptions) -> [String] {
        let maxLines = style.isVerbose ? nil : 2
        let names = TextWrapper.list(
            nodes.sorted(),
            width: style.textWidth,
            indent: "    \(style.localize("on nodes")): ",
            maxLines: maxLines
        ) {
            style.localize("and \($0) more (--verbose)")
        }
        return names + FixAdviceRenderer(first.advice, style).lines(style, indent: "    ")
    }
}
