package import SSH

/// What came of asking one machine for its etcd.
package enum EtcdQueryResult: Sendable {
    /// None listens there.
    case none
    /// A member is there, and refuses connections or lets them time out.
    case down(String)
    case report(EtcdStatusReport)
    /// Whether the member is well could not be found out.
    case failed(String)

    package init(_ result: SSHCommandResult) {
        let lastLine = result.standardError.text.split(separator: "\n").last
        let reason = lastLine.map(String.init) ?? "it answered nothing that etcd says"
        switch result.exit {
        case .status(3): self = .none
        case .status(4): self = .down(reason)
        case .status(0): self = EtcdStatusReport(result.standardOutput.text).map(Self.report) ?? .failed(reason)
        default: self = .failed(reason)
        }
    }
}
