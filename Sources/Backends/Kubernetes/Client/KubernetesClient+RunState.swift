package import BackendAPI
import Foundation
import Support

/// Stores the state of a run in the ConfigMap `kube-system/evenkeel-campaign`, so that Evenkeel on another computer can
/// continue the run.
extension KubernetesClient: RunStateStore {
    private static let name = "evenkeel-campaign"
    /// The ConfigMap key for the run's state, compressed with gzip. A ConfigMap holds only 1 MiB. Without compression,
    /// the plan and the state for 5,000 nodes would not fit.
    private static let key = "campaign.gz"
    /// The ConfigMap key under which older Evenkeel versions stored the run's state, without compression.
    private static let plainKey = "campaign"

    package var location: String { "configmap kube-system/\(Self.name)" }

    package func loadRunState() async throws -> StoredRunState? {
        try await retryPolicy.run { try await self.readRunState() }
    }

    package func storeRunState(_ text: String, replacing version: String?) async throws -> String? {
        guard let packed = tryOrLog({ try Gzip.compress(Array(text.utf8)) }) else {
            throw ClusterAPIError.refused("zlib packs nothing")
        }
        let request = EvenkeelConfigMap(name: Self.name, version: version, binaryData: [Self.key: Data(packed)])
            .writeRequest
        return try await retryPolicy.run {
            let answer = try await self.transport.exchange(request)
            if answer.isSuccess {
                return try answer.read(for: request, at: self.transport.server) { try EvenkeelConfigMap(json: &$0) }
                    .version
            }
            let status = APIStatus(answer)
            guard status.code == 409 || status.code == 404 else {
                throw status.failure(request, at: self.transport.server)
            }
            // An earlier attempt of this write may have succeeded, although its response was lost. That also causes a
            // conflict. So if the stored text equals the new text, treat the write as successful.
            guard let present = try await self.readRunState(), present.text == text else { return nil }
            return present.version
        }
    }

    private func readRunState() async throws -> StoredRunState? {
        try await storedConfigMap(Self.name).map { map in
            // Data that cannot be decompressed becomes empty text, which is never a valid run state.
            let packed = map.binaryData[Self.key].map { data in tryOrLog { try Gzip.decompress(Array(data)) } ?? [] }
            let text = packed.map { String(decoding: $0, as: UTF8.self) } ?? map.data[Self.plainKey] ?? ""
            return StoredRunState(text: text, version: map.version ?? "")
        }
    }
}
