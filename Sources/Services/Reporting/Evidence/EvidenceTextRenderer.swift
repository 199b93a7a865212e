import Rollout

/// Renders the evidence for a terminal. Each maintenance gets a paragraph, so that no column is cut.
enum EvidenceTextRenderer {
    static func render(_ evidence: [NodeEvidence], of report: AvailabilityReport, width: Int, color: Bool) -> String {
        let (document, writer) = (ReportDocument(evidence: evidence, of: report), ReportTextWriter(.plain, report))
        let head =
            [(writer.write(document.title), TextStyle.bold)]
            + (document.subtitles + document.summary).map { (writer.write($0), .plain) }
        let paragraphs = evidence.map { entry -> [(String, TextStyle)] in
            let cells = zip(NodeEvidence.headings, entry.cells).dropFirst().map { "\($0): \(writer.write($1))" }
            let versions = entry.versions.filter { $0.kind != .kernel && $0.before != $0.after }.map(\.text)
            return [(writer.write(entry.cells[0]), .bold)] + (cells + versions).map { ($0, .plain) }
        }
        return ([head] + paragraphs).map { TextWrapper.text($0, width: width, color: color) }.joined(separator: "\n")
    }
}
