import ArgumentParser
import BackendAPI
import ClusterModel
import Config
import Foundation
import NodeAccess
import Support

struct InitCommand: AsyncParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "init",
        abstract: "Reads your cluster and writes a settings file for it.",
        discussion: """
            Reads the cluster and logs in to its nodes once. It changes nothing there. If you do not say how to log \
            in, it tries your user name, as `ssh NODE` does, and then root.

              evenkeel init
              evenkeel init --context prod --user ops
              evenkeel init --swarm-via m1,m2,m3

            Exit codes: 0 done, 1 failed, 64 wrong usage.
            """
    )

    @Option(
        name: [.customLong("file"), .customShort("o")],
        help: ArgumentHelp("The file to write.", valueName: "file")
    )
    var output = "evenkeel.yaml"

    @OptionGroup(title: "Cluster") var clusterOptions: ClusterOptions

    func run() async throws {
        try await CommandErrorHandler.reporting {
            if FileManager.default.fileExists(atPath: output) {
                throw CommandError(
                    "\(output): is there already, and stays as it is: rename it, or name another file with --file",
                    code: .usage
                )
            }
            let settings = try clusterOptions.settings()
            let progress = ProgressNotice.forTerminal(MonotonicWallClock())
            let (cluster, name, system) = try await progress.during("reading the cluster") { [self] in
                try await clusterOptions.withBackend(settings) {
                    (try await $0.snapshot(), $0.clusterName, $0.orchestratorName)
                }
            }
            let login = try await login(to: cluster.nodes, settings)
            var draft = InitialSettingsFile(
                name: settings.cluster ?? name,
                nodeZones: Set(cluster.nodes.compactMap(\.zone)).sorted(),
                timeZone: TimeZone.current.identifier
            )
            (draft.kubeconfig, draft.context, draft.swarmManagers) = (
                clusterOptions.kubeconfig, clusterOptions.context, clusterOptions.swarmVia
            )
            (draft.user, draft.port, draft.identity) = (login.user, clusterOptions.port, clusterOptions.identity)
            (draft.knownHosts, draft.jumps) = (clusterOptions.knownHosts, clusterOptions.jumps)
            try write(draft.text)
            Console.printResult(summary(of: cluster, system, login))
        }
    }

    /// Returns a summary of the cluster and of the SSH login test, with the command that the user should run next.
    private func summary(of cluster: Cluster, _ system: String, _ login: SSHLoginTestResult) -> String {
        let version = cluster.serverVersion.map { " \($0)" } ?? ""
        var lines = ["\(system)\(version), \(cluster.nodes.count.counted("node")). Settings are in \(output)."]
        let reached = login.nodes - login.problems.count
        if login.problems.isEmpty {
            lines.append("Login works on all nodes.")
        } else {
            lines.append("Login works on \(reached) of \(login.nodes) nodes. Before you run a plan, repair this:")
            lines += login.problems.prefix(5).map { "  \($0.node): \($0.reason)" }
            if login.problems.count > 5 { lines.append("  and \(login.problems.count - 5) more nodes") }
        }
        let config = output == "evenkeel.yaml" ? "" : " --config \(ShellCommandText.quoted(output))"
        let next = system == "Kubernetes" ? "evenkeel doctor --ssh\(config)" : "evenkeel plan maintenance\(config)"
        return (lines + ["", "Next:  \(next)"]).joined(separator: "\n")
    }

    private func write(_ text: String) throws {
        do { try Data(text.utf8).write(to: URL(fileURLWithPath: output), options: .withoutOverwriting) } catch {
            throw CommandError("\(output): cannot be written: \(error.localizedDescription): name another file")
        }
    }

    /// Tests the SSH login on all nodes. If no user was given and every login fails, tries again as root.
    private func login(to nodes: [Node], _ settings: Settings) async throws -> SSHLoginTestResult {
        let first = try await SSHLoginTestResult.attempt(
            nodes,
            try SSHAccessResolver(settings, clusterOptions),
            user: clusterOptions.user,
            become: settings.ssh.become
        )
        guard clusterOptions.user == nil, first.problems.count == nodes.count, !nodes.isEmpty else { return first }
        var other = clusterOptions
        other.user = "root"
        let second = try await SSHLoginTestResult.attempt(
            nodes,
            try SSHAccessResolver(settings, other),
            user: other.user,
            become: settings.ssh.become
        )
        return second.problems.count < first.problems.count ? second : first
    }
}
