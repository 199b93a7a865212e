import Foundation
import Testing

/// Runs the built `evenkeel` executable as a user would.
struct EvenkeelExecutable: Sendable {
    let executable: String

    /// Uses the executable in `EVENKEEL_BINARY`, or else the one in the folder of the test binary.
    init() throws {
        let given = ProcessInfo.processInfo.environment["EVENKEEL_BINARY"]
        let tests = URL(fileURLWithPath: "/proc/self/exe").resolvingSymlinksInPath()
        executable = given ?? tests.deletingLastPathComponent().appendingPathComponent("evenkeel").path
        try #require(
            FileManager.default.isExecutableFile(atPath: executable),
            "there is no \(executable): build it, or name it in EVENKEEL_BINARY"
        )
    }

    /// Runs `evenkeel` without access to the current user's configuration.
    func run(_ arguments: String...) async throws -> ChildProcessCommand.Result { try await run(arguments) }

    func run(_ arguments: [String]) async throws -> ChildProcessCommand.Result { try await command(arguments).run() }

    /// Returns the JSON report of the last run in the state folder `state`.
    func report(in state: String) async throws -> JSONObject {
        let result = try await run("report", "--state-dir", state, "--output", "json")
        try #require(result.status == 0, "report: \(result.errors)")
        return try #require(JSONObject(text: result.output), "report printed no JSON")
    }

    func command(_ arguments: [String]) -> ChildProcessCommand {
        let environment = ["KUBECONFIG": "/nonexistent", "HOME": "/nonexistent", "NO_COLOR": "1"]
        return ChildProcessCommand(executable, arguments, environment: environment)
    }
}

extension LabCluster {
    /// Writes the settings for SSH access to the lab's nodes, and returns the file's path.
    func writeSettings(in scratch: TestTempFolder) throws -> String {
        let hosts = nodes.compactMap { node in
            addresses[node].map { "- match: {name: \(node)}\n  ssh: {host: \($0)}" }
        }
        return try scratch.write(
            "evenkeel.yaml",
            """
            cluster: lab
            ssh:
              user: \(sshUser)
              port: \(sshPort)
              identity: \(path("id_ed25519"))
              knownHosts: \(path("known_hosts"))
              become: none
            nodes:
            \(hosts.joined(separator: "\n"))

            """
        )
    }

    /// Writes a playbook that appends one line to a file in `marks` each time a node is maintained.
    func writePlaybook(in scratch: TestTempFolder, marks: String) throws -> String {
        try scratch.write(
            "service.yaml",
            """
            name: lab-service
            description: Leaves a mark for each service.
            inputs:
              LAB_MARKS:
                description: The folder for the marks.
                default: \(marks)
            steps:
            - name: mark
              run: echo "$RUN_ID" >>"$LAB_MARKS/$NODE"
              verify: test -s "$LAB_MARKS/$NODE"

            """
        )
    }

    /// Returns everything in the cluster that a run could change, as text. Heartbeats do not affect the result.
    func fingerprint() async throws -> [String] {
        var lines: [String] = []
        for node in try await request("GET", "/api/v1/nodes").objects("items") {
            let metadata = node.object("metadata")
            let name = metadata.string("name") ?? ""
            lines.append("node \(name) \(node.object("spec").text) \(metadata.object("annotations").text)")
        }
        for pod in try await request("GET", "/api/v1/pods").objects("items") {
            let metadata = pod.object("metadata")
            lines.append("pod \(metadata.string("uid") ?? "") \(metadata.has("deletionTimestamp"))")
        }
        for lease in try await request("GET", "/apis/coordination.k8s.io/v1/leases").objects("items") {
            let metadata = lease.object("metadata")
            lines.append("lease \(metadata.string("namespace") ?? "") \(metadata.string("name") ?? "")")
        }
        return lines.sorted()
    }
}
