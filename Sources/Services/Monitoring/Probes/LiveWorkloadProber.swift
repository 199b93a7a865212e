package import Availability
import ClusterModel
package import Config
import Foundation
import HTTP
import NIOCore
import NIOPosix
import Synchronization

/// Looks at workloads from this machine, or from where a node stands.
package struct LiveWorkloadProber: WorkloadProber {
    /// How a look ended.
    enum Outcome {
        case good, failed, missed
    }

    private let web: HTTPOptions
    private let passage: ProbeTunnels?
    private let api: (@Sendable () async throws -> Bool)?
    private let reasons: ProbeFailureLogger

    /// - Parameters:
    ///   - passage: for probes that go through a node.
    ///   - authorities: a file of certificate authorities that servers may have besides the machine's.
    ///   - api: asks the cluster's API whether it is ready; one that does not answer throws.
    ///   - note: told why probes fail, once for each reason.
    package init(
        passage: ProbeTunnels? = nil,
        authorities: String? = nil,
        api: (@Sendable () async throws -> Bool)? = nil,
        note: @escaping @Sendable (String) -> Void = { _ in }
    ) {
        self.api = api
        reasons = ProbeFailureLogger(note: note)
        web = .probing(trusting: authorities)
        self.passage = passage
    }

    package func shutdown() async throws {
        try await passage?.shutdown()
    }

    package func look(_ probe: ProbeSettings) async throws -> ProbeResult {
        if let node = probe.via {
            guard let passage, try await passage.isOpen(to: node) else { return .missed }
            return try await Self.measured { try await passage.look(probe, from: node) }
        }
        return try await Self.measured { try await straight(probe) }
    }

    private func straight(_ probe: ProbeSettings) async throws -> Outcome {
        do {
            switch probe.target {
            case .http(let url, let statuses, let body):
                let answers = try await Self.within(probe.timeout) {
                    try await HTTPProbe(url: url, statuses: statuses, body: body).holds(by: web)
                }
                return answers == true ? .good : .failed
            case .tcp(let host, let port):
                try await Self.connect(to: host, port, within: probe.timeout)
                return .good
            case .command(let script):
                return try await LocalCommand.failure(of: script, variables: [:], timeout: probe.timeout) == nil
                    ? .good : .failed
            case .api:
                guard let api else { return .missed }
                return try await Self.within(probe.timeout) { try await api() } == true ? .good : .failed
            case .prometheus: return .missed
            }
        } catch is CancellationError {
            throw CancellationError()
        } catch {
            if case .command = probe.target { return .missed }
            if Self.isOurFault(error) { return .missed }
            reasons.tell(probe, ConnectionErrorMessage(error, to: probe.place).map { "\($0)" } ?? "\(error)")
            return .failed
        }
    }

    private static func connect(to host: String, _ port: Int, within limit: Duration) async throws {
        let channel = try await ClientBootstrap(group: MultiThreadedEventLoopGroup.singleton)
            .connectTimeout(.milliseconds(limit.milliseconds)).connect(host: host, port: port).get()
        try await channel.close()
    }

    /// What says that this machine could not look, and nothing of the other side.
    private static func isOurFault(_ error: any Error) -> Bool {
        let ours = [EMFILE, ENFILE, ENOMEM, ENOBUFS, EADDRNOTAVAIL, ENETDOWN, ENETUNREACH]
        switch error {
        case let error as IOError: return ours.contains(error.errnoCode)
        case HTTPError.notConnected(let code): return ours.contains(code)
        case let error as NIOConnectionError:
            return !error.connectionErrors.isEmpty && error.connectionErrors.allSatisfy { isOurFault($0.error) }
        default: return false
        }
    }

    private static func measured(_ body: () async throws -> Outcome) async throws -> ProbeResult {
        let begun = ContinuousClock.now
        switch try await body() {
        case .good: return .good(begun.duration(to: .now))
        case .failed: return .failed
        case .missed: return .missed
        }
    }

    /// Nil where it takes longer.
    static func within<Value: Sendable>(
        _ limit: Duration,
        _ body: @escaping @Sendable () async throws -> Value
    ) async throws -> Value? {
        try await withThrowingTaskGroup(of: Value?.self) { group in
            group.addTask { try await body() }
            group.addTask {
                try await ContinuousClock().sleep(for: limit)
                return nil
            }
            defer { group.cancelAll() }
            return try await group.next() ?? nil
        }
    }
}

/// Says why probes fail, once for each reason.
private final class ProbeFailureLogger: Sendable {
    private let told = Mutex<Set<String>>([])
    private let note: @Sendable (String) -> Void

    init(note: @escaping @Sendable (String) -> Void) { self.note = note }

    func tell(_ probe: ProbeSettings, _ reason: String) {
        let line = "probe \(probe.workload) \(probe.name) fails: \(reason)"
        if told.withLock({ $0.insert(line).inserted }) { note(line) }
    }
}

extension ProbeSettings {
    /// Where it looks, for messages.
    fileprivate var place: String {
        switch target {
        case .http(let url, _, _): url
        case .tcp(let host, let port): "\(host):\(port)"
        case .command, .prometheus, .api: name
        }
    }
}
