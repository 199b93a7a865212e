import Foundation
import Operations
import Reporting

extension RunReportBuilder {
    /// Prints the report as the command's result.
    ///
    /// - Parameter reservedRows: the terminal rows that the command prints after the report.
    func show(as format: OutputFormat, reservedRows: Int = 0) throws {
        switch format {
        case .json:
            var report = jsonReport
            report.madeBy = ProgramVersion.version
            Console.printResult(try PrintableJSON.text(of: report))
        case .text: availabilityReport(in: .current).show(reservedRows: reservedRows)
        }
    }
}

extension AvailabilityReport {
    /// Prints the report as text: cut to the terminal's height, or complete if the output is a file.
    func show(reservedRows: Int = 0) {
        Console.printStyled(
            String(
                Document(self, forTerminalOf: Console.resultWidth).text(
                    width: Console.resultWidth,
                    height: Console.screenHeight.map { $0 - reservedRows },
                    color: Console.usesColor
                ).dropLast()
            )
        )
    }
}
