package import Availability
import BackendAPI
import ClusterModel
package import Config
import Foundation
import HTTP
import NIOCore
import NIOPosix
import Support
import Synchronization

/// Probes workloads from the computer that runs Evenkeel, or through a node.
package struct DefaultWorkloadProber: WorkloadProber {
    /// The outcome of a probe, without its latency.
    enum Outcome {
        case good, failed, missed

        /// A command that the shell cannot start has not asked the workload, so it counts as missed.
        init(exitCode: Int) {
            self = exitCode == 0 ? .good : ShellCommandRunner.notStartedCodes.contains(exitCode) ? .missed : .failed
        }
    }

    private let httpOptions: HTTPOptions
    private let tunnels: AvailabilityProbeSSHTunnels?
    private let api: (@Sendable () async throws -> Bool)?
    private let failureLogger: ProbeFailureLogger

    /// Creates a prober for the availability of workloads.
    ///
    /// - Parameters:
    ///   - tunnels: runs the probes that go through a node.
    ///   - authorities: a file of CA certificates to trust in addition to the system's.
    ///   - api: returns whether the cluster's API is ready. It throws as `ClusterBackend.isReady()` does.
    ///   - note: called once for each distinct reason why a probe fails or has no data.
    package init(
        tunnels: AvailabilityProbeSSHTunnels? = nil,
        authorities: String? = nil,
        api: (@Sendable () async throws -> Bool)? = nil,
        note: @escaping @Sendable (String) -> Void = { _ in }
    ) {
        self.api = api
        failureLogger = ProbeFailureLogger(note: note)
        httpOptions = .forProbes(extraCAFile: authorities)
        self.tunnels = tunnels
    }

    package func shutdown() async throws {
        try await tunnels?.shutdown()
    }

    package func runProbe(_ probe: AvailabilityProbeSettings) async throws -> ProbeResult {
        if let node = probe.via {
            guard let tunnels, try await tunnels.isOpen(to: node) else { return .missed }
            return try await Self.measured { try await tunnels.run(probe, from: node) }
        }
        return try await Self.measured { try await probeDirectly(probe) }
    }

    private func probeDirectly(_ probe: AvailabilityProbeSettings) async throws -> Outcome {
        do {
            switch probe.target {
            case .http(let url, let statuses, let body):
                let succeeded = try await MonotonicWallClock().withTimeout(probe.timeout) {
                    try await HTTPProbe(url: url, statuses: statuses, body: body).succeeds(with: httpOptions)
                }
                return succeeded == true ? .good : .failed
            case .tcp(let host, let port):
                try await Self.connect(to: host, port, within: probe.timeout)
                return .good
            case .command(let script):
                guard let failure = try await ShellCommandRunner.run(script, timeout: probe.timeout) else {
                    return .good
                }
                let outcome = failure.exitCode.map { Outcome(exitCode: $0) } ?? .failed
                if outcome == .missed { failureLogger.logNoData(probe, failure.text) }
                return outcome
            case .api:
                guard let api else { return .missed }
                return try await MonotonicWallClock().withTimeout(probe.timeout) { try await api() } == true
                    ? .good : .failed
            case .prometheus: return .missed
            }
        } catch is CancellationError {
            throw CancellationError()
        } catch ClusterAPIError.refused(let reason) {
            failureLogger.logNoData(probe, reason)
            return .missed
        } catch {
            if case .command = probe.target { return .missed }
            if Self.isLocalError(error) { return .missed }
            failureLogger.log(probe, ConnectionErrorMessage(error, to: probe.targetName).map { "\($0)" } ?? "\(error)")
            return .failed
        }
    }

    private static func connect(to host: String, _ port: Int, within limit: Duration) async throws {
        let channel = try await ClientBootstrap(group: MultiThreadedEventLoopGroup.singleton)
            .connectTimeout(.milliseconds(limit.milliseconds)).connect(host: host, port: port).get()
        try await channel.close()
    }

    /// True for errors of the computer that runs Evenkeel, such as too many open files. The probe then counts as missed
    /// (no result), not as failed.
    private static func isLocalError(_ error: any Error) -> Bool {
        let localErrors = [EMFILE, ENFILE, ENOMEM, ENOBUFS, EADDRNOTAVAIL, ENETDOWN, ENETUNREACH]
        switch error {
        case let error as IOError: return localErrors.contains(error.errnoCode)
        case HTTPError.notConnected(let code): return localErrors.contains(code)
        case let error as NIOConnectionError:
            return !error.connectionErrors.isEmpty && error.connectionErrors.allSatisfy { isLocalError($0.error) }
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
}

/// Logs each distinct reason for a probe failure once.
private final class ProbeFailureLogger: Sendable {
    private let logged = Mutex<Set<String>>([])
    private let note: @Sendable (String) -> Void

    init(note: @escaping @Sendable (String) -> Void) { self.note = note }

    func log(_ probe: AvailabilityProbeSettings, _ reason: String) {
        logOnce("the \(probe.workload) probe \u{201C}\(probe.name)\u{201D} is failing: \(reason)")
    }

    func logNoData(_ probe: AvailabilityProbeSettings, _ reason: String) {
        logOnce("the \(probe.workload) probe \u{201C}\(probe.name)\u{201D} has no data: \(reason)")
    }

    private func logOnce(_ line: String) {
        if logged.withLock({ $0.insert(line).inserted }) { note(line) }
    }
}

extension AvailabilityProbeSettings {
    /// Identifies the probe in messages: the URL or address that it checks, or else the probe's name.
    fileprivate var targetName: String {
        switch target {
        case .http(let url, _, _): url
        case .tcp(let host, let port): "\(host):\(port)"
        case .command, .prometheus, .api: name
        }
    }
}
