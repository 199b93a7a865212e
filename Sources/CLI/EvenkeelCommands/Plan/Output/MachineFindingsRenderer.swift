import ClusterModel
import Planning
import Reporting

/// What the checks at the start of a run have found: each cause once, with its nodes and its fix.
struct MachineFindingsRenderer {
    private let findings: [Finding]

    init(_ findings: [Finding]) { self.findings = findings }

    var text: String {
        let style = TextLayoutOptions.forTerminal()
        let groups = FindingGroup.all(findings) {
            FindingGroup.GroupingKey(rule: $0.rule, severity: $0.severity, fix: $0.advice, subject: $0.problem)
        }
        return groups.flatMap { group in
            let label = group.first.severity == .obstacle ? "PROBLEM" : "warning"
            return group.machineLines(style, label: "\(label): ")
        }
        .joined(separator: "\n")
    }
}

extension FindingGroup {
    /// Whether it is about the playbook's work on machines. All its findings then have the same words.
    var isAboutMachines: Bool { Finding.Rule.machineRules.contains(first.rule) }

    /// The rule, and the code that a waiver names: `machine-check dpkg-interrupted`.
    var tag: String {
        [first.rule.rawValue, isAboutMachines ? first.subject : nil].compactMap(\.self).joined(separator: " ")
    }

    /// What was found, on which nodes, and the fix.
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
        return names + FindingFixRenderer(first.advice, style).lines(style, indent: "    ")
    }
}
