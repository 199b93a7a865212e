// Each error is described in one line: the server, the problem, and how to solve the problem.

extension SSHError: CustomStringConvertible {
    package var description: String {
        switch self {
        case .connectionRefused, .unreachable, .localSetupFailed, .timedOut, .noBanner, .handshakeFailed,
            .noCommonAlgorithm,
            .connectionLost, .connectionClosed, .libraryUnavailable:
            connectionText
        case .hostKeyUnknown, .hostKeyMismatch, .hostKeyRevoked, .hostCertificateUnsupported, .hostKeyNotRecorded:
            hostKeyText
        case .keyUnreadable, .keyUnusable, .keyNeedsPassphrase, .wrongPassphrase, .authenticationRefused,
            .questionUnanswered:
            loginText
        case .channelRefused, .commandRefused, .commandTimedOut, .forwardingRefused, .portUnusable:
            commandText
        case .fileUnreadable, .transferFailed, .transferStalled:
            fileText
        }
    }

    private var connectionText: String {
        switch self {
        case .connectionRefused(let endpoint):
            "\(endpoint): connection refused; check that sshd is listening on port \(endpoint.port)"
        case .unreachable(let endpoint, let reason):
            "\(endpoint): cannot connect (\(reason)); check the host name, the network and the firewall"
        case .localSetupFailed(let endpoint, let reason):
            "\(endpoint): cannot start the connection (\(reason)); check the ssh config"
        case .timedOut(let endpoint, let phase, let limit):
            "\(endpoint): \(phase.rawValue) timed out after \(limit); check the host and the network, or raise the timeout"
        case .noBanner(let endpoint):
            "\(endpoint): connection closed before the SSH banner; the server may be busy (MaxStartups in "
                + "sshd_config) or may be blocking connections from this machine. Retry with fewer concurrent "
                + "connections"
        case .handshakeFailed(let endpoint, let reason):
            "\(endpoint): SSH handshake failed (\(reason)); check that sshd is listening on this port and supports modern algorithms"
        case .noCommonAlgorithm(let endpoint, let mismatch):
            "\(endpoint): the server offers only \(mismatch.kind)s that libssh2 \(LibSSH2.version) does not support (\(mismatch.offered.joined(separator: ", "))); "
                + "install the OpenSSH client so that Evenkeel can use it, or add "
                + "\(mismatch.supported.first ?? "another") to \(mismatch.keyword) in the server's sshd_config"
        case .connectionLost(let endpoint, let reason):
            "\(endpoint): connection lost (\(reason)); check that the host is up, then retry"
        case .connectionClosed(let endpoint):
            "\(endpoint): connection closed; retry the command"
        case .libraryUnavailable(let reason):
            "cannot use libssh2 (\(reason)); check its installation and available memory"
        default: ""
        }
    }

    private var hostKeyText: String {
        switch self {
        case .hostKeyUnknown(let endpoint, let type, let fingerprint, let listed, let source) where listed.isEmpty:
            "\(endpoint): unknown host key \(type) \(fingerprint); verify the fingerprint and add the key to \(source), "
                + "or trust new hosts with --accept-new-host-keys"
        case .hostKeyUnknown(let endpoint, let type, let fingerprint, let listed, let source):
            "\(endpoint): unknown host key \(type) \(fingerprint) (\(source) lists only "
                + "\(listed.joined(separator: ", ")) for this host); verify the fingerprint, then add the key to that "
                + "file"
        case .hostKeyMismatch(let endpoint, let type, let fingerprint, let expected):
            "\(endpoint): HOST KEY CHANGED: the server presented \(type) \(fingerprint) instead of "
                + "\(expected.map { "\($0.fingerprint) (\($0.location))" }.joined(separator: " or ")). If the server "
                + "was reinstalled, replace its known_hosts entry; otherwise, do not connect"
        case .hostKeyRevoked(let endpoint, let listedKey):
            "\(endpoint): the server's host key \(listedKey.type) \(listedKey.fingerprint) is marked as revoked in "
                + "\(listedKey.location). Do not connect over SSH until the key has been replaced on the server"
        case .hostCertificateUnsupported(let endpoint, let listedKey):
            "\(endpoint): the host is trusted only through a certificate authority (\(listedKey.location)), but "
                + "libssh2 cannot verify host certificates; add the server's host key to known_hosts"
        case .hostKeyNotRecorded(let endpoint, let fingerprint, let reason):
            "\(endpoint): could not save the new host key \(fingerprint) (\(reason)); make known_hosts writable"
        default: ""
        }
    }

    private var loginText: String {
        switch self {
        case .keyUnreadable(let path, let reason):
            "\(path): cannot read the private key (\(reason)); check the path and its permissions"
        case .keyUnusable(let path, let reason):
            "\(path): invalid private key (\(reason)); use an OpenSSH or PEM private key"
        case .keyNeedsPassphrase(let path):
            "\(path): the private key is encrypted; provide its passphrase"
        case .wrongPassphrase(let path):
            "\(path): wrong passphrase for this private key"
        case .authenticationRefused(let endpoint, let tried, let offered, let rsaSignatureTooOld, let words):
            refusalText(endpoint, tried: tried, offered: offered, rsaSignatureTooOld: rsaSignatureTooOld, words: words)
        case .questionUnanswered(let endpoint, let question):
            "\(endpoint): login refused because the prompt \u{201C}\(question)\u{201D} was not answered; answer the prompt, or authorize your key on the server"
        default: ""
        }
    }

    private func refusalText(
        _ endpoint: SSHEndpoint,
        tried: [String],
        offered: [String],
        rsaSignatureTooOld: Bool,
        words: String
    ) -> String {
        let list = { (items: [String]) in items.isEmpty ? "nothing" : items.joined(separator: ", ") }
        let start = "\(endpoint): login refused" + (words.isEmpty ? "" : " (\u{201C}\(words)\u{201D})")
        if !offered.isEmpty, !offered.contains("publickey") {
            return
                "\(start); tried \(list(tried)). The server requires \(list(offered)) authentication, so a key alone "
                + "is not enough. Answer the login prompts in a terminal, or open a ControlMaster connection with "
                + "`ssh` first"
        }
        let fix =
            rsaSignatureTooOld
            ? "libssh2 \(LibSSH2.version) signs with an outdated algorithm when an RSA key file is encrypted, so "
                + "add the key to an agent with ssh-add, or use an ed25519 key"
            : """
            check that the user name is correct (for root, set `ssh.user: root`) and that the key is in the \
            server's authorized_keys
            """
        return "\(start); tried \(list(tried)) (the server accepts: \(list(offered))); \(fix)"
    }

    private var commandText: String {
        switch self {
        case .channelRefused(let endpoint, let reason):
            "\(endpoint): could not open a channel (\(reason)); check MaxSessions in the server's sshd_config"
        case .commandRefused(let endpoint):
            """
            \(endpoint): the server refuses to run commands for this user; check ForceCommand in sshd_config and the \
            key's options in authorized_keys
            """
        case .commandTimedOut(let endpoint, let limit):
            "\(endpoint): the command timed out after \(limit) and may still be running; check the host or raise the timeout"
        case .forwardingRefused(let endpoint, let destination, let reason):
            "\(endpoint): could not forward to \(destination) (\(reason)); check the address and AllowTcpForwarding "
                + "in the server's sshd_config"
        case .portUnusable(let reason):
            "cannot listen on 127.0.0.1 (\(reason)); check this host's loopback interface and open file limit"
        default: ""
        }
    }

    private var fileText: String {
        switch self {
        case .fileUnreadable(let path, let reason):
            "cannot read \(path) (\(reason)); check the path and its permissions"
        case .transferFailed(let endpoint, let path, let problem): "\(endpoint): \(path): \(problem.text)"
        case .transferStalled(let endpoint, let limit):
            "\(endpoint): the file transfer stalled for \(limit); check the host and the network, then retry (the "
                + "transfer resumes where it stopped)"
        default: ""
        }
    }
}

extension SSHUploadError {
    fileprivate var text: String {
        switch self {
        case .noSuchFile: "no such file or directory; check the path"
        case .permissionDenied: "permission denied; choose another path, or log in as a user with write access"
        case .readOnly: "the file system is read-only; choose another path, or remount it read-write"
        case .noSpace(let needed, let free):
            "not enough disk space (\(needed) bytes needed, \(free) available); free up space, or choose another path"
        case .notAFile: "the path exists but is not a regular file; choose another path"
        case .digestMismatch(let expected, let found):
            """
            the uploaded file has SHA-256 \(found) instead of \(expected); check whether the file changed during the \
            upload
            """
        case .server(let message): "the server reported \"\(message)\"; check the server's logs"
        }
    }
}
