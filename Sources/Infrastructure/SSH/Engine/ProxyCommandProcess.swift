import NIOCore

#if canImport(Darwin)
import Darwin
#elseif canImport(Musl)
import Musl
#else
import Glibc
#endif

/// A running `ProxyCommand`. Its standard input goes to the server, and its standard output comes from the server.
final class ProxyCommandProcess: Sendable {
    /// The file descriptor that writes to the command's standard input.
    let input: CInt
    /// The file descriptor that reads the command's standard output.
    let output: CInt
    private let errors: CInt
    private let id: pid_t

    /// Starts the proxy command.
    ///
    /// - Parameter shell: the shell that runs the command. Use the user's shell for a command that the user wrote.
    init(_ command: String, by shell: String = LocalShellCommand.userShell) throws(SystemCallError) {
        let (toCommand, fromCommand) = (try POSIXCalls.makePipe(), try POSIXCalls.makePipe())
        // Standard error goes to a file, because a pipe would need a reader.
        errors = POSIXCalls.temporaryFile()
        (input, output) = (toCommand.writing, fromCommand.reading)
        defer {
            POSIXCalls.closeFile(toCommand.reading)
            POSIXCalls.closeFile(fromCommand.writing)
        }
        do {
            id = try LocalShellCommand.start(
                "exec \(command)",
                by: shell,
                input: toCommand.reading,
                output: fromCommand.writing,
                errors: errors
            )
        } catch {
            for descriptor in [input, output, errors] { POSIXCalls.closeFile(descriptor) }
            throw error
        }
    }

    /// The last line of the command's standard error, with ": " in front. Empty if there is none.
    var lastErrorLine: String { errorLines.last.map { ": \($0)" } ?? "" }

    /// The lines in the last 4 KiB of the command's standard error.
    var errorLines: [Substring] {
        var bytes = [UInt8](repeating: 0, count: 4_096)
        let start = max(lseek(errors, 0, SEEK_END) - off_t(bytes.count), 0)
        let count = max(pread(errors, &bytes, bytes.count, start), 0)
        return String(decoding: bytes.prefix(count), as: UTF8.self).split(whereSeparator: \.isNewline)
    }

    /// Closes the pipes to the command's standard input and output. Call this method only if no SwiftNIO channel has
    /// taken ownership of the pipes.
    func closePipes() {
        POSIXCalls.closeFile(input)
        POSIXCalls.closeFile(output)
    }

    /// Sends SIGHUP, as OpenSSH does, and reaps the process. Kills it if it does not exit.
    func terminate(on loop: any EventLoop) {
        kill(-id, SIGHUP)
        wait(on: loop, polls: 0)
    }

    private func wait(on loop: any EventLoop, polls: Int) {
        var status: CInt = 0
        guard waitpid(id, &status, WNOHANG) == 0 else { return POSIXCalls.closeFile(errors) }
        if polls == Self.pollsBeforeKill { kill(-id, SIGKILL) }
        loop.scheduleTask(in: .milliseconds(50)) { self.wait(on: loop, polls: polls + 1) }
    }

    /// How many times to check, every 50 ms after SIGHUP, whether the process has exited. Then it gets SIGKILL.
    private static let pollsBeforeKill = 40
}
