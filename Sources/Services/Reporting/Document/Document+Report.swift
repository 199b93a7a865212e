extension Document {
    /// The pages of a report. A report with evidence gives the page for an auditor.
    ///
    /// - Parameter hasAppendix: false leaves the part for the customer, which has no run IDs or user names.
    package init(_ report: AvailabilityReport, language: ReportLanguage, hasAppendix: Bool = true) {
        let head = ReportSummary(report: report)
        self.init(HTMLPageFormatter(report, language))
        (subject, subtitles) = (report.cluster, head.subtitles)
        if let evidence = report.evidence {
            add(evidence, of: report)
        } else {
            (title, summary, keyFigures) = (head.title, head.sentences, head.keyFigures)
            sections = ReportCustomerSections(report: report).sections
            if hasAppendix { (appendix, data) = (ReportAppendix(report: report).sections, report) }
        }
        if report.customer != nil || report.vendor != nil {
            let roles = [("Prepared by", report.vendor), ("Accepted by", report.customer), ("Date", nil)]
            sections.append(
                Section(blocks: [
                    .signatures(roles.map { .list([.words($0)] + ($1.map { [.text($0)] } ?? []), separator: ": ") })
                ])
            )
        }
        let program = ReportText.verbatim(report.madeBy.map { "Evenkeel \($0)" } ?? "Evenkeel")
        footer =
            data == nil
            ? "Made by \(program) from its own records."
            : "Made by \(program) from its own records. All figures are also in this file as JSON."
    }
}
