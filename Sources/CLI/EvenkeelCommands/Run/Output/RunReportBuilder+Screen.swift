import Foundation
import Reporting

extension RunReportBuilder {
    /// Prints it as the command's result.
    func show(as format: OutputFormat) throws {
        switch format {
        case .json: Console.printResult(try Console.json(jsonReport))
        case .text: period(in: .current).show()
        }
    }
}

extension PeriodReport {
    /// Prints it for people: as much as a terminal shows at once, or everything into a file.
    func show() {
        Console.printStyled(
            String(
                PeriodTextRenderer.render(
                    self,
                    width: Console.resultWidth,
                    height: Console.screenHeight,
                    color: Console.usesColor
                ).dropLast()
            )
        )
    }
}
