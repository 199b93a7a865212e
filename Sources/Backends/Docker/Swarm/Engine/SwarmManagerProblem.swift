extension DockerResponse {
    /// The problem of the Swarm manager that sent this error response, such as having no leader. Nil if the request
    /// itself caused the error, so that every manager would respond in the same way.
    ///
    /// The HTTP status codes do not tell these problems apart, so the message text is matched (Docker 20.10 to 29).
    var managerProblem: SwarmManagerProblem? {
        guard status >= 500 else { return nil }
        let text = message
        if text.contains("not a swarm manager") || text.contains("not part of a swarm") { return .notManager }
        if text.contains("needs to be unlocked") { return .locked }
        let temporaryErrors = [
            "leader", "deadline exceeded", "context canceled", "connection refused", "transport is closing",
        ]
        return temporaryErrors.contains(where: text.contains) ? .noLeader : nil
    }

    /// True if the object changed since it was read. The engine reports this with status 500.
    var isConflict: Bool { status >= 400 && message.contains("update out of sequence") }
}

enum SwarmManagerProblem: Hashable, Sendable {
    case notManager
    /// The manager waits for the unlock key of a swarm with autolock.
    case locked
    /// A leader election is in progress, or the managers have no quorum.
    case noLeader

    func message(_ manager: String) -> String {
        switch self {
        case .notManager: "\(manager) is not a manager of a swarm: name managers in swarm.via"
        case .locked: "\(manager) is locked: run `docker swarm unlock` there"
        case .noLeader: "\(manager) knows no leader: a majority of the managers must be up"
        }
    }
}

/// Another client changed the object. The caller must read it again before the next write.
struct SwarmUpdateConflictError: Error {}
