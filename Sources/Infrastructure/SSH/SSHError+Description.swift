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
            "\(endpoint): connection refused; check that sshd runs and listens on port \(endpoint.port)"
        case .unreachable(let endpoint, let reason):
            "\(endpoint): cannot connect (\(reason)); check the host name, the network and the firewall"
        case .localSetupFailed(let endpoint, let reason):
            "\(endpoint): not dialled: \(reason); correct it in the ssh configuration"
        case .timedOut(let endpoint, let phase, let limit):
            "\(endpoint): \(phase.rawValue) took longer than \(limit); check the host and the network, or raise the limit"
        case .noBanner(let endpoint):
            "\(endpoint): the server dropped the connection before its banner; it is busy (MaxStartups in"
                + " sshd_config) or refuses this address: try again, with fewer connections at once"
        case .handshakeFailed(let endpoint, let reason):
            "\(endpoint): no SSH handshake (\(reason)); check that the port is sshd's and that its algorithms are current"
        case .noCommonAlgorithm(let endpoint, let mismatch):
            "\(endpoint): the server accepts only \(mismatch.kind)s that libssh2 \(LibSSH2.version) lacks"
                + " (\(mismatch.offered.joined(separator: ", "))); install OpenSSH's client, which Evenkeel then uses, or add"
                + " \(mismatch.supported.first ?? "another") to \(mismatch.keyword) in the server's sshd_config"
        case .connectionLost(let endpoint, let reason):
            "\(endpoint): connection lost (\(reason)); see whether the host is up, then run again"
        case .connectionClosed(let endpoint):
            "\(endpoint): the connection is closed; connect again"
        case .libraryUnavailable(let reason):
            "libssh2 cannot be used (\(reason)); check its installation and the free memory"
        default: ""
        }
    }

    private var hostKeyText: String {
        switch self {
        case .hostKeyUnknown(let endpoint, let type, let fingerprint, let listed, let source) where listed.isEmpty:
            "\(endpoint): unknown host key \(type) \(fingerprint); compare it with the server's own and add it to \(source),"
                + " or trust servers that are not listed there with --accept-new-host-keys"
        case .hostKeyUnknown(let endpoint, let type, let fingerprint, let listed, let source):
            "\(endpoint): unknown host key \(type) \(fingerprint), while \(source) lists only"
                + " \(listed.joined(separator: ", ")); compare it with the server's own and add it"
        case .hostKeyMismatch(let endpoint, let type, let fingerprint, let expected):
            "\(endpoint): HOST KEY CHANGED: the server shows \(type) \(fingerprint), expected"
                + " \(expected.map { "\($0.fingerprint) (\($0.location))" }.joined(separator: " or "));"
                + " stop unless the server was reinstalled, then replace that line"
        case .hostKeyRevoked(let endpoint, let listedKey):
            "\(endpoint): the server shows the revoked key \(listedKey.type) \(listedKey.fingerprint) (\(listedKey.location));"
                + " do not log in, give the server a new key"
        case .hostCertificateUnsupported(let endpoint, let listedKey):
            "\(endpoint): known only through a certificate authority (\(listedKey.location)), which libssh2 cannot check;"
                + " add the server's own key"
        case .hostKeyNotRecorded(let endpoint, let fingerprint, let reason):
            "\(endpoint): the new host key \(fingerprint) could not be recorded (\(reason)); make known_hosts writable"
        default: ""
        }
    }

    private var loginText: String {
        switch self {
        case .keyUnreadable(let path, let reason):
            "\(path): cannot read the private key (\(reason)); check the path and its permissions"
        case .keyUnusable(let path, let reason):
            "\(path): not usable as a private key: \(reason); give an OpenSSH or PEM private key"
        case .keyNeedsPassphrase(let path):
            "\(path): the private key is encrypted; give its passphrase"
        case .wrongPassphrase(let path):
            "\(path): the passphrase does not open this private key; check it"
        case .authenticationRefused(let endpoint, let tried, let offered, let rsaSignatureTooOld, let words):
            refusalText(endpoint, tried: tried, offered: offered, rsaSignatureTooOld: rsaSignatureTooOld, words: words)
        case .questionUnanswered(let endpoint, let question):
            "\(endpoint): login refused; \u{201C}\(question)\u{201D} got no answer; answer it, or let the server accept your key"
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
                "\(start); tried \(list(tried)), but a key is not enough: the server wants \(list(offered)); answer its questions on a terminal, "
                + "or open a ControlMaster with `ssh` first"
        }
        let fix =
            rsaSignatureTooOld
            ? "libssh2 \(LibSSH2.version) signs with an encrypted RSA file in a way that current servers refuse: give"
                + " the key to an agent (ssh-add), or use an ed25519 key"
            : "check the user name (for root, set `ssh.user: root`) and that the server's authorized_keys has the key"
        return "\(start); tried \(list(tried)), the server accepts \(list(offered)); \(fix)"
    }

    private var commandText: String {
        switch self {
        case .channelRefused(let endpoint, let reason):
            "\(endpoint): the server opened no channel (\(reason)); check MaxSessions in its sshd_config"
        case .commandRefused(let endpoint):
            "\(endpoint): the server refuses to run commands for this user; check ForceCommand and the key's options"
        case .commandTimedOut(let endpoint, let limit):
            "\(endpoint): the command did not end within \(limit) and may still run; look on the host or raise the limit"
        case .forwardingRefused(let endpoint, let destination, let reason):
            "\(endpoint): no connection from there to \(destination) (\(reason)); check the address and"
                + " AllowTcpForwarding in the server's sshd_config"
        case .portUnusable(let reason):
            "no port of 127.0.0.1 can be listened on (\(reason)); check this machine's loopback and its limit of open files"
        default: ""
        }
    }

    private var fileText: String {
        switch self {
        case .fileUnreadable(let path, let reason):
            "\(path): cannot be read (\(reason)); check the path and its permissions"
        case .transferFailed(let endpoint, let path, let problem): "\(endpoint): \(path): \(problem.text)"
        case .transferStalled(let endpoint, let limit):
            "\(endpoint): the file transfer got no answer for \(limit); check the host and the network, then run again:"
                + " it goes on where it stopped"
        default: ""
        }
    }
}

extension SSHUploadError {
    fileprivate var text: String {
        switch self {
        case .noSuchFile: "there is no such file or folder; check the path"
        case .permissionDenied: "permission denied; choose another path, or log in as a user who may write there"
        case .readOnly: "the file system is read-only; choose another path, or mount it writable"
        case .noSpace(let needed, let free):
            "no space left: \(needed) bytes are needed and \(free) are free; make room, or choose another path"
        case .notAFile: "something that is no file stands there; choose another path"
        case .digestMismatch(let expected, let found):
            "the content arrived with SHA-256 \(found), expected \(expected); see whether the file changed meanwhile"
        case .server(let message): "the server says \"\(message)\"; see its log"
        }
    }
}
