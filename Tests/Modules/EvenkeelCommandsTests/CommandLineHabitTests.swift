import Foundation
import TestSupport
import Testing

@testable import EvenkeelCommands

/// Tests what users type who know kubectl.
struct CommandLineHabitTests {
    @Test(arguments: [
        ("status -o json", "status --output json"), ("history -ojson", "history --output=json"),
        ("plan maintenance -o=json -lpool=gpu", "plan maintenance --output=json --selector=pool=gpu"),
        ("snapshot -o json", "snapshot -o json"), ("order make p -o o", "order make p -o o"),
        ("plan upgrade --version 1.36", "plan upgrade --to 1.36"), ("plan upgrade --version", "plan upgrade --version"),
        ("status -w", "status --watch"), ("version --client", "--version"),
        ("exec -l a -- ls -l node/a -o", "exec --selector a -- ls -l node/a -o"),
        ("--context a --kubeconfig=b plan maintenance", "plan maintenance --context a --kubeconfig=b"),
        ("drain node/a --ignore-daemonsets --delete-emptydir-data=false --dry-run=client", "drain a --dry-run"),
        ("drain a --delete-emptydir-data=true", "drain a --delete-emptydir-data"),
        ("drain a --delete-local-data", "drain a --delete-emptydir-data"), ("run p --require-all", "run p"),
        ("drain a --ignore-daemonsets=false", "drain a --ignore-daemonsets=false"),
        ("cordon node/a node/b --config node/c", "cordon a b --config node/c"),
    ])
    func `a habit with one meaning works`(typed: String, meant: String) {
        #expect(NormalizedArguments(typed.unwrapped).arguments == meant.unwrapped)
    }

    @Test(arguments: [
        (
            "upgrade --to 1.36.2",
            "the `evenkeel` command has no subcommand 'upgrade': did you mean `evenkeel plan upgrade --to VERSION`?"
        ),
        ("apply -f plan.json", "did you mean `evenkeel run PLAN`?"), ("get nodes", "use `evenkeel status` for the run"),
        ("plan maintainance", "did you mean `evenkeel plan maintenance`?"),
        (
            "plan --node a",
            "requires a subcommand before --node: available commands: upgrade, maintenance, replace, show"
        ),
        (
            "plan maintenance --out p",
            "Unknown option '--out': did you mean --save? See `evenkeel plan maintenance --help`"
        ),
        ("snapshot --out s", "did you mean --file?"), ("status -output json", "did you mean --output?"),
        ("plan maintenance --max-unavailable=2", "did you mean --max-out?"),
        ("plan maintenance -n shop", "all namespaces are always included"),
        ("report --namespace shop", "did you mean --workload?"),
        ("drain a --force", "--waive"), ("drain -l pool=gpu", "`evenkeel plan maintenance --selector LABELS`"),
        ("status -o yaml", "wrong: use json, which YAML parsers can read too"),
        ("status -o wide", "wrong: did you mean --verbose?"),
        ("plan upgrade 1.36", "did you mean `--to VERSION`"), ("drain a b c", "--node NODE,NODE"),
        ("status --zzz", "Unknown option '--zzz': see"), ("status --run", "wrong: see `evenkeel status --help`"),
    ])
    func `a wrong word gets what is meant`(typed: String, answer: String) {
        let text = UsageErrorExplainer(NormalizedArguments(typed.unwrapped).arguments).text(parserMessage: "wrong.")
        #expect(text.contains(answer), "\(text)")
    }

    @Test func `the table of habits suggests only commands and options that exist`() {
        let options = Set(HelpTests.entries.flatMap { TypedCommand(Array($0.path.dropFirst())).options() })
        for habit in CommandLineHabit.table {
            switch habit.response {
            case .alias(let name): #expect(options.contains(name))
            case .option(let names): #expect(options.isSuperset(of: names), "\(names)")
            case .command(let line):
                let command = TypedCommand(line.unwrapped)
                #expect(!command.needsSubcommand, "\(line)")
                #expect(
                    Set(command.options()).isSuperset(of: CommandLineText(place: "", text: line).options),
                    "\(line)"
                )
            case .notNeeded, .advice: break
            }
        }
    }

    @Test func `a plan takes only the named nodes, and a drain takes the flags of kubectl`() async throws {
        try await SmallShopSnapshot.with { scratch in
            let plan = "plan maintenance --snapshot shop.json"
            let json = try await scratch.run("\(plan) --node worker-2,node/worker-1 -o json").json
            #expect(json.at("waves").items.flatMap { $0.at("nodes").strings }.sorted() == ["worker-1", "worker-2"])
            try await scratch.run("\(plan) --node ''", exits: 64).complains("no such node")
            try await scratch.run("\(plan) --node worker-1 -l topology.kubernetes.io/zone=b", exits: 64)
                .complains("--node worker-1: this node does not match --selector")
            try await scratch.run("drain worker-1 --snapshot shop.json --dry-run=server --ignore-daemonsets")
                .says("--ignore-daemonsets is not needed")
        }
    }

    @Test func `a playbook in place of a plan and the version of a package are refused with the fix`() async throws {
        try await SmallShopSnapshot.with { scratch in
            for playbook in ["patch.yaml", "kernel-reboot"] {
                try await scratch.run("run \(playbook)", exits: 1)
                    .complains("is a playbook, not a plan", "--playbook \(playbook) --save plan.json")
            }
            try await scratch.run("plan upgrade --snapshot shop.json --to 1.36.2-1.1", exits: 64)
                .complains("--to 1.36.2-1.1 is a package version; use the Kubernetes version (1.36.2) instead")
        }
    }
}
