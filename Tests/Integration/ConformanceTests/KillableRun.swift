import Foundation
import Testing

/// A run on some lab nodes that a test can kill and resume. Also checks what the run leaves on the nodes.
struct KillableRun {
    let lab: LabCluster
    let nodes: [String]
    private let scratch: TestTempFolder
    private let evenkeel: EvenkeelExecutable
    private let marks: String
    private let plan: String
    private let settings: String

    /// - Parameters:
    ///   - width: how many nodes may be out at once.
    ///   - options: extra options for `plan`.
    init(
        _ lab: LabCluster,
        _ nodes: [String],
        _ scratch: TestTempFolder,
        width: Int = 2,
        options: [String] = []
    ) async throws {
        self.lab = lab
        self.nodes = nodes
        self.scratch = scratch
        evenkeel = try EvenkeelExecutable()
        marks = scratch.path("marks")
        try FileManager.default.createDirectory(atPath: marks, withIntermediateDirectories: true)
        settings = try lab.writeSettings(in: scratch)
        let selector = "kubernetes.io/hostname in (\(nodes.joined(separator: ", ")))"
        let made = try await evenkeel.run(
            ["plan", "maintenance", "--playbook", try Self.writePlaybook(in: scratch, marks: marks)]
                + ["--kubeconfig", lab.kubeconfig("admin"), "--selector", selector, "--max-out", "\(width)"]
                + ["--output", "json"] + options
        )
        try #require(made.status == 0, "plan: \(made.errors)\(made.output)")
        plan = try scratch.write("plan.json", made.output)
    }

    /// Writes a playbook with two steps that append a line each time they run. The first step is slow, so kills often
    /// interrupt it.
    private static func writePlaybook(in scratch: TestTempFolder, marks: String) throws -> String {
        try scratch.write(
            "killed.yaml",
            """
            name: lab-killed
            description: Leaves a mark for each time a step takes effect.
            inputs:
              LAB_MARKS:
                description: The folder for the marks.
                default: \(marks)
            steps:
            - name: slow
              check: test -s "$LAB_MARKS/$NODE-slow"
              run: |
                sleep 0.5
                echo "$RUN_ID" >>"$LAB_MARKS/$NODE-slow"
            - name: quick
              check: test -s "$LAB_MARKS/$NODE-quick"
              run: echo "$RUN_ID" >>"$LAB_MARKS/$NODE-quick"

            """
        )
    }

    func begin(
        state: String,
        with kubeconfig: String = "admin",
        killing pause: Duration = .zero,
        after moment: @escaping (String) -> Bool
    )
        async throws -> ChildProcessCommand.KillResult
    {
        try await evenkeel.command(["run", plan] + options(state, with: kubeconfig)).run(killing: pause, after: moment)
    }

    /// - Parameter kubeconfig: use `admin-token` to have the requests recorded in the audit log.
    func resume(
        _ flags: [String] = [],
        state: String,
        with kubeconfig: String = "admin",
        killing pause: Duration = .zero,
        after moment: @escaping (String) -> Bool = { _ in false }
    ) async throws -> ChildProcessCommand.KillResult {
        let options = options(state, with: kubeconfig)
        return try await evenkeel.command(["resume"] + flags + options).run(killing: pause, after: moment)
    }

    /// The flags with which a script takes the run over.
    func fromCluster() async throws -> [String] {
        let shown = try await evenkeel.run("plan", "show", plan, "--scripts").output
        return [
            "--from-cluster", "--playbook-digest", String(try #require(shown.firstMatch(of: /Digest.*: (\w{64})/)).1),
        ]
    }

    private func options(_ state: String, with kubeconfig: String) -> [String] {
        [
            "--verbose", "--kubeconfig", lab.kubeconfig(kubeconfig), "--config", settings, "--state-dir",
            scratch.path(state),
        ]
    }

    /// Returns the journal, one line per entry. Empty if no run has started.
    func journal(state: String) async throws -> [String] {
        let status = try await evenkeel.run("status", "--state-dir", scratch.path(state), "--output", "json")
        guard let run = JSONObject(text: status.output)?.string("run") else { return [] }
        let history = try await evenkeel.run(
            "history",
            "show",
            run,
            "--state-dir",
            scratch.path(state),
            "--output",
            "json"
        )
        try #require(history.status == 0, "history: \(history.errors)")
        let chapters = try #require(JSONObject(text: "{\"chapters\":\(history.output)}")).objects("chapters")
        return chapters.flatMap { $0.objects("entries") }.map {
            "\($0.string("at") ?? "") \($0.string("text") ?? "")"
        }
    }

    func report(state: String) async throws -> JSONObject { try await evenkeel.report(in: scratch.path(state)) }

    /// Expects that each step ran once on every node, and that no cordon or annotation of the run remains.
    ///
    /// - Parameter others: the nodes that the run skipped.
    func expectDoneOnce(
        but others: Set<String> = [],
        sourceLocation: SourceLocation = #_sourceLocation
    ) async throws {
        for node in nodes where !others.contains(node) {
            for step in ["slow", "quick"] {
                let lines = (try? String(contentsOfFile: "\(marks)/\(node)-\(step)", encoding: .utf8)) ?? ""
                #expect(lines.split(separator: "\n").count == 1, "\(node), \(step)", sourceLocation: sourceLocation)
            }
        }
        for node in try await lab.request("GET", "/api/v1/nodes").objects("items").compactMap(ObservedNode.init) {
            #expect(!nodes.contains(node.name) || !node.cordoned, "\(node.name)", sourceLocation: sourceLocation)
            let left = node.annotations.filter { $0.contains("evenkeel") }
            #expect(left.isEmpty, "\(node.name): \(left)", sourceLocation: sourceLocation)
        }
    }

    func copyState(_ from: String, to other: String) throws {
        try FileManager.default.copyItem(atPath: scratch.path(from), toPath: scratch.path(other))
    }

    func loseState(_ name: String) throws { try FileManager.default.removeItem(atPath: scratch.path(name)) }
}

extension LabCluster {
    func cordonedNodes() async throws -> [String] {
        try await request("GET", "/api/v1/nodes").objects("items").compactMap(ObservedNode.init).filter(\.cordoned).map(
            \.name
        )
    }

    /// Cordons or uncordons a node as another user would.
    func cordon(_ node: String, _ isCordoned: Bool) async throws {
        let curl = curl(
            "PATCH",
            "/api/v1/nodes/\(node)",
            body: "{\"spec\":{\"unschedulable\":\(isCordoned)}}",
            type: "application/merge-patch+json"
        )
        let result = try await ChildProcessCommand("curl", curl + ["--fail"]).run()
        try #require(result.status == 0, "\(node): \(result.errors)")
    }
}
