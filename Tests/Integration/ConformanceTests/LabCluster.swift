import Foundation
import Testing

/// The test cluster that `Tests/Lab/control-plane.sh` started. The folder in `EVENKEEL_LAB` describes it.
struct LabCluster: Sendable {
    /// Nil if no lab is running. Tests that need a lab are then skipped.
    static let current = ProcessInfo.processInfo.environment["EVENKEEL_LAB"].flatMap(LabCluster.init(path:))

    let folder: URL
    let server: String
    let sshPort: Int
    let sshUser: String
    /// The address of each node, by node name.
    let addresses: [String: String]
    /// The API group and version of PDBs and evictions: `policy/v1`, or `policy/v1beta1` before Kubernetes 1.21.
    let policy: String
    /// The Kubernetes version, such as `1.34.3`.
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

    /// Returns the lab, or fails the test if none is running.
    static func required() throws -> LabCluster {
        try #require(current, "EVENKEEL_LAB names no folder of a running lab")
    }

    var nodes: [String] { addresses.keys.sorted() }

    /// Returns the path of a file in the lab's folder.
    func path(_ name: String) -> String { folder.appendingPathComponent(name).path }

    func kubeconfig(_ name: String) -> String { path("kubeconfig-\(name)") }

    /// Returns the API path of the PDBs in one namespace, or in all namespaces.
    func budgets(in namespace: String? = nil) -> String {
        "/apis/\(policy)\(namespace.map { "/namespaces/\($0)" } ?? "")/poddisruptionbudgets"
    }

    /// Returns the `curl` arguments for a request as the cluster administrator.
    func curl(_ method: String, _ resource: String, body: String? = nil, type: String = "application/json") -> [String]
    {
        var arguments = [
            "--silent", "--show-error", "--no-buffer", "--request", method, "--cacert", path("pki/ca.crt"),
            "--cert", path("pki/admin.crt"), "--key", path("pki/admin.key"),
        ]
        if let body { arguments += ["--header", "Content-Type: \(type)", "--data-binary", body] }
        return arguments + [server + resource]
    }

    /// The `curl` options that make HTTP errors and timeouts fail the request.
    private static let failFastOptions = ["--fail", "--max-time", "60"]

    /// Applies `body` to an object as a JSON merge patch.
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

    /// Sends a request and returns the response as a JSON object.
    func request(_ method: String, _ resource: String, body: String? = nil) async throws -> JSONObject {
        let result = try await ChildProcessCommand("curl", curl(method, resource, body: body) + Self.failFastOptions)
            .run()
        // A cancelled task kills its curl, which is no failure of the request.
        try Task.checkCancellation()
        try #require(result.status == 0, "\(method) \(resource): \(result.errors)")
        return try #require(JSONObject(text: result.output), "\(method) \(resource) answered no JSON object")
    }
}

/// The parent suite of all tests that use the lab. They share one cluster, so they run one at a time. The time limit
/// applies to each test.
@Suite(
    .serialized,
    .enabled(if: LabCluster.current != nil, "in the slow tests control-plane and soak"),
    .timeLimit(.minutes(5))
)
enum Conformance {}
