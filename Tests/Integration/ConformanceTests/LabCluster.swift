import Foundation
import Testing

/// The running cluster that `Tests/Lab/control-plane.sh` has made, as described by the folder in `EVENKEEL_LAB`.
struct LabCluster: Sendable {
    /// Nil where no lab runs, and the tests that need one are skipped.
    static let current = ProcessInfo.processInfo.environment["EVENKEEL_LAB"].flatMap(LabCluster.init(path:))

    let folder: URL
    let server: String
    let sshPort: Int
    let sshUser: String
    /// What to dial for each node, by the node's name.
    let addresses: [String: String]
    /// What this server calls the group and version of budgets and evictions: `policy/v1`, or `policy/v1beta1` before 1.21.
    let policy: String
    /// The version of Kubernetes, as `1.34.3`.
    let version: String

    private init?(path: String) {
        let folder = URL(fileURLWithPath: path, isDirectory: true)
        func text(_ name: String) -> String? {
            let text = try? String(contentsOf: folder.appendingPathComponent(name), encoding: .utf8)
            return text?.trimmingCharacters(in: .whitespacesAndNewlines)
        }
        guard let server = text("server"), let port = text("ssh_port").flatMap({ Int($0) }),
            let user = text("ssh_user"), let table = text("addresses.tsv"),
            let policy = text("policy"), let version = text("version")
        else { return nil }
        let rows = table.split(separator: "\n").map { $0.split(separator: "\t").map(String.init) }
        self.folder = folder
        self.server = server
        self.sshPort = port
        self.sshUser = user
        self.policy = policy
        self.version = version
        addresses = Dictionary(uniqueKeysWithValues: rows.filter { $0.count == 2 }.map { ($0[0], $0[1]) })
    }

    /// The lab, or a failed requirement where a test that needs it runs without.
    static func required() throws -> LabCluster {
        try #require(current, "EVENKEEL_LAB names no folder of a running lab")
    }

    var nodes: [String] { addresses.keys.sorted() }

    /// A file of the lab's folder.
    func path(_ name: String) -> String { folder.appendingPathComponent(name).path }

    func kubeconfig(_ name: String) -> String { path("kubeconfig-\(name)") }

    /// Where the budgets are, those of one namespace or all.
    func budgets(in namespace: String? = nil) -> String {
        "/apis/\(policy)\(namespace.map { "/namespaces/\($0)" } ?? "")/poddisruptionbudgets"
    }

    /// Arguments for `curl` as the cluster's administrator.
    func curl(_ method: String, _ resource: String, body: String? = nil, type: String = "application/json") -> [String]
    {
        var arguments = [
            "--silent", "--show-error", "--no-buffer", "--request", method, "--cacert", path("pki/ca.crt"),
            "--cert", path("pki/admin.crt"), "--key", path("pki/admin.key"),
        ]
        if let body { arguments += ["--header", "Content-Type: \(type)", "--data-binary", body] }
        return arguments + [server + resource]
    }

    /// An answer that does not come is a failure too.
    private static let failFastOptions = ["--fail", "--max-time", "60"]

    /// Merges `body` into an object.
    func patch(_ resource: String, _ body: String) async throws {
        let arguments = curl("PATCH", resource, body: body, type: "application/merge-patch+json")
        let result = try await ChildProcessCommand("curl", arguments + Self.failFastOptions).run()
        try #require(result.status == 0, "PATCH \(resource): \(result.errors)")
    }

    func create(_ resource: String, _ body: String) async throws {
        let result = try await ChildProcessCommand("curl", curl("POST", resource, body: body) + Self.failFastOptions)
            .run()
        try #require(result.status == 0, "POST \(resource): \(result.errors)")
    }

    /// One request, answered by a JSON object.
    func request(_ method: String, _ resource: String, body: String? = nil) async throws -> JSONObject {
        let result = try await ChildProcessCommand("curl", curl(method, resource, body: body) + Self.failFastOptions)
            .run()
        try #require(result.status == 0, "\(method) \(resource): \(result.errors)")
        return try #require(JSONObject(text: result.output), "\(method) \(resource) answered no JSON object")
    }
}

/// Everything that runs against the lab: one test at a time, since all share one cluster. The limit is each test's.
@Suite(
    .serialized,
    .enabled(if: LabCluster.current != nil, "start it with Tests/Lab/control-plane.sh"),
    .timeLimit(.minutes(5))
)
enum Conformance {}
