package import BackendAPI
import ClusterModel

extension ECSCluster: LeaseCapableBackend {
    package var leaseStore: any LeaseStore { ECSLeaseStore(cluster: self) }
}

/// Stores Evenkeel's cluster lock in a tag of the ECS cluster. Like a Lease, the tag has a holder, an acquire time, a
/// renew time and a duration.
private struct ECSLeaseStore: LeaseStore {
    private static let tag = "evenkeel-lease"

    let cluster: ECSCluster
    /// ECS has no conditional write for tags. So Evenkeel reads its lock tag again after this delay, to detect another
    /// writer.
    let recheckDelay: Duration? = .seconds(2)

    /// Reads Evenkeel's cluster lock from a tag on the ECS cluster.
    ///
    /// - Returns: the lock, if any, and the cluster's ARN.
    func read() async throws -> (terms: LeaseRecord?, stored: String) {
        let seen = try await cluster.describe()
        let parts = seen.tags?.first { $0.key == Self.tag }?.value?.split(separator: " ").map(String.init) ?? []
        guard parts.count == 4, let acquired = Instant(text: parts[1]), let renewed = Instant(text: parts[2]),
            let seconds = Int(parts[3])
        else { return (nil, seen.clusterArn) }
        let holder = Self.unescaped(parts[0])
        return (
            LeaseRecord(holder: holder, acquired: acquired, renewed: renewed, duration: .seconds(seconds)),
            seen.clusterArn
        )
    }

    func write(_ terms: LeaseRecord, over arn: String) async throws {
        let times = [terms.acquired, terms.renewed].compactMap { $0?.description }
        let fields = [Self.escaped(terms.holder)] + times + ["\(terms.duration.components.seconds)"]
        let tag = ECSTag(key: Self.tag, value: fields.joined(separator: " "))
        try await cluster.api.perform("TagResource", ECSRequest(resourceArn: arn, tags: [tag]))
    }

    func clear(_ arn: String) async throws {
        try await cluster.api.perform("UntagResource", ECSRequest(resourceArn: arn, tagKeys: [Self.tag]))
    }

    /// No retry is needed here: each request has its own retries, and writes never conflict.
    func retrying<Value>(_ body: () async throws -> Value) async throws -> Value { try await body() }

    /// Escapes text for a tag, which allows only letters, digits, spaces and `_.:/=+-@`. Each escaped byte becomes `=`
    /// and two hexadecimal digits.
    private static func escaped(_ text: String) -> String {
        text.utf8.map { byte in
            let character = Character(UnicodeScalar(byte))
            let isAllowed = byte < 128 && (character.isLetter || character.isNumber || "_.:/+-@".contains(character))
            return isAllowed ? String(character) : "=" + (byte < 16 ? "0" : "") + String(byte, radix: 16)
        }
        .joined()
    }

    private static func unescaped(_ text: String) -> String {
        var bytes: [UInt8] = []
        var rest = Array(text.utf8)[...]
        while let byte = rest.popFirst() {
            if byte == UInt8(ascii: "="), let code = UInt8(String(decoding: rest.prefix(2), as: UTF8.self), radix: 16) {
                bytes.append(code)
                rest = rest.dropFirst(2)
            } else {
                bytes.append(byte)
            }
        }
        return String(decoding: bytes, as: UTF8.self)
    }
}
