package import ClusterModel
import Config
package import SSH
import Support
import Synchronization

/// What a shell has answered to one script.
package struct ScriptAnswer: Equatable, Sendable {
    /// The script's own exit code. Nil if the answer lacks it, so that the result is unknown.
    package var exitCode: Int?
    /// The script's standard output. Empty if the caller has received it piece by piece.
    package var output = ""
    /// The standard error of the login and of the script.
    package var errors = ""
    /// How the session has ended. Nil if it was still open after the script's end.
    package var sessionExit: SSHExitStatus?
    /// What the login has printed on standard output before and after the script.
    var banner = ""
    var hasBegun = false
    var rejection: ScriptFencingToken.RejectionReason?

    /// The last line that the login has printed. It often says why no script runs.
    var loginMessage: String? { (banner + "\n" + errors).split(whereSeparator: \.isNewline).last.map(String.init) }

    /// Describes an answer without an exit code.
    package static let unknownResultText: LocalizableMessage =
        "the script reported no exit code, so its result is unknown"
}

/// Finds the answer to one script among the banners and warnings of a login. See ``ScriptMark``.
final class ScriptAnswerReader: Sendable {
    private struct State {
        var answer = ScriptAnswer()
        var hasEnded = false
        /// Bytes that might be the beginning of a line with the mark.
        var unread: [UInt8] = []
        var output: [UInt8] = []
        var errors: [UInt8] = []
        var banner: [UInt8] = []
    }

    /// At least this much of the end of each stream is kept.
    private static let maxBytes = 1 << 20
    /// How long a session may stay open after its script. Only a background process keeps it open for longer.
    private static let sessionEndTimeout: Duration = .seconds(2)

    let mark: ScriptMark
    private let onOutput: (@Sendable ([UInt8]) -> Void)?
    private let state = Mutex(State())
    private let scriptEnd = AsyncStream<Void>.makeStream()

    init(mark: ScriptMark = ScriptMark(), onOutput: (@Sendable ([UInt8]) -> Void)? = nil) {
        (self.mark, self.onOutput) = (mark, onOutput)
    }

    /// Waits for the end of the script. `session` runs the shell, and passes its output to ``append(_:)``.
    func answer(of session: @escaping @Sendable () async throws -> SSHExitStatus) async throws -> ScriptAnswer {
        var exit: SSHExitStatus?
        do {
            exit = try await withThrowingTaskGroup(of: SSHExitStatus?.self) { group in
                group.addTask { try await session() }
                group.addTask {
                    for await _ in self.scriptEnd.stream {}
                    try await ContinuousClock().sleep(for: Self.sessionEndTimeout)
                    return nil
                }
                defer { group.cancelAll() }
                return try await group.next() ?? nil
            }
        } catch let error as SSHError where state.withLock({ $0.answer.exitCode != nil }) {
            DebugLog.dropped(error)
        }
        try Task.checkCancellation()
        return state.withLock { state in
            pass(state.unread.count, &state)
            var answer = state.answer
            answer.output = String(decoding: state.output, as: UTF8.self)
            answer.errors = String(decoding: state.errors, as: UTF8.self)
            answer.banner = String(decoding: state.banner, as: UTF8.self)
            answer.sessionExit = exit
            return answer
        }
    }

    func append(_ chunk: SSHOutputChunk) {
        state.withLock { state in
            switch chunk {
            case .standardError(let bytes): Self.keep(bytes, in: &state.errors)
            case .standardOutput(let bytes):
                state.unread += bytes
                readMarks(&state)
            }
        }
    }

    /// The mark can stand in the middle of a line, because a script's output need not end with a newline.
    private func readMarks(_ state: inout State) {
        let word = Array("\(mark.word) ".utf8)
        while true {
            var start = state.unread.firstIndex(of: word[0])
            while let index = start, !word.starts(with: state.unread[index...].prefix(word.count)) {
                start = state.unread[(index + 1)...].firstIndex(of: word[0])
            }
            pass(start ?? state.unread.count, &state)
            guard let end = state.unread.firstIndex(of: UInt8(ascii: "\n")) else { return }
            let fields = String(decoding: state.unread[..<end], as: UTF8.self).split(whereSeparator: \.isWhitespace)
            state.unread.removeFirst(end + 1)
            guard fields.count == 3, let kind = ScriptMark.Kind(rawValue: String(fields[1])) else { continue }
            switch kind {
            case .begin: state.answer.hasBegun = true
            case .refused: state.answer.rejection = ScriptFencingToken.RejectionReason(rawValue: String(fields[2]))
            case .exit, .end:
                (state.answer.exitCode, state.hasEnded) = (state.answer.exitCode ?? Int(fields[2]), kind == .end)
                scriptEnd.continuation.finish()
            }
        }
    }

    /// Hands on the first `count` unread bytes, which have no mark.
    private func pass(_ count: Int, _ state: inout State) {
        guard count > 0 else { return }
        let bytes = Array(state.unread.prefix(count))
        state.unread.removeFirst(count)
        guard state.answer.hasBegun, !state.hasEnded else { return Self.keep(bytes, in: &state.banner) }
        if let onOutput { onOutput(bytes) } else { Self.keep(bytes, in: &state.output) }
    }

    private static func keep(_ bytes: [UInt8], in kept: inout [UInt8]) {
        kept += bytes
        if kept.count > 2 * maxBytes { kept.removeFirst(kept.count - maxBytes) }
    }
}
