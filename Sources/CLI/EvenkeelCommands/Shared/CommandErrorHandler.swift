import ArgumentParser
import Foundation
import Operations
import Support

/// Converts the errors of a command to a message and an exit code.
enum CommandErrorHandler {
    /// Runs `body`. If it throws, prints the error in one line and throws the matching exit code.
    static func reporting(_ body: () async throws -> Void) async throws {
        do {
            try await body()
        } catch let error as ExitCode {
            throw error
        } catch let failure as CommandError {
            Console.printWrappedNote("evenkeel: \(failure)")
            throw ExitCode(failure.code.rawValue)
        } catch let userError as UserError {
            Console.printNote("evenkeel: \(userError)")
            throw ExitCode((userError.isUsageError ? ExitStatus.usage : .failed).rawValue)
        } catch is CancellationError {
            throw ExitCode(ExitStatus.interrupted.rawValue)
        } catch {
            DebugLog.record("command", "failed", error: error)
            Console.printNote("evenkeel: \(message(for: error))")
            throw ExitCode(ExitStatus.failed.rawValue)
        }
    }

    /// Returns the message to print for an error. For an unexpected kind of error, it asks the user to report a bug.
    static func message(for error: any Error) -> String {
        let isFromSystem = error is CocoaError || error is POSIXError
        let isFromCoding = error is DecodingError || error is EncodingError
        if isFromSystem || !isFromCoding && type(of: error) is any CustomStringConvertible.Type { return "\(error)" }
        return
            "unexpected error: \(error). This is a bug in Evenkeel; rerun the command with --debug, and include the log in a bug report"
    }
}
