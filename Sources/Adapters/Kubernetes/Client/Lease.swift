import BackendAPI
import ClusterModel

/// The fields of a `coordination.k8s.io/v1` Lease that Evenkeel uses.
struct Lease: Hashable {
    var terms = LeaseRecord(holder: "", acquired: nil, renewed: nil, duration: .zero)
    /// The Lease's `resourceVersion`. Empty if the Lease does not exist yet.
    var resourceVersion = ""
    var transitions = 0

    init() {}

    init(json cursor: inout JSONCursor) throws {
        try cursor.object { cursor, key in
            switch key {
            case "metadata":
                var head = ObjectMetadata()
                try head.read(&cursor)
                resourceVersion = head.resourceVersion
            case "spec":
                let spec = try cursor.map()
                terms.holder = spec["holderIdentity"] ?? ""
                terms.duration = .seconds(spec["leaseDurationSeconds"].flatMap { Int($0) } ?? 0)
                terms.acquired = spec["acquireTime"].flatMap { Instant(text: $0) }
                terms.renewed = spec["renewTime"].flatMap { Instant(text: $0) }
                transitions = spec["leaseTransitions"].flatMap { Int($0) } ?? 0
            default: try cursor.skip()
            }
        }
    }

    var json: String {
        let condition = resourceVersion.isEmpty ? "" : ",\"resourceVersion\":\(quoted(resourceVersion))"
        let times = [("acquireTime", terms.acquired), ("renewTime", terms.renewed)].compactMap { name, instant in
            instant.map { ",\"\(name)\":\"\(Self.microTime($0))\"" }
        }
        return """
            {"apiVersion":"coordination.k8s.io/v1","kind":"Lease",\
            "metadata":{"name":"evenkeel","namespace":"kube-system"\(condition)},\
            "spec":{"holderIdentity":\(quoted(terms.holder)),"leaseDurationSeconds":\(terms.duration.components.seconds),\
            "leaseTransitions":\(transitions)\(times.joined())}}
            """
    }

    /// Formats a time as a `MicroTime`. The API requires exactly six digits for the fraction of a second.
    private static func microTime(_ instant: Instant) -> String { "\(instant)".replacing("Z", with: "000Z") }
}
