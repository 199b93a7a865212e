/// A word that users know from kubectl or a similar tool, and what Evenkeel does with it.
struct CommandLineHabit: Sendable {
    enum Response: Sendable {
        /// The word works as this option, in each command that has the option.
        case alias(String)
        /// The option asks for what Evenkeel does anyway. It is dropped with this note.
        case notNeeded(String)
        /// The word is refused, and the first of these options that the command has is suggested.
        case option([String])
        /// The word is refused, and this command is suggested.
        case command(String)
        /// The word is refused with this explanation.
        case advice(String)
    }

    var words: [String]
    /// The command to which the habit applies, or the start of it. Empty for all commands.
    var command: [String]
    var response: Response

    private init(_ words: String, in command: String = "", _ response: Response) {
        self.words = words.split(separator: " ").map(String.init)
        self.command = command.split(separator: " ").map(String.init)
        self.response = response
    }

    /// The responses to a word in a command, the most specific first.
    static func responses(to word: String, in path: [String]) -> [Response] {
        table.filter { $0.words.contains(word) && path.starts(with: $0.command) }.map(\.response)
    }

    static let table = drainOptions + options + outputFormats + commands + arguments

    /// The word in the table for the first, or the second, argument that is no option.
    static func argument(_ position: Int) -> String { "<\(position)>" }

    private static let arguments: [Self] = [
        Self(argument(1), in: "plan upgrade", .advice("did you mean `--to VERSION` or `--node NODE`?")),
        Self(
            argument(1),
            in: "plan maintenance",
            .advice("use --node for a node, or --playbook for a playbook")
        ),
        Self(argument(1), in: "facts", .option(["--node"])),
        Self(argument(1), in: "report", .advice("did you mean `--month MONTH` or `--run RUN`?")),
        Self(argument(2), in: "drain", .command("plan maintenance --node NODE,NODE")),
    ]

    private static let drainOptions: [Self] = [
        Self("--ignore-daemonsets", in: "drain", .notNeeded("DaemonSet pods are always ignored")),
        Self("--delete-emptydir-data --delete-local-data", in: "drain", .alias("--delete-emptydir-data")),
        Self(
            "--force",
            in: "drain",
            .advice("did you mean --waive, which accepts one of the obstacles that --dry-run lists?")
        ),
        Self(
            "--grace-period",
            in: "drain",
            .advice("use --timeout to limit the drain time, because Evenkeel always uses each pod's own grace period")
        ),
        Self(
            "--disable-eviction",
            in: "drain",
            .advice("remove the option, because Evenkeel always uses the Eviction API, which respects PDBs")
        ),
        Self(
            "--pod-selector",
            in: "drain",
            .advice("remove the option, because a drain always moves all pods on the node")
        ),
        Self("--skip-wait-for-delete-timeout", in: "drain", .option(["--timeout"])),
        Self("--chunk-size", in: "drain", .advice("remove the option, because Evenkeel chooses the chunk size itself")),
        Self("-l --selector", in: "drain", .command("plan maintenance --selector LABELS")),
    ]

    private static let options: [Self] = [
        Self("-o", .alias("--output")),
        Self("-l", .alias("--selector")),
        Self("-q", .alias("--quiet")),
        Self("-w", .alias("--watch")),
        Self(
            "-f --filename --plan",
            in: "run",
            .advice("did you mean to pass the plan as an argument, as in `evenkeel run plan.json`?")
        ),
        Self("--playbook", in: "run", .command("plan maintenance --playbook NAME --save plan.json")),
        Self("--require-all", .notNeeded("Evenkeel always exits with code 6 if any node is skipped")),
        Self("--dry-run", in: "run", .command("verify PLAN")),
        Self("--dry-run", in: "plan", .notNeeded("planning makes no changes")),
        Self("--version", in: "plan upgrade", .alias("--to")),
        Self("--target --to-version --kubernetes-version", in: "plan", .option(["--to"])),
        Self("-n --namespace", in: "report", .option(["--workload"])),
        Self("-n --namespace", .advice("remove the option, because all namespaces are always included")),
        Self("-A --all-namespaces", .notNeeded("all namespaces are always included")),
        Self(
            "-y --yes --assume-yes",
            .advice("remove the option; scripts do not need it, because Evenkeel prompts only on a terminal")
        ),
        Self("--out --output-file --outfile --write --save --file", .option(["--save", "--file", "--output"])),
        Self("--format --json --yaml", .option(["--output"])),
        Self("-f --filename", .option(["--snapshot", "--file", "--watch"])),
        Self("--follow", .option(["--watch"])),
        Self("--nodes --node-name --host --hosts --only --limit", .option(["--node", "--hosts-file"])),
        Self("--label --labels --node-selector", .option(["--selector"])),
        Self("--exclude --except --skip-node --skip-nodes", .option(["--skip"])),
        Self(
            "--max-unavailable --concurrency --parallel --parallelism --batch-size --serial --forks",
            .option(["--max-out", "--parallel"])
        ),
        Self("-e --extra-vars --set --var --env", .option(["--input"])),
        Self("-i --private-key --ssh-key --key", .option(["--identity"])),
        Self("-u --ssh-user", .option(["--user"])),
        Self("-K --ask-become-pass", .option(["--ask-sudo-password"])),
        Self("--check", .option(["--dry-run"])),
        Self("--since", .option(["--last"])),
        Self("--kube-context", .option(["--context"])),
        Self("-v --v", .option(["--verbose", "--debug"])),
    ]

    /// Values of `--output`.
    private static let outputFormats: [Self] = [
        Self("yaml yml", .advice("use json, which YAML parsers can read too")),
        Self("wide", .option(["--verbose"])),
        Self("name jsonpath go-template custom-columns", .advice("to extract fields, pipe the json output to `jq`")),
    ]

    private static let commands: [Self] = [
        Self("upgrade update", .command("plan upgrade --to VERSION")),
        Self("maintenance patch reboot restart", .command("plan maintenance --playbook NAME")),
        Self("replace delete remove", .command("plan replace NODE")),
        Self("apply start execute rollout", .command("run PLAN")),
        Self("rollback", .command("run --rollback")),
        Self(
            "get top",
            .advice(
                """
                use `evenkeel status` for the run, `evenkeel doctor` for the cluster, or `evenkeel facts` for the \
                machines
                """
            )
        ),
        Self("describe events", .command("history show NODE")),
        Self("show", .command("plan show PLAN")),
        Self(
            "explain",
            .advice(
                "did you mean `evenkeel help CODE` to explain a finding, or `evenkeel plan show PLAN` to view a plan?"
            )
        ),
        Self("diff validate", .command("verify PLAN")),
        Self("check preflight cluster-info", .command("doctor")),
        Self("lint", .command("playbook check FILE")),
        Self("list ls runs", .command("history list")),
        Self(
            "stop cancel",
            .advice("use `evenkeel pause` to stop a run temporarily, or `evenkeel abort` to end it")
        ),
        Self("continue retry", .command("resume")),
        Self("wait", .command("status --wait")),
        Self("config setup", .command("init")),
        Self("ssh", .command("exec --node NODE -- COMMAND")),
        Self("simulate", .command("rehearse PLAN")),
        Self("dashboard ui", .command("board")),
        Self("unlock", .command("lock break")),
    ]
}
