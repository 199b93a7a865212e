import NodeAPI
package import SSH

/// The result of a command on one node.
package struct NodeCommandResult: Encodable, Sendable {
    package var node: String
    package var exitStatus: Int?
    package var signal: String?
    package var standardOutput: String?
    package var standardError: String?
    package var error: String?

    package var succeeded: Bool { exitStatus == 0 }

    package init(_ machine: PerNodeResult<SSHCommandResult>) {
        node = machine.target.node
        switch machine.outcome {
        case .failure(is CancellationError): self.error = "interrupted"
        case .failure(let error): self.error = "\(error)"
        case .success(let result):
            switch result.exit {
            case .status(let status): exitStatus = status
            case .signal(let name): signal = name
            }
            standardOutput = result.standardOutput.text
            standardError = result.standardError.text
        }
    }
}
