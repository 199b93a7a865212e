import Foundation
import Operations
import Support
import UnixSignals

extension OperationContext {
    /// The context of a service. It asks no questions, and follows the system time, because it runs for months.
    static var unattended: OperationContext { OperationContext(time: SystemWallClock(), notify: Console.print) }

    /// The context of a command that a user has typed.
    static var terminal: OperationContext {
        var context = OperationContext(time: MonotonicWallClock(), notify: Console.print)
        if SecretPrompt.canAsk {
            context.prompts = Prompts(secret: { try SecretPrompt.ask($0) }, confirm: { ConfirmationPrompt.confirm($0) })
        }
        if isatty(2) == 1 {
            context.progress = ProgressMessagePrinter(time: context.time) { Console.printNote("evenkeel: \($0)") }
        }
        context.listenForInterrupt = {
            let signals = await UnixSignalsSequence(trapping: .sigint, .sigterm)
            return { for await _ in signals { break } }
        }
        return context
    }
}

extension Console {
    fileprivate static func print(_ notice: OperationContext.Notice) {
        switch notice {
        case .text(let text): printNote(text)
        case .paragraph(let text): printWrappedNote(text)
        case .machineFindings(let findings): printNote(MachineFindingsRenderer(findings).text)
        }
    }
}
