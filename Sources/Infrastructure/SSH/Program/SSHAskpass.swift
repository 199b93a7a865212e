import ClusterModel
import Foundation
import NIOCore
import NIOPosix

/// Carries the questions of the `ssh` program to the user.
///
/// `ssh` starts Evenkeel's own executable as its `SSH_ASKPASS`, because /tmp often forbids running a script. That process
/// passes the question to the socket of ``EmbeddedSSHAgent``. So an answer is in no file, argument or variable.
package enum SSHAskpass {
    struct Question: Sendable {
        var text: String
        /// True for a request that needs no answer, such as to touch a security key.
        var isNotice: Bool
        /// What the server has said since the last question.
        var serverLines: [String] = []
    }

    /// Returns nil if the user gives no answer.
    typealias Handler = @Sendable (Question) async -> String?

    /// How long a login waits for a person. It is the default `LoginGraceTime` of sshd.
    static let timeout: Duration = .seconds(120)
    /// A message number that the agent protocol leaves to private use.
    fileprivate static let requestNumber: UInt8 = 240
    private static let socketVariable = "EVENKEEL_ASKPASS_SOCKET"

    static func variables(socket: String) -> String {
        let program = ShellQuoting.singleQuoted(Bundle.main.executablePath ?? CommandLine.arguments[0])
        return "SSH_ASKPASS=\(program) SSH_ASKPASS_REQUIRE=force \(socketVariable)=\(socket)"
    }

    /// If `ssh` has started this process with a question, prints the answer and exits.
    package static func runIfCalled() async {
        guard let socket = POSIXCalls.environmentVariable(socketVariable) else { return }
        let loop = MultiThreadedEventLoopGroup.singleton.any()
        let isNotice = POSIXCalls.environmentVariable("SSH_ASKPASS_PROMPT") == "none"
        let answered: Void? = await tryOrLog {
            let agent = try await SSHAgentConnection.open(socket, on: loop, limit: timeout)
            let line = try await loop.flatSubmit {
                let answer = agent.value.request(requestNumber) { message in
                    message.writeInteger(UInt8(isNotice ? 1 : 0))
                    message.writeSSHString(CommandLine.arguments.dropFirst().joined(separator: " "))
                }
                return answer ?? loop.makeFailedFuture(SSHAgentError.refused)
            }.get()
            try FileHandle.standardOutput.write(contentsOf: Data(line.readableBytesView))
        }
        exit(answered == nil ? 1 : 0)
    }

    /// The user's own program for questions, if `SSH_ASKPASS_REQUIRE` asks for it as in ssh(1).
    package static var userProgram: (@Sendable (String) -> String)? {
        guard let program = POSIXCalls.environmentVariable("SSH_ASKPASS"),
            ["force", "prefer"].contains(POSIXCalls.environmentVariable("SSH_ASKPASS_REQUIRE"))
        else { return nil }
        return { LocalShellCommand.firstLine(of: [program, $0].map(ShellQuoting.singleQuoted).joined(separator: " ")) }
    }
}

extension SSHAskpass.Question {
    /// Nil for another request to the agent.
    init?(_ request: ByteBuffer) {
        var request = request
        guard request.readInteger(as: UInt8.self) == SSHAskpass.requestNumber,
            let flag = request.readInteger(as: UInt8.self), let text = request.readSSHString()
        else { return nil }
        self.init(text: String(buffer: text).trimmingCharacters(in: [":", " ", "\n"]), isNotice: flag == 1)
    }
}
