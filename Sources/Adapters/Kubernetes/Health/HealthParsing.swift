import BackendAPI
import ClusterModel

extension HealthCheckOutcome {
    /// Parses a line of `/readyz?verbose`, for example `[+]ping ok` or `[-]etcd failed: reason withheld`.
    init?(line: some StringProtocol) {
        guard line.hasPrefix("[+]") || line.hasPrefix("[-]") else { return nil }
        self.init(name: String(line.dropFirst(3).prefix { $0 != " " }), isPassed: line.hasPrefix("[+]"))
    }
}

/// Parses the size of etcd's database from API server metrics. The metric's name depends on the server's version.
enum EtcdSizeMetric {
    private static let names = [
        "apiserver_storage_size_bytes{", "apiserver_storage_db_total_size_in_bytes{", "etcd_db_total_size_in_bytes{",
    ]

    static func bytes(metric line: String) -> Int64? {
        guard names.contains(where: line.hasPrefix), let value = line.split(separator: " ").last else { return nil }
        return Double(value).flatMap { Int64(exactly: $0.rounded()) }
    }
}

extension DeprecatedAPI {
    /// Reads a line of the server's metric `apiserver_requested_deprecated_apis`.
    init?(metric line: String) {
        guard line.hasPrefix("apiserver_requested_deprecated_apis{"), !line.hasSuffix(" 0") else { return nil }
        func label(_ name: String) -> String {
            guard let start = line.firstRange(of: "\(name)=\"") else { return "" }
            return String(line[start.upperBound...].prefix { $0 != "\"" })
        }
        let group = label("group")
        let version = label("version")
        let resource = label("resource")
        guard !resource.isEmpty else { return nil }
        self.init(
            name: "\(group.isEmpty ? version : "\(group)/\(version)") \(resource)",
            removedIn: label("removed_release")
        )
    }
}
