import Availability
package import BackendAPI
import ClusterModel
import Config
import NodeAPI
package import Rollout
package import Support

/// Connects from this computer to the external addresses of Services, so that a run without `probes` notices when no
/// client gets through.
package actor ExternalAddressObserver: ServiceObserver {
    package nonisolated let kind = ServiceObservation.Kind.externalAddress
    private let list: @Sendable () async throws -> [ExternalAddress]
    private let prober: any WorkloadProber
    private let time: any WallClock
    /// Nil before the first round.
    private var addresses: [ExternalAddress]?
    private var answered: Set<ExternalAddress> = []
    /// When each address has failed that has never answered.
    private var failures: [ExternalAddress: [Instant]] = [:]

    private static let maxAddresses = 256
    /// This computer might have no route to an address. Each round would then wait for its timeout.
    private static let pauseOfSilentAddress: Duration = .seconds(30)

    package init(
        prober: any WorkloadProber = DefaultWorkloadProber(),
        time: any WallClock,
        list: @escaping @Sendable () async throws -> [ExternalAddress]
    ) { (self.list, self.prober, self.time) = (list, prober, time) }

    package func observe() async throws -> [ServiceObservation: ServiceObservation.Answer] {
        if addresses == nil { addresses = Array(try await list().prefix(Self.maxAddresses)) }
        let all = addresses ?? []
        let results = try await all.concurrentMap(limit: 64) { try await self.answer(of: $0) }
        var answers = Array(zip(all, results))
        // A team might have deleted a Service, or changed its port.
        if answers.contains(where: { $1 != .works && answered.contains($0) }), let current = await tryOrLog(list) {
            answers.removeAll { !current.contains($0.0) }
            addresses = answers.map(\.0)
        }
        return Dictionary(answers.map { (Self.observation(of: $0), $1) }) { first, _ in first }
    }

    private func answer(of address: ExternalAddress) async throws -> ServiceObservation.Answer {
        let failure = ServiceObservation.Answer.fails("the address is unreachable from this host")
        if let times = failures[address], times.count > 1, time.now < times[times.count - 1] + Self.pauseOfSilentAddress
        {
            return failure
        }
        let target = AvailabilityProbeSettings.ProbeMethod.tcp(host: address.endpoint.host, port: address.endpoint.port)
        let result = try await prober.runProbe(.init(workload: address.service, name: "tcp", target: target))
        if case .good = result {
            answered.insert(address)
            failures[address] = nil
            return .works
        }
        if !answered.contains(address) { failures[address] = failures[address, default: []].suffix(1) + [time.now] }
        return result == .failed ? failure : .noData("Evenkeel could not run its TCP connection test")
    }

    private static func observation(of address: ExternalAddress) -> ServiceObservation {
        let (host, port) = (address.endpoint.host, address.endpoint.port)
        let name = host.isIPv6 ? "[\(host)]:\(port)" : "\(host):\(port)"
        var observation = ServiceObservation(.externalAddress, name: name, source: "operator", service: address.service)
        observation.selector = address.selector
        return observation
    }
}
