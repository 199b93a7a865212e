package import SSH

/// The result of querying the etcd member of one node.
package enum EtcdQueryResult: Sendable {
    /// No etcd member runs on the node.
    case none
    /// The node has a member, but it refuses connections or times out.
    case down(String)
    case report(EtcdStatusReport)
    /// The health of the member could not be determined.
    case failed(String)

    var report: EtcdStatusReport? {
        if case .report(let report) = self { report } else { nil }
    }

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
