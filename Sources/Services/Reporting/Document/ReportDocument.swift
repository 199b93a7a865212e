/// The content of a report, which the HTML page and the Markdown document both show.
///
/// The first part is for the customer, and has no run IDs or user names. The appendix is for engineers.
struct ReportDocument {
    struct KeyFigure {
        var name: ReportText
        var value: ReportText
        var details: [ReportText]
    }

    struct Section {
        /// The heading, in English.
        var title: String
        var blocks: [Block]
    }

    enum Block {
        /// A small remark on the block before it.
        case note(ReportText)
        case heading(ReportText)
        case table(Table)
        case calendar(ReportCalendar)
        case definitions([(term: ReportText, meaning: ReportText)])
        /// Only the HTML page has charts.
        case chart(Chart)
    }

    struct Table {
        var caption: String
        var headings: [String]
        /// The number of leading columns with text. The other columns have numbers, and are aligned right.
        var textColumns: Int
        var rows: [[ReportText]]
        /// True if the caption is also shown as a heading, because the section has several tables.
        var showsCaption = false
    }

    enum Chart {
        case incidents, readiness, errorBudgets
        case nodes(AvailabilityReport.Run)
    }

    let title: ReportText
    /// The customer, the cluster and the period.
    let subtitles: [ReportText]
    let summary: [ReportText]
    let keyFigures: [KeyFigure]
    let customerSections: [Section]
    /// Empty if the report is only for the customer.
    let appendixSections: [Section]

    static let appendixTitle = "Appendix for engineers"

    /// A report with evidence gives the page for an auditor.
    static func of(_ report: AvailabilityReport, hasAppendix: Bool) -> ReportDocument {
        report.evidence.map { ReportDocument(evidence: $0, of: report) }
            ?? ReportDocument(report, hasAppendix: hasAppendix)
    }

    init(_ report: AvailabilityReport, hasAppendix: Bool) {
        let (head, customer) = (ReportSummary(report: report), ReportCustomerSections(report: report))
        title = head.title
        subtitles = head.subtitles
        summary = head.sentences
        keyFigures = head.keyFigures
        customerSections = customer.sections.filter { !$0.blocks.isEmpty }
        appendixSections = hasAppendix ? ReportAppendix(report: report).sections.filter { !$0.blocks.isEmpty } : []
    }
}

extension ReportDocument.Table {
    /// Creates a table from column definitions. Each row comes with its path in the report's JSON.
    init<Row>(_ caption: String, _ columns: [ReportColumn<Row>], _ rows: [(path: String, row: Row)]) {
        self.init(
            caption: caption,
            headings: columns.map(\.heading),
            textColumns: columns.prefix { $0.terminalColumn.alignment == .left }.count,
            rows: rows.map { entry in columns.map { $0.pageCell(entry.row, entry.path) } }
        )
    }

    /// The table as a block, or no block if it has no rows.
    var blocks: [ReportDocument.Block] { rows.isEmpty ? [] : [.table(self)] }

    /// The same as `blocks`, with the caption as a heading.
    var titledBlocks: [ReportDocument.Block] {
        var table = self
        table.showsCaption = true
        return table.blocks
    }
}

extension Array {
    /// The elements, each with its path in the report's JSON.
    func withPaths(_ key: String) -> [(path: String, row: Element)] {
        enumerated().map { (path: "\(key).\($0.offset)", row: $0.element) }
    }
}
