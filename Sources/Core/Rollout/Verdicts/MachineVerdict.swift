import ClusterModel

/// Judges a machine against the state that it has saved before its steps.
package enum MachineVerdict: ReturnVerdict {
    package enum Facts: Sendable {
        case compared(MachineComparison)
        /// The saved state is gone, for example because a step has installed the system again.
        case stateIsGone
        case loginFails(any Error)
        case unreadable(any Error)
    }

    package static let withoutLogin = FailedAttempt(
        .noData,
        "cannot compare the machine's state before and after, because no SSH login is configured"
    )

    package static func findings(from facts: Facts, on node: String, in run: RunView) -> NodeFindings {
        var findings = NodeFindings()
        switch facts {
        case .compared(let machine):
            (findings.changes, findings.losses) = (machine.changes, machine.losses)
            findings.startProblems = machine.startProblems
        case .stateIsGone: break
        case .loginFails(let error): findings.loginFailure = FailedAttempt(.loss, "new SSH logins fail: \(error)")
        case .unreadable(let error):
            findings.loginFailure = FailedAttempt(
                .noData,
                "could not read the machine's state to check what maintenance changed (\(error))"
            )
        }
        return findings
    }
}
