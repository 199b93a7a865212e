import NIOCore

#if canImport(Darwin)
import Darwin
#elseif canImport(Musl)
import Musl
#else
import Glibc
#endif

/// A command that runs to reach a server: what it writes comes from there, and what it reads goes there.
final class ProxyCommandProcess: Sendable {
    /// Where the command's input is written.
    let input: CInt
    /// Where its output is read.
    let output: CInt
    private let errors: CInt
    private let id: pid_t

    /// - Parameter shell: runs the command; the user's own for one that the user has written.
    init(_ command: String, by shell: String = LocalShellCommand.userShell) throws(SystemCallError) {
        let (toCommand, fromCommand) = (try POSIXCalls.makePipe(), try POSIXCalls.makePipe())
        // A file takes whatever it says without anybody reading along.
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

    /// The last line that it wrote to its standard error, as the end of a message.
    var lastErrorLine: String {
        var bytes = [UInt8](repeating: 0, count: 4_096)
        let start = max(lseek(errors, 0, SEEK_END) - off_t(bytes.count), 0)
        let count = max(pread(errors, &bytes, bytes.count, start), 0)
        let lines = String(decoding: bytes.prefix(count), as: UTF8.self).split(whereSeparator: \.isNewline)
        return lines.last.map { ": \($0)" } ?? ""
    }

    /// Closes what nobody has taken over.
    func closePipes() {
        POSIXCalls.closeFile(input)
        POSIXCalls.closeFile(output)
    }

    /// Hangs up, as OpenSSH does, and sees to it that nothing is left of the process.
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

    /// Looks before a process that does not hang up is killed.
    private static let pollsBeforeKill = 40
}
