import ClusterModel
import Foundation
package import Support

/// Prints progress messages during slow work.
package struct ProgressMessagePrinter: Sendable {
    static let initialDelay: Duration = .seconds(2)
    package static let interval: Duration = .seconds(10)

    package var time: any WallClock
    /// Prints one message. Nil if no messages are to be printed.
    var printer: (@Sendable (String) -> Void)?

    package init(time: any WallClock, printer: (@Sendable (String) -> Void)?) {
        (self.time, self.printer) = (time, printer)
    }

    /// Runs `work`. Prints a progress message after two seconds, and then every ten seconds.
    package func during<Value: Sendable>(
        _ message: @autoclosure @escaping @Sendable () -> String,
        _ work: @escaping @concurrent @Sendable () async throws -> Value
    ) async throws -> Value {
        guard let printer else { return try await work() }
        return try await withThrowingTaskGroup(of: Value?.self) { group in
            group.addTask { try await work() }
            group.addTask { [time] in
                let start = time.now
                try await time.sleep(until: start + Self.initialDelay)
                printer("\(message()) …")
                while true {
                    try await time.sleep(until: time.now + Self.interval)
                    printer("\(message()) … (\(DurationFormatter.text(time.now.since(start))))")
                }
            }
            defer { group.cancelAll() }
            while let value = try await group.next() { if let value { return value } }
            throw CancellationError()
        }
    }
}
