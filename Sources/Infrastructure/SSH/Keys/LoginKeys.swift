// What a login can try: certificates, the keys of agents, the files of keys.
import NIOCore

/// The credentials of one login, with the agents that answer. Close it after the login.
struct LoginKeys: Sendable {
    /// An agent that answers.
    private struct OpenAgent: Sendable {
        let connection: NIOLoopBound<AgentConnection>
        var held: [AgentKey] = []
        /// Those that may be offered by themselves, in this order.
        var offered: [AgentKey] = []
    }

    private let credentials: Credentials
    private let loop: any EventLoop
    private var agents: [OpenAgent] = []
    /// What cannot be tried, for messages.
    private(set) var notes: [String]

    /// Asks the agents for their keys. One that does not answer is only noted.
    ///
    /// - Parameter limit: for each answer.
    init(_ credentials: Credentials, on loop: any EventLoop, limit: Duration) async {
        (self.credentials, self.loop, notes) = (credentials, loop, credentials.notes)
        for (path, only) in credentials.agents {
            do throws(AgentFailure) {
                var agent = OpenAgent(connection: try await AgentConnection.open(path, on: loop, limit: limit))
                agents.append(agent)
                agent.held = try await Self.identities(of: agent.connection, on: loop, limit: limit)
                agent.offered = Self.choice(agent.held, only: only, known: credentials.keys)
                agents[agents.count - 1] = agent
            } catch { notes.append("agent (\(path): \(error))") }
        }
    }

    func close() {
        for agent in agents { loop.execute { agent.connection.value.close() } }
    }

    /// Keys that were asked for by name come first: servers take few attempts (`MaxAuthTries`, sshd_config(5)).
    private static func choice(_ held: [AgentKey], only: [HostKey]?, known: [SSHPrivateKey]) -> [AgentKey] {
        let usable = held.filter { key in key.isSupported && only?.contains(key.subject) ?? true }
        let asked = known.compactMap(\.publicKey)
        return usable.filter { asked.contains($0.subject) } + usable.filter { !asked.contains($0.subject) }
    }

    private static func identities(
        of agent: NIOLoopBound<AgentConnection>,
        on loop: any EventLoop,
        limit: Duration
    ) async throws(AgentFailure) -> [AgentKey] {
        let tooLate = loop.scheduleTask(in: TimeAmount(limit)) { agent.value.close() }
        defer { tooLate.cancel() }
        do {
            return try await loop.flatSubmit {
                agent.value.identities() ?? loop.makeFailedFuture(AgentFailure.unreachable("it closed the connection"))
            }.get()
        } catch { throw error as? AgentFailure ?? .unreachable("\(error)") }
    }

    /// The keys in the order in which they are tried. To be called on the event loop.
    ///
    /// - Parameter goOn: called when an agent has signed.
    func candidates(goOn: @escaping () -> Void) -> [Login.Candidate] {
        var candidates: [Login.Candidate] = []
        var offered: Set<HostKey> = []
        for certificate in credentials.certificates where offered.insert(certificate.shown).inserted {
            let files = credentials.keys.lazy.compactMap { Login.Candidate(certificate, for: $0) }
            let held = agents.lazy.flatMap { agent in
                agent.held.filter { $0.publicKey == certificate.subject }.map { key in
                    Login.Candidate.agent(AgentSigner(key, agent.connection.value, as: certificate, goOn: goOn))
                }
            }
            if let candidate = files.first ?? held.first { candidates.append(candidate) }
        }
        for agent in agents {
            for key in agent.offered where offered.insert(key.publicKey).inserted {
                candidates.append(.agent(AgentSigner(key, agent.connection.value, goOn: goOn)))
            }
        }
        for key in credentials.keys where key.publicKey.map({ offered.insert($0).inserted }) ?? true {
            candidates.append(Login.Candidate(key))
        }
        return candidates
    }
}
