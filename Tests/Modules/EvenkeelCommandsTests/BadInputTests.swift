import ArgumentParser
import ClusterModel
import Config
import Foundation
import TestSupport
import Testing

@testable import EvenkeelCommands
@testable import Operations

/// Checks that bad input gives the documented exit code and changes nothing. The only output is one line on standard
/// error with the problem, its location and the fix.
struct BadInputTests {
    /// Command lines, each with the texts that its error message must contain.
    private typealias ExpectedErrorTable = KeyValuePairs<String, [String]>

    struct BadInputCase: Sendable, CustomTestStringConvertible {
        var line: String
        var status: Int32
        var clues: [String]

        var testDescription: String { line }
    }

    private static let kubeconfig = """
        apiVersion: v1
        kind: Config
        clusters: [{name: lab, cluster: {server: "http://127.0.0.1:1"}}]
        users: [{name: ops, user: {}}]
        contexts: [{name: lab, context: {cluster: lab, user: ops}}]

        """

    private static let playbook = """
        name: patch
        inputs:
          PACKAGE: {required: true, description: what to install}
          TOKEN: {secret: true}
        steps: [{name: install, run: "true"}]
        """

    /// The files in each test folder, in addition to the sample cluster.
    private static let files: [String: String] = [
        "blank.json": "", "table.json": "NAME STATUS\n", "bare-list.json": #"{"kind": "List", "items": []}"#,
        "cut.json": #"{"kind": "List", "items": [{"kind": "Node", "metadata": {"#,
        "object.json": #"{"apiVersion": "v1", "kind": "Pod"}"#,
        "cut-plan.json": #"{"apiVersion": "evenkeel/v1", "kind": "Plan", "waves": ["#,
        "k.conf": kubeconfig + "current-context: lab\n", "undecided.conf": kubeconfig, "broken.conf": "- [\n",
        "known_hosts": "", "ssh.yaml": "ssh: {knownHosts: known_hosts}\n",
        "lost.yaml": "ssh: {knownHosts: no/known_hosts}\n", "misspelt.yaml": "polcy: {}\n", "inputs.yaml": playbook,
        "stranger.yaml": "name: n\nnodes: [worker-33]\nsteps: [{name: a, run: b}]\n",
        "hosts": "127.0.79.1\n", "nobody": "# none\n\n", "logins": "a # the first\nops@b\n", "ports": "b:22\n",
        "pairs": "a b\n",
    ]

    private static let plan = "plan maintenance"
    private static let shop = "plan maintenance --snapshot shop.json"
    private static let upgrade = "plan upgrade --snapshot shop.json"
    private static let exec = "exec --hosts-file hosts"
    private static let report = "report --state-dir state"

    private static let planFailures: ExpectedErrorTable = [
        "\(plan) --snapshot gone.json": ["gone.json", "not found", "kubectl get"],
        "\(plan) --snapshot blank.json": ["blank.json", "empty", "kubectl"],
        "\(plan) --snapshot cut.json": ["cut.json", "recreate the snapshot"],
        "\(plan) --snapshot table.json": ["table.json", "expected JSON or YAML, found kubectl table output"],
        "\(plan) --snapshot hollow": ["hollow", "no *.json"],
        "\(plan) --snapshot bare-list.json": ["bare-list.json", "no nodes"],
        "\(plan) --snapshot -": ["standard input", "empty"],
        "\(plan) --kubeconfig gone.conf": ["gone.conf", "--kubeconfig"],
        plan: ["/nonexistent/kubeconfig", "--kubeconfig"],
        "\(plan) --kubeconfig undecided.conf": ["undecided.conf", "current-context", "--context", "lab"],
        "\(plan) --kubeconfig k.conf --context gone": ["k.conf", "gone", "lab"],
        "\(plan) --kubeconfig broken.conf": ["broken.conf", "kubectl accepts"],
        "\(plan) --kubeconfig k.conf": ["http://127.0.0.1:1", "refused", "that the API server is up"],
        "run whole.json --kubeconfig k.conf --config ssh.yaml --state-dir runs": [
            "http://127.0.0.1:1", "refused", "that the API server is up",
        ],
        "run gone.json": ["gone.json", "evenkeel plan"],
        "run blank.json": ["blank.json", "empty"],
        "run object.json": ["object.json", "Pod", "expected a plan"],
        "run cut-plan.json": ["cut-plan.json", "evenkeel plan"],
        "run bare.json": ["no playbook", "--playbook"],
        "run whole.json --config lost.yaml": ["known_hosts", "ssh-keyscan"],
        "report --state-dir gone": ["gone", "--state-dir"],
        "\(shop) --config gone.yaml": ["gone.yaml"],
        "\(shop) --config misspelt.yaml": ["misspelt.yaml:1", "polcy", "policy"],
        shop: ["evenkeel.yaml", "worker-9", "worker-3"],
        "\(shop) --playbook gone.yaml": ["gone.yaml"],
        "\(shop) --playbook stranger.yaml": ["stranger.yaml:2", "worker-33", "did you mean"],
        "\(shop) --playbook inputs.yaml": ["PACKAGE", "what to install", "PACKAGE=VALUE"],
    ]

    private static let planUsage: ExpectedErrorTable = [
        "\(shop) --playbook inputs.yaml --input PACKAGE=a --input TOKEN=x": ["TOKEN", "--input-file"],
        "\(shop) --max-out many": ["many", "--max-out", "2 or 10%"],
        "\(upgrade) --to soon": ["soon", "1.36.2"],
        "\(upgrade) --to 1.36.2 --through 1.35": ["--through 1.35", "1.35.6"],
        "\(upgrade) --to 1.36.2 --through 1.37.1": [
            "--through 1.37.1", "this version must be from an earlier minor release",
        ],
        "\(upgrade) --to 1.36.2 --through 1.35.6 --through 1.35.7": ["--through 1.35.7", "is already specified"],
        "\(plan) --swarm-via m1 --rebalance": ["--rebalance", "Docker Swarm", "remove this option"],
        "\(plan) --swarm-via m1 --kubeconfig k.conf": ["--swarm-via", "--kubeconfig"],
        upgrade: ["--to", "evenkeel plan upgrade --help"],
        "\(shop) --selector (a)": ["(a)", "pool=gpu"],
        "\(plan) --default-budget lots": ["lots", "--default-budget", "25%"],
        "\(shop) --playbook patch.yaml --input x": ["NAME=VALUE"],
        "\(plan) --maxout 3": ["--maxout", "--max-out"],
        "plna service": ["plna", "evenkeel --help"],
        "run plan.json --quiet --verbose": ["--quiet", "--verbose"],
    ]

    private static let otherFailures: ExpectedErrorTable = [
        "exec --hosts-file gone -- true": ["cannot read gone"],
        "exec --hosts-file nobody -- true": ["no machines selected"],
        "exec --hosts-file logins -- true": ["logins:2: `ops@b` is not a host"],
        "exec --hosts-file ports -- true": ["ports:1: `b:22` is not a host"],
        "exec --hosts-file pairs -- true": ["pairs:1: `a b` is not a host"],
        "\(exec) --known-hosts hosts --identity nowhere -- true": ["private key nowhere not found"],
        "\(exec) --stdin nowhere -- cat": ["cannot read --stdin file nowhere"],
        "\(exec) --known-hosts nowhere -- true": ["known_hosts file nowhere not found"],
        "history export --state-dir misspelt": ["nothing is recorded in misspelt: check --state-dir"],
        "watch --kubeconfig none --state-dir s": [],
        "playbook show gone.yaml": [
            "evenkeel: playbook `gone.yaml` not found: specify a file, or a name from `evenkeel playbook list`\n"
        ],
    ]

    private static let otherUsage: ExpectedErrorTable = [
        exec: ["command"],
        "\(exec) uname -r": ["Unknown option '-r': put the remote command after --: see `evenkeel exec --help`"],
        "\(exec) --selector pool=gpu -- true": ["--hosts-file and --selector cannot be used together"],
        "\(exec) --output yaml -- true": [
            "'text' and 'json': use json, which YAML parsers can read too: see `evenkeel exec --help`"
        ],
        "\(exec) --parallel 0 -- true": ["invalid --parallel value 0: must be between"],
        "\(exec) --timeout 5 -- true": ["invalid --timeout \u{201C}5\u{201D}: use a duration"],
        "\(exec) --port 0 -- true": ["--port must be between", "(got 0)"],
        "\(exec) --jump 'a b' --known-hosts hosts -- true": ["invalid --jump host \u{201C}a b\u{201D}"],
        "\(report) --month 2026-13": ["is not a valid month"],
        "\(report) --last 30": ["--last '30' is not a valid duration"],
        "\(report) --month 2026-10 --time-zone Mars/Base": ["--time-zone 'Mars/Base' is unknown or ambiguous"],
        "\(report) --time-zone Mars/Base": ["--time-zone 'Mars/Base' is unknown or ambiguous"],
        "\(report) --workload web": ["NAMESPACE/NAME"],
        "\(report) --from tomorrow": ["is not a valid date or time"],
        "\(report) --from 2026-10-02 --to 2026-10-01": ["before"],
        "\(report) --to 2026-10-01": ["needs --from"],
        "\(report) --run x --last 1d": ["--run cannot be used with --month, --last"],
        "\(report) --workload a/b --node n": ["--workload and --node cannot be used together"],
        "report --prometheus http://127.0.0.1:1": ["--query"],
        "report --query shop/web=up": ["--prometheus"],
        "snapshot --names n": ["requires --anonymous"],
        "snapshot --anonymous --names s -o s": ["share the snapshot without revealing the real names"],
        "snapshot -o /nonexistent/s": ["/nonexistent is not writable"],
        "snapshot -o hollow": ["is a directory"],
        "stage plan.json --rate fast": ["--rate 'fast' is not a valid rate"],
        "stage plan.json --parallel 0": ["--parallel must be between", "(got 0)"],
        "playbook show patch.yaml --role boss": ["boss"],
        "completion tcsh": ["use bash, zsh or fish"],
    ]

    private static func cases(failures: ExpectedErrorTable, usage: ExpectedErrorTable) -> [BadInputCase] {
        failures.map { BadInputCase(line: $0, status: 1, clues: $1) }
            + usage.map { BadInputCase(line: $0, status: 64, clues: $1) }
    }

    private static let all =
        TestThoroughness.cases(16, among: cases(failures: planFailures, usage: planUsage))
        + cases(failures: otherFailures, usage: otherUsage)

    @Test(arguments: all)
    func `bad input causes one clear error line`(entry: BadInputCase) async throws {
        try await SmallShopSnapshot.with { scratch in
            try scratch.makeFolder("hollow")
            for (name, text) in Self.files { try scratch.write(text, to: name) }
            for (name, options) in [("bare.json", ""), ("whole.json", "--playbook patch.yaml")]
            where entry.line.contains(name) {
                try scratch.write(try await scratch.run("\(Self.shop) --output json \(options)").output, to: name)
            }
            if entry.clues.contains("evenkeel.yaml") {
                try scratch.configure("nodes: [{match: {name: worker-9}, ssh: {host: 127.0.79.9}}]")
            }
            let before = try scratch.contents()
            let result = try await scratch.run(entry.line, exits: entry.status).complains().prints(exactly: "")
            for clue in entry.clues { result.says(clue) }
            // The message must not contain Swift type names.
            result.omits("Error(", "Error Domain", "IOError", "NSError", "Optional(")
            #expect(try scratch.contents() == before)
        }
    }

    @Test(arguments: [
        "playbook show text", "playbook check text", "\(shop) --playbook text", "\(shop) --config text",
        "\(plan) --kubeconfig text", "run text", "exec --hosts-file text -- true",
    ])
    func `a file that is not UTF-8 is refused before it can name another file`(line: String) async throws {
        try await SmallShopSnapshot.with { scratch in
            try (Data("# donn".utf8) + [0xE9] + Data("es\n".utf8)).write(to: URL(filePath: scratch.path("text")))
            let result = try await scratch.run(line, exits: 1)
            #expect((result.output + result.errors).contains(/(not valid|invalid) UTF-8/), result.transcript)
        }
    }

    @Test func `settings and playbooks may begin with a byte-order mark`() async throws {
        try await SmallShopSnapshot.with { scratch in
            try scratch.configure("\u{FEFF}cluster: shop")
            try scratch.write("\u{FEFF}name: q\nsteps: [{name: a, run: b}]\n", to: "q.yaml")
            try await scratch.run("\(Self.shop) --playbook q.yaml")
        }
    }

    @Test func `output to a full disk fails with one error line`() async throws {
        try await SmallShopSnapshot.with { scratch in
            try await scratch.tool.shell(#""$0" playbook show patch.yaml > /dev/full"#).ends(.exited(1))
                .complains("No space left on device")
        }
    }

    @Test(arguments: [["--pace", "wave"], []])
    func `drain-ahead is refused with the wave pace`(pace: [String]) throws {
        var settings = Settings.default
        if pace.isEmpty { settings.policy.pace = .wave }
        let options = try RunExecutionOptions.parse(pace + ["--drain-ahead", "2"])
        let refusal = #expect(throws: CommandError.self) {
            try options.executionSettings(over: settings, from: Instant(milliseconds: 0))
        }
        #expect(refusal?.code == .usage)
        #expect(refusal?.description.contains("--pace eager") == true)
    }

    /// Each case has the settings, the options and the expected error text. The text is nil if the options are
    /// accepted.
    private static let effects: [(String, String, String?)] = [
        ("swarm: {via: [m1]}", "--rebalance", "applies only to Kubernetes, but this cluster uses Docker Swarm"),
        ("swarm: {via: [m1]}", "--steering", "uses Docker Swarm"), ("swarm: {via: [m1]}", "--jobs never", nil),
        ("swarm: {via: [m1]}", "--per-zone 1", nil), ("swarm: {via: [m1]}", "--no-rebalance", nil),
        (
            "compose: {hosts: [a]}", "--one-zone-at-a-time",
            "applies only to orchestrators that support zones, but this cluster uses Compose"
        ),
        ("ecs: {cluster: shop}", "--rebalance", "uses ECS"), ("ecs: {cluster: shop}", "--per-zone 1", nil),
        ("ecs: {cluster: shop}", "--jobs never", "applies only to Kubernetes and Docker Swarm"),
        ("cluster: lab", "--rebalance --steering", nil),
    ]

    @Test(arguments: effects)
    func `an option that changes nothing on this cluster is refused`(
        text: String,
        options: String,
        clue: String?
    ) throws {
        let settings = try Settings.load(file: "e.yaml", text: text)
        let (idle, site) = (
            try PolicyFlagParser<PlanCommandPolicyFlags>.parse(options.unwrapped).systemOptions,
            try ClusterOptions.parse([])
        )
        guard let clue else { return try site.requireEffect(of: idle, settings) }
        let refusal = try #require(throws: CommandError.self) { try site.requireEffect(of: idle, settings) }
        #expect(refusal.description.hasPrefix("\(options.unwrapped[0]) ") && refusal.description.contains(clue))
        #expect(refusal.code == .usage)
    }
}
