extension DockerResponse {
    /// What a refusal says of the manager that was asked; nil where another one would answer alike.
    ///
    /// The codes are too coarse to tell, so the engine's words do (Docker 20.10 to 29).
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

    /// Somebody wrote in between: the engine says so with a status of 500.
    var isConflict: Bool { status >= 400 && message.contains("update out of sequence") }
}

enum SwarmManagerProblem: Hashable, Sendable {
    case notManager
    /// Waits for the key of a swarm whose managers lock themselves.
    case locked
    /// An election, or no majority.
    case noLeader

    func message(_ manager: String) -> String {
        switch self {
        case .notManager: "\(manager) is not a manager of a swarm: name managers in swarm.via"
        case .locked: "\(manager) is locked: run `docker swarm unlock` there"
        case .noLeader: "\(manager) knows no leader: a majority of the managers must be up"
        }
    }
}

/// Somebody wrote in between: read again, then write again.
struct SwarmUpdateConflictError: Error {}
