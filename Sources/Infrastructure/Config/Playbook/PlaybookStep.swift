/// One step of a playbook on one node. Its parts are optional and run in this order: check, upload, run, reboot,
/// verify.
package struct PlaybookStep: Codable, Hashable, Sendable {
    package var name: String
    /// If this script exits with 0, the step is already done and is skipped.
    package var check: String?
    /// Files to put on the node before `run`.
    package var uploads: [PlaybookUpload]
    package var run: String?
    /// A script that checks the step's result, after the `run` script and the reboot. If it does not exit with 0, the
    /// step has failed.
    package var verify: String?
    /// Reboot the node after `run`, and wait until it is back with a new boot id.
    package var reboot: Bool
    /// A script that restores the node's previous state. It runs after the last attempt of the step has failed.
    package var undo: String?
    /// The timeout for each script of the step.
    package var timeout: Duration
    /// How often the whole step is tried again after a failure.
    package var retries: Int
    /// If true, the step's scripts run as root. The setting `ssh.become` says how, for example with sudo.
    package var become: Bool
    package var location: ExecutionHost

    /// Where the scripts of a step run.
    package enum ExecutionHost: String, CaseIterable, Codable, Hashable, Sendable {
        case node
        /// The computer that runs Evenkeel. Scripts run there as the current user, with that user's keys.
        case `operator`
    }

    package static let defaultTimeout: Duration = .seconds(300)
    package static let maxRetries = 10

    package init(
        name: String,
        check: String? = nil,
        uploads: [PlaybookUpload] = [],
        run: String? = nil,
        verify: String? = nil,
        undo: String? = nil,
        reboot: Bool = false,
        timeout: Duration = defaultTimeout,
        retries: Int = 0,
        become: Bool = true,
        location: ExecutionHost = .node
    ) {
        self.name = name
        self.check = check
        self.uploads = uploads
        self.run = run
        self.verify = verify
        self.undo = undo
        self.reboot = reboot
        self.timeout = timeout
        self.retries = retries
        self.become = become && location == .node
        self.location = location
    }

    /// The scripts that this step defines, in the order in which they run.
    package var scripts: [(kind: ScriptKind, text: String)] {
        let all: [(ScriptKind, String?)] = [(.check, check), (.run, run), (.verify, verify), (.undo, undo)]
        return all.compactMap { kind, text in text.map { (kind, $0) } }
    }

    /// The words of each command in `run`, without comments and quoted text.
    package var commands: [[Substring]] {
        ShellCommentAndQuoteStripper.lines(of: run ?? "").flatMap { $0.split { ";&|()".contains($0) } }
            .map { $0.split(whereSeparator: \.isWhitespace) }
    }

    package enum ScriptKind: String, Codable, Hashable, Sendable {
        case check
        case run
        case verify
        case undo
    }
}
