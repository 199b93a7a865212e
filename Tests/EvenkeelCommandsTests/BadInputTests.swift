import ArgumentParser
import ClusterModel
import Foundation
import Playbooks
import Terminal
import TestSupport
import Testing

@testable import EvenkeelCommands

/// What cannot work: one line on standard error that says what, where and what to do, nothing on standard output, the
/// documented exit code, and nothing changed.
struct BadInputTests {
    struct Case: Sendable, CustomTestStringConvertible {
        var testDescription: String
        var arguments: [String]
        /// Beside what every case finds in its folder.
        var files: [String: String] = [:]
        var status: Int32 = 1
        /// All of these are in the line.
        var clues: [String]

        init(
            _ name: String,
            _ arguments: String,
            files: [String: String] = [:],
            status: Int32 = 1,
            says clues: String...
        ) {
            testDescription = name
            self.arguments = arguments.split(separator: " ").map(String.init)
            (self.files, self.status, self.clues) = (files, status, clues)
        }
    }

    private static func kubeconfig(server: String = "http://127.0.0.1:1", current: Bool = true) -> String {
        """
        apiVersion: v1
        kind: Config
        clusters: [{name: lab, cluster: {server: "\(server)"}}]
        users: [{name: ops, user: {}}]
        contexts: [{name: lab, context: {cluster: lab, user: ops}}]
        \(current ? "current-context: lab" : "")

        """
    }

    private static let playbook = """
        name: patch
        inputs:
          PACKAGE: {required: true, description: what to install}
          TOKEN: {secret: true}
        steps:
          - {name: install, run: "true"}

        """

    static let snapshots = [
        Case(
            "a missing file",
            "plan maintenance --snapshot gone.json",
            says: "gone.json",
            "no such file",
            "kubectl get"
        ),
        Case(
            "an empty file",
            "plan maintenance --snapshot e.json",
            files: ["e.json": ""],
            says: "e.json",
            "empty",
            "kubectl"
        ),
        Case(
            "truncated JSON",
            "plan maintenance --snapshot t.json",
            files: ["t.json": #"{"kind": "List", "items": [{"kind": "Node", "metadata": {"#],
            says: "t.json",
            "write it anew"
        ),
        Case(
            "no JSON at all",
            "plan maintenance --snapshot n.json",
            files: ["n.json": "NAME STATUS\n"],
            says: "n.json",
            "table for people"
        ),
        Case("a folder without JSON", "plan maintenance --snapshot empty", says: "empty", "no *.json"),
        Case(
            "a snapshot without nodes",
            "plan maintenance --snapshot l.json",
            files: ["l.json": #"{"kind": "List", "items": []}"#],
            says: "l.json",
            "no nodes"
        ),
        Case("nothing on standard input", "plan maintenance --snapshot -", says: "standard input", "empty"),
    ]

    static let reaching = [
        Case("no kubeconfig", "plan maintenance --kubeconfig gone.conf", says: "gone.conf", "--kubeconfig"),
        Case("none in the environment", "plan maintenance", says: "/nonexistent/kubeconfig", "--kubeconfig"),
        Case(
            "no current-context",
            "plan maintenance --kubeconfig k.conf",
            files: ["k.conf": kubeconfig(current: false)],
            says: "k.conf",
            "current-context",
            "--context",
            "lab"
        ),
        Case(
            "an unknown context",
            "plan maintenance --kubeconfig k.conf --context gone",
            files: ["k.conf": kubeconfig()],
            says: "k.conf",
            "gone",
            "lab"
        ),
        Case(
            "a kubeconfig that is none",
            "plan maintenance --kubeconfig k.conf",
            files: ["k.conf": "- [\n"],
            says: "k.conf",
            "kubectl accepts"
        ),
        Case(
            "a refused connection",
            "plan maintenance --kubeconfig k.conf",
            files: ["k.conf": kubeconfig()],
            says: "http://127.0.0.1:1",
            "refused",
            "is it up"
        ),
        Case(
            "a refused connection at the run",
            "run whole.json --kubeconfig k.conf --config ssh.yaml --state-dir runs",
            files: ["k.conf": kubeconfig()],
            says: "http://127.0.0.1:1",
            "refused",
            "is it up"
        ),
    ]

    static let plans = [
        Case("a missing plan", "run gone.json", says: "gone.json", "evenkeel plan"),
        Case("an empty plan", "run e.json", files: ["e.json": ""], says: "e.json", "empty"),
        Case(
            "a file of another kind",
            "run o.json",
            files: ["o.json": #"{"apiVersion": "v1", "kind": "Pod"}"#],
            says: "o.json",
            "Pod",
            "not a plan"
        ),
        Case(
            "a truncated plan",
            "run t.json",
            files: ["t.json": #"{"apiVersion": "evenkeel/v1", "kind": "Plan", "waves": ["#],
            says: "t.json",
            "evenkeel plan"
        ),
        Case("a plan without a playbook", "run bare.json", says: "no playbook", "--playbook"),
        Case("no known hosts", "run whole.json --config lost.yaml", says: "known_hosts", "ssh-keyscan"),
        Case("nothing recorded to report", "report --state-dir gone", says: "gone", "--state-dir"),
    ]

    static let settings = [
        Case("missing settings", "plan maintenance --snapshot shop.json --config gone.yaml", says: "gone.yaml"),
        Case(
            "a misspelt key",
            "plan maintenance --snapshot shop.json --config m.yaml",
            files: ["m.yaml": "polcy: {}\n"],
            says: "m.yaml:1",
            "polcy",
            "policy"
        ),
        Case(
            "an unknown node in the settings",
            "plan maintenance --snapshot shop.json",
            files: ["evenkeel.yaml": "nodes:\n  - match: {name: worker-9}\n    ssh: {host: 10.0.0.9}\n"],
            says: "evenkeel.yaml",
            "worker-9",
            "worker-3"
        ),
        Case("an unknown playbook", "plan maintenance --snapshot shop.json --playbook gone.yaml", says: "gone.yaml"),
        Case(
            "an unknown node in the playbook",
            "plan maintenance --snapshot shop.json --playbook n.yaml",
            files: ["n.yaml": "name: n\nnodes: [worker-33]\nsteps: [{name: a, run: b}]\n"],
            says: "n.yaml:2",
            "worker-33",
            "did you mean"
        ),
        Case(
            "a missing required input",
            "plan maintenance --snapshot shop.json --playbook p.yaml",
            files: ["p.yaml": playbook],
            says: "PACKAGE",
            "what to install",
            "PACKAGE=VALUE"
        ),
        Case(
            "a secret in the plan's command",
            "plan maintenance --snapshot shop.json --playbook p.yaml --input PACKAGE=a --input TOKEN=x",
            files: ["p.yaml": playbook],
            status: 64,
            says: "TOKEN",
            "--input-file"
        ),
    ]

    static let usage = [
        Case(
            "a bad --max-out",
            "plan maintenance --snapshot shop.json --max-out many",
            says: "many",
            "--max-out",
            "2 or 10%"
        ),
        Case("a bad version", "plan upgrade --to soon --snapshot shop.json", says: "soon", "1.36.2"),
        Case(
            "a stop without a patch",
            "plan upgrade --to 1.36.2 --through 1.35 --snapshot shop.json",
            says: "--through 1.35",
            "1.35.6"
        ),
        Case(
            "a stop beyond",
            "plan upgrade --to 1.36.2 --through 1.37.1 --snapshot shop.json",
            says: "--through 1.37.1",
            "before"
        ),
        Case(
            "a stop where all nodes are",
            "plan upgrade --to 1.36.2 --through 1.35.6 --snapshot shop.json",
            says: "--through 1.35.6",
            "leads through v1.36.2"
        ),
        Case(
            "an option without effect on a swarm",
            "plan maintenance --swarm-via m1 --rebalance",
            says: "--rebalance",
            "Docker Swarm",
            "leave it out"
        ),
        Case(
            "two clusters",
            "plan maintenance --swarm-via m1 --kubeconfig k.conf",
            says: "--swarm-via",
            "--kubeconfig"
        ),
        Case("no version", "plan upgrade --snapshot shop.json", says: "--to", "evenkeel plan upgrade --help"),
        Case("a bad selector", "plan maintenance --snapshot shop.json --selector (a)", says: "(a)", "pool=gpu"),
        Case("a bad default budget", "plan maintenance --default-budget lots", says: "lots", "--default-budget", "25%"),
        Case("a bad input", "plan maintenance --snapshot shop.json --playbook q.yaml --input x", says: "NAME=VALUE"),
        Case("an unknown option", "plan maintenance --maxout 3", says: "--maxout", "--max-out"),
        Case("an unknown command", "plna service", says: "plna", "evenkeel --help"),
        Case("both loud and silent", "run plan.json --quiet --verbose", says: "--quiet", "--verbose"),
    ].map { entry in
        var entry = entry
        entry.status = 64
        return entry
    }

    @Test(arguments: Thoroughness.cases(16, among: snapshots + reaching + plans + settings + usage))
    func `bad input is one clear line`(entry: Case) async throws {
        try await Scratch.with { scratch in
            try scratch.write(Snapshot.smallShop(), to: "shop.json")
            try scratch.write("name: q\nsteps: [{name: a, run: b}]\n", to: "q.yaml")
            try FileManager.default.createDirectory(atPath: scratch.path("empty"), withIntermediateDirectories: false)
            try scratch.write("ssh: {knownHosts: no/known_hosts}\n", to: "lost.yaml")
            try scratch.write("ssh: {knownHosts: known_hosts}\n", to: "ssh.yaml")
            try scratch.write("", to: "known_hosts")
            let tool = Tool(folder: scratch.folder)
            let plans = [("bare.json", []), ("whole.json", ["--playbook", "q.yaml"])]
            for (name, options) in plans where entry.arguments.contains(name) {
                let json = ["plan", "maintenance", "--snapshot", "shop.json", "--output", "json"]
                try scratch.write(try await tool.run(json + options).output, to: name)
            }
            for (name, text) in entry.files { try scratch.write(text, to: name) }
            let before = try scratch.contents()
            let result = try await tool.run(entry.arguments)
            #expect(result.status == .exited(entry.status))
            #expect(result.output.isEmpty, "\(result.output)")
            expectOneLine(result, entry.clues)
            #expect(try scratch.contents() == before)
        }
    }

    @Test(arguments: [
        "playbook show text", "playbook check text", "plan maintenance --snapshot shop.json --playbook text",
        "plan maintenance --snapshot shop.json --config text", "plan maintenance --kubeconfig text", "run text",
        "exec --hosts-file text -- true",
    ])
    func `a file that is not UTF-8 is refused before it can name another file`(arguments: String) async throws {
        try await Scratch.with { scratch in
            try scratch.write(Snapshot.smallShop(), to: "shop.json")
            let text = Data("# donn".utf8) + [0xE9] + Data("es\n".utf8)
            try text.write(to: URL(fileURLWithPath: scratch.path("text")))
            let result = try await Tool(folder: scratch.folder).run(arguments.split(separator: " ").map(String.init))
            #expect(result.status == .exited(1))
            #expect((result.output + result.errors).contains("is not UTF-8 text"), "\(result.errors)")
        }
    }

    @Test func `settings and playbooks may begin with a byte-order mark`() async throws {
        try await Scratch.with { scratch in
            try scratch.write(Snapshot.smallShop(), to: "shop.json")
            try scratch.write("\u{FEFF}cluster: shop\n", to: "evenkeel.yaml")
            try scratch.write("\u{FEFF}name: q\nsteps: [{name: a, run: b}]\n", to: "q.yaml")
            let result = try await Tool(folder: scratch.folder).run(
                ["plan", "maintenance", "--snapshot", "shop.json", "--playbook", "q.yaml"]
            )
            #expect(result.status == .exited(0), "\(result.errors)")
        }
    }

    @Test(arguments: [["--pace", "wave"], []])
    func `nodes are not drained ahead where waves wait for each other`(pace: [String]) throws {
        var settings = SiteSettings.default
        if pace.isEmpty { settings.policy.pace = .wave }
        let options = try RuleOptions.parse(pace + ["--drain-ahead", "2"])
        let refusal = #expect(throws: CommandFailure.self) {
            try options.rules(over: settings, from: Instant(milliseconds: 0))
        }
        #expect(refusal?.code == .usage)
        #expect(refusal?.description.contains("--pace eager") == true)
    }

    @Test(
        arguments: [
            ("swarm: {via: [m1]}", ["--rebalance"], "is for Kubernetes, and this cluster is a Docker Swarm"),
            ("swarm: {via: [m1]}", ["--steering"], "is a Docker Swarm"),
            ("swarm: {via: [m1]}", ["--jobs", "never"], ""),
            ("swarm: {via: [m1]}", ["--per-zone", "1"], ""), ("swarm: {via: [m1]}", ["--no-rebalance"], ""),
            (
                "compose: {hosts: [a]}", ["--one-zone-at-a-time"],
                "is for hosts with zones, and this cluster has Compose hosts"
            ),
            ("ecs: {cluster: shop}", ["--rebalance"], "is one of ECS"),
            ("ecs: {cluster: shop}", ["--per-zone", "1"], ""),
            ("ecs: {cluster: shop}", ["--jobs", "never"], "is for Kubernetes and Docker Swarm"),
            ("cluster: lab", ["--rebalance", "--steering"], ""),
        ] as [(String, [String], String)]
    )
    func `an option that changes nothing on this cluster is refused`(
        _ text: String,
        _ options: [String],
        _ words: String
    ) throws {
        let settings = try SiteSettings.load(file: "e.yaml", text: text)
        let (policy, site) = (try PolicyOptions<PlanFlags>.parse(options), try SiteOptions.parse([]))
        do {
            try site.requireEffect(of: policy.flags.systemOptions, settings)
            #expect(words.isEmpty)
        } catch let refusal as CommandFailure {
            #expect(!words.isEmpty && refusal.description.contains(words), "\(refusal)")
            #expect(refusal.description.hasPrefix("\(options[0]): ") && refusal.code == .usage)
        }
    }

    private func expectOneLine(_ result: Tool.Result, _ clues: [String]) {
        #expect(result.errorLines.count == 1, "\(result.errors)")
        #expect(result.errors.hasPrefix("evenkeel: "), "\(result.errors)")
        for clue in clues { #expect(result.errors.contains(clue), "\(result.errors)") }
        // Names of Swift's types are for developers.
        for word in ["Error(", "Error Domain", "IOError", "NSError", "Optional("] {
            #expect(!result.errors.contains(word), "\(result.errors)")
        }
    }
}
