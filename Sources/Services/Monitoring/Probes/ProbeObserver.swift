import Availability
package import ClusterModel
package import Config
import LibCrypto
import NodeAPI
package import NodeAccess
package import Rollout
import Support

/// Runs each of the user's probes once, when a run asks whether the services work.
package struct ProbeObserver: ServiceObserver {
    package let kind = ServiceObservation.Kind.probe
    private let probes: [AvailabilityProbeSettings]
    private let prober: any WorkloadProber
    private let tunnels: AvailabilityProbeSSHTunnels?
    private let time: any WallClock

    /// The source of a probe without `via`. It names no computer, so it is the same after a takeover.
    private static let localSource = "operator"
    /// A failure that comes this long after the probe's timeout means that Evenkeel itself was stalled.
    private static let stallMargin = Duration.seconds(5)

    /// Returns nil if the settings have no probe that Evenkeel sends itself.
    package static func open(
        _ settings: Settings,
        _ access: SSHAccessResolver,
        in cluster: Cluster
    ) async throws -> ProbeObserver? {
        let probes = settings.probes.filter(\.isSentByEvenkeel)
        if probes.isEmpty { return nil }
        let names = Set(probes.compactMap(\.via))
        let tunnels =
            names.isEmpty
            ? nil : try await AvailabilityProbeMonitor.openTunnels(through: names, settings, access, cluster)
        let prober = DefaultWorkloadProber(tunnels: tunnels, authorities: settings.caFile)
        return ProbeObserver(probes, prober: prober, tunnels: tunnels, time: MonotonicWallClock())
    }

    init(
        _ probes: [AvailabilityProbeSettings],
        prober: any WorkloadProber,
        tunnels: AvailabilityProbeSSHTunnels? = nil,
        time: any WallClock
    ) {
        (self.probes, self.prober, self.tunnels, self.time) = (probes, prober, tunnels, time)
    }

    package func close() async { await tryOrLog { try await tunnels?.shutdown() } }

    package func observe() async throws -> [ServiceObservation: ServiceObservation.Answer] {
        let unreachable = try await unreachableNodes()
        return try await withThrowingTaskGroup(of: (ServiceObservation, ServiceObservation.Answer).self) { group in
            var answers: [ServiceObservation: ServiceObservation.Answer] = [:]
            for probe in probes {
                let observation = Self.observation(of: probe)
                if let node = probe.via, unreachable.contains(node) {
                    answers[observation] = .noData("Evenkeel cannot reach \(node), where the probe runs")
                } else {
                    group.addTask { (observation, try await answer(of: probe)) }
                }
            }
            while let (observation, answer) = try await group.next() { answers[observation] = answer }
            return answers
        }
    }

    /// Logs in before the probes start, because a probe is missed while another one still connects to the same node.
    private func unreachableNodes() async throws -> Set<String> {
        try await withThrowingTaskGroup(of: (String, Bool).self) { group in
            for node in Set(probes.compactMap(\.via)) {
                group.addTask { (node, try await tunnels?.isOpen(to: node) == true) }
            }
            var nodes: Set<String> = []
            while let (node, isOpen) = try await group.next() { if !isOpen { nodes.insert(node) } }
            return nodes
        }
    }

    private func answer(of probe: AvailabilityProbeSettings) async throws -> ServiceObservation.Answer {
        let deadline = time.now + probe.timeout + Self.stallMargin
        let result = try await prober.runProbe(probe)
        if case .good = result { return .works }
        guard result == .failed, time.now <= deadline else {
            return .noData("Evenkeel could not run the probe or get its result in time")
        }
        if case .command = probe.target { return .fails("the probe command failed or timed out") }
        return .fails("the request got an unexpected response or timed out")
    }

    private static func observation(of probe: AvailabilityProbeSettings) -> ServiceObservation {
        ServiceObservation(
            .probe,
            name: "\(probe.workload) \(nameWithoutSecrets(of: probe))",
            source: probe.via ?? localSource,
            service: probe.workload
        )
    }

    /// A command without a `name` is named by its first line, which might have a password. The cluster gets a copy of
    /// the names, so a short digest stands for that line.
    private static func nameWithoutSecrets(of probe: AvailabilityProbeSettings) -> String {
        guard case .command(let script) = probe.target, script.split(separator: "\n").first == probe.name[...] else {
            return probe.name
        }
        let digest = SHA256.digest(of: probe.name.utf8).prefix(3).reduce(0) { $0 << 8 | Int($1) }
        return "command-\(String(digest, radix: 16))"
    }
}
