import Foundation
import Reporting

extension RunReportBuilder {
    /// Prints the report as the command's result.
    func show(as format: OutputFormat) throws {
        switch format {
        case .json: Console.printResult(try Console.json(jsonReport))
        case .text: availabilityReport(in: .current).show()
        }
    }
}

extension AvailabilityReport {
    /// Prints the report as text: cut to the terminal's height, or complete if the output is a file.
    func show() {
        Console.printStyled(
            String(
                TextReportRenderer.render(
                    self,
                    width: Console.resultWidth,
                    height: Console.screenHeight,
                    color: Console.usesColor
                ).dropLast()
            )
        )
    }
}
