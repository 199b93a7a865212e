import ClusterModel
import PlanModel
import Reporting

/// Renders the workloads that are down while their only pod moves. The workloads of one application are one outage.
struct ShortOutageRenderer {
    private let group: FindingsWithSameCause
    private let terms: PlatformSpecificTerminology
    /// The findings of each application, the largest first. A workload without an application stands alone.
    private let applications: [[Finding]]

    private static let maxNameLines = 8
    private static let maxFixes = 3

    init(_ group: FindingsWithSameCause, _ terms: PlatformSpecificTerminology) {
        (self.group, self.terms) = (group, terms)
        applications = Self.largestFirst(group.findings) { $0.application ?? "workload \($0.name)" }
    }

    /// True if the findings are better shown one by one.
    var isShort: Bool {
        group.first.severity == .warning && group.findings.count < 3 && applications.count == group.findings.count
    }

    func lines(_ style: TextLayoutOptions) -> [String] {
        let title = "\(style.localize(headline)) [\(group.first.rule.rawValue)]"
        let list = TextWrapper.list(names(style), width: style.textWidth, indent: "    ", maxLines: Self.maxNameLines) {
            style.localize("and \($0) more (--verbose)")
        }
        return TextWrapper.lines(title, width: style.textWidth, rest: "    ") + list + fixLines(style)
    }

    private var headline: LocalizableMessage {
        let count = group.findings.count
        if group.first.severity == .note {
            return "\(count, "background component") with 1 replica will be briefly down"
        }
        if applications.count == count { return group.headline(in: terms) }
        if applications.count == 1, let name = group.first.application {
            return
                "application \(name) will be briefly down, because \(count) of its workloads have only 1 replica"
        }
        return
            "\(applications.count) applications will be briefly down, because \(count) of their workloads have only 1 "
            + "replica"
    }

    private func names(_ style: TextLayoutOptions) -> [String] {
        if applications.count == 1 || group.first.severity == .note { return group.findings.map(\.name) }
        return applications.map { findings in
            guard findings.count > 1, let name = findings[0].application else { return findings[0].name }
            return style.localize("\(name) (\(findings.count, "workload"))")
        }
    }

    /// One fix for each kind of advice. Start-first comes first, because one flag then avoids several outages.
    private func fixLines(_ style: TextLayoutOptions) -> [String] {
        let warnings = group.findings.filter { $0.severity == .warning }
        let others = Self.largestFirst(warnings.filter { !$0.startFirstHelps }) {
            FixAdviceRenderer($0.advice, style).explanation
        }
        let fixes = ([warnings.filter(\.startFirstHelps)] + others).filter { !$0.isEmpty }
        let lines = fixes.prefix(Self.maxFixes).flatMap { findings -> [String] in
            let fix = FixAdviceRenderer(findings[0].advice, style)
            if fixes.count == 1, fix.command == nil { return fix.lines(style, indent: "    ") }
            let label: LocalizableMessage = "fix for \(LocalizableMessage(firstOf: findings.map(\.name)))"
            return fix.lines(style, label: style.localize(label), indent: "    ")
        }
        return fixes.count > Self.maxFixes ? lines + ["    " + style.localize("other fixes: see --verbose")] : lines
    }

    private static func largestFirst(_ findings: [Finding], by key: (Finding) -> String) -> [[Finding]] {
        Dictionary(grouping: findings, by: key).sorted { ($1.value.count, $0.key) < ($0.value.count, $1.key) }.map(
            \.value
        )
    }
}
