package import BackendAPI
import ClusterModel
import Foundation
import HTTP

extension SwarmCluster: LeasingBackend {
    package var leaseStore: any LeaseStore { SwarmLeaseStore(cluster: self) }

    /// The run that has the swarm by this client, without the machine where it is at work; nil for none.
    var holdingRun: String? { lease.fence.holder.map { String($0.prefix { $0 != " " }) } }
}

/// The swarm's lease: the labels of a config which no service uses. Each write names the version that it replaces, and two of
/// one name cannot be made.
struct SwarmLeaseStore: LeaseStore {
    private static let name = "evenkeel-lease"
    /// A config has to hold something; this cannot be changed afterwards.
    private static let content = "Its labels say which run of evenkeel has the swarm."

    let cluster: SwarmCluster
    /// How long all managers may be silent.
    var timeout = SwarmManagerClient.defaultTimeout

    func read() async throws -> (terms: LeaseRecord?, stored: JSONValue?) {
        // The filter also finds longer names.
        let configs = try await cluster.list("/configs", where: ["name": [Self.name]], timeout: timeout)
        guard let config = configs.first(where: { $0["Spec"]["Name"].text == Self.name }) else { return (nil, nil) }
        let labels = config["Spec"]["Labels"].labels
        let terms = LeaseRecord(
            holder: labels["evenkeel.holder"] ?? "",
            acquired: labels["evenkeel.acquired"].flatMap { Instant(text: $0) },
            renewed: labels["evenkeel.renewed"].flatMap { Instant(text: $0) },
            duration: .seconds(labels["evenkeel.seconds"].flatMap { Int($0) } ?? 0)
        )
        return (terms, config)
    }

    func write(_ terms: LeaseRecord, over config: JSONValue?) async throws {
        var labels: [String: JSONValue] = [
            "evenkeel.holder": .string(terms.holder),
            "evenkeel.seconds": .string("\(terms.duration.components.seconds)"),
        ]
        labels["evenkeel.acquired"] = terms.acquired.map { .string("\($0)") }
        labels["evenkeel.renewed"] = terms.renewed.map { .string("\($0)") }
        let spec = JSONValue.object([
            "Name": .string(Self.name), "Labels": .object(labels),
            "Data": .string(Data(Self.content.utf8).base64EncodedString()),
        ])
        let path = config.map { "/configs/\($0["ID"].text)/update?version=\($0["Version"]["Index"].intValue)" }
        let answer = try await cluster.api.exchange(.POST, path ?? "/configs/create", try spec.data, timeout: timeout)
        // Somebody has made it, or taken it away, since it was looked for.
        if answer.isConflict || answer.status == 409 || answer.status == 404 { throw SwarmUpdateConflictError() }
        guard answer.isSuccess else {
            throw ClusterAPIError.unexpected("the lease cannot be written: \(answer.message)")
        }
    }

    func clear(_ config: JSONValue?) async throws {
        guard let config else { return }
        let answer = try await cluster.api.exchange(.DELETE, "/configs/\(config["ID"].text)")
        guard answer.isSuccess || answer.status == 404 else {
            throw ClusterAPIError.unexpected("the lease cannot be given back: \(answer.message)")
        }
    }

    func retrying<Value>(_ body: () async throws -> Value) async throws -> Value {
        try await cluster.retryingOnConflict(body)
    }
}
