package import PlanModel
package import Support

/// The clock and the user of an operation. The caller decides whether that user is a terminal, a log or a test.
package struct OperationContext: Sendable {
    /// Asks the user who sits at the terminal.
    package struct Prompts: Sendable {
        let secret: @Sendable (_ name: String) throws -> String
        let confirm: @Sendable (_ question: String) -> Bool

        package init(
            secret: @escaping @Sendable (String) throws -> String,
            confirm: @escaping @Sendable (String) -> Bool
        ) {
            (self.secret, self.confirm) = (secret, confirm)
        }
    }

    /// What an operation tells while it works.
    package enum Notice: Sendable {
        case text(String)
        /// A terminal wraps this text at spaces.
        case paragraph(String)
        case machineFindings([Finding])
    }

    package let time: any WallClock
    let notify: @Sendable (Notice) -> Void
    /// Nil if no user can answer.
    package var prompts: Prompts?
    package var progress: ProgressMessagePrinter
    /// Starts to listen for Ctrl-C, and returns a function that waits for it. Nil if the caller cancels the task instead.
    package var listenForInterrupt: (@Sendable () async -> @Sendable () async -> Void)?

    package init(time: any WallClock, notify: @escaping @Sendable (Notice) -> Void) {
        (self.time, self.notify, progress) = (time, notify, ProgressMessagePrinter(time: time, printer: nil))
    }

    package func note(_ text: String) { notify(.text("evenkeel: \(text)")) }
}
