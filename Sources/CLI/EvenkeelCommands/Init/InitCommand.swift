import ArgumentParser
import BackendAPI
import ClusterModel
import Config
import Foundation
import NodeAccess
import Operations
import Support

struct InitCommand: AsyncParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "init",
        abstract: "Inspect your cluster and generate a config file for it.",
        discussion: """
            Reads the cluster and tests SSH login to its nodes, without making changes. Unless you specify an SSH \
            user, Evenkeel tries your username (as `ssh NODE` does), then root. It also detects the Kubernetes \
            distribution and prints the command for planning an upgrade.

              evenkeel init
              evenkeel init --context prod --user ops
              evenkeel init --inventory inventory/mycluster/inventory.ini
              evenkeel init --swarm-via m1,m2,m3

            Exit codes: 0 success, 1 failed, 64 usage error.
            """
    )

    @Option(
        name: [.customLong("file"), .customShort("o")],
        help: ArgumentHelp("The file to write.", valueName: "file")
    )
    var output = "evenkeel.yaml"

    @Option(
        help: ArgumentHelp(
            """
            An Ansible inventory with the nodes' addresses, users and keys, or the output of ansible-inventory --list.
            """,
            valueName: "file"
        ),
        completion: .file()
    )
    var inventory: String?

    @OptionGroup(title: "Cluster") var clusterOptions: ClusterOptions

    func run() async throws {
        try await CommandErrorHandler.reporting {
            if FileManager.default.fileExists(atPath: output) {
                throw CommandError(
                    "\(output) already exists and was not changed: rename it, or choose another file with --file",
                    code: .usage
                )
            }
            try await createSettings()
        }
    }

    private func createSettings() async throws {
        let settings = try clusterOptions.settings()
        let progress = OperationContext.terminal.progress
        let hosts = try await progress.during("reading the inventory") { [self] in try await readInventory() }
        let (cluster, name, system) = try await progress.during("reading the cluster") { [self] in
            try await clusterOptions.withBackend(settings) { backend in
                var cluster = try await backend.snapshot()
                if let found = try await backend.health?.configuration() { cluster.upgradeCheckData.merge(found) }
                return (cluster, backend.clusterName, backend.orchestratorName)
            }
        }
        let match = try hosts.map { try matching($0, to: cluster) }
        let machines = DiscoveredMachines(in: cluster, match)
        let flags = NodeSSHSettings(
            port: clusterOptions.port,
            user: clusterOptions.user,
            identity: clusterOptions.identity,
            jump: clusterOptions.jumps.isEmpty ? nil : clusterOptions.jumps
        )
        let ssh = match?.sshSettings(overriddenBy: flags) ?? (shared: flags, own: [:])

        // The login test uses what the new file will say.
        var loginSettings = settings
        let entries = ssh.own.map { NodeSettings(match: .name(GlobPattern($0.key)), ssh: $0.value) }
        let fallback = NodeSettings(match: .name(GlobPattern("*")), ssh: ssh.shared)
        loginSettings.nodes = entries + [fallback] + settings.nodes
        loginSettings = loginSettings.resolvingPaths(
            folder: FileManager.default.currentDirectoryPath,
            home: HomeFolder.path
        )
        let hasUser = ssh.shared.user != nil || ssh.own.values.contains { $0.user != nil }
        let login = try await login(to: cluster, machines.confirmed, loginSettings, mayTryRoot: !hasUser)

        var draft = SettingsFileTemplate(
            name: settings.cluster ?? name,
            nodeZones: Set(cluster.nodes.compactMap(\.zone)).sorted(),
            timeZone: TimeZone.current.identifier
        )
        (draft.kubeconfig, draft.context, draft.swarmManagers) = (
            clusterOptions.kubeconfig, clusterOptions.context, clusterOptions.swarmVia
        )
        (draft.user, draft.port, draft.identity) = (login.user ?? ssh.shared.user, ssh.shared.port, ssh.shared.identity)
        (draft.knownHosts, draft.jumps, draft.nodes) = (clusterOptions.knownHosts, ssh.shared.jump ?? [], ssh.own)
        (draft.machines, draft.unconfirmedMachines) = (machines.confirmed, machines.unconfirmed)
        try write(draft.text)

        let version = cluster.serverVersion.map { " \($0)" } ?? ""
        var lines = ["\(system)\(version), \(cluster.nodes.count.counted("node")). Config written to \(output)."]
        if let note = PracticeEnvironment.settingsNote { lines.append(note) }
        lines += (match?.lines(nodeCount: cluster.nodes.count) ?? []) + machines.lines
        lines += login.lines(noun: machines.confirmed.isEmpty ? "nodes" : "machines")
        lines += try nextSteps(cluster, isKubernetes: system == "Kubernetes", hosts, login)
        Console.printResult(lines.joined(separator: "\n"))
    }

    private func readInventory() async throws -> AnsibleInventory? {
        guard let inventory else { return nil }
        return try await AnsibleInventory.read(inventory)
    }

    private func matching(_ hosts: AnsibleInventory, to cluster: Cluster) throws -> InventoryHostToNodeMapping {
        let match = InventoryHostToNodeMapping(hosts, cluster)
        guard let node = cluster.nodes.first, match.missingNodes.count == cluster.nodes.count else { return match }
        throw CommandError(
            "no host in \(inventory ?? "") matches the name or address of any node in this cluster (for example, "
                + "\(node.name)); use this cluster's inventory file, or select another cluster with --context",
            code: .usage
        )
    }

    /// Returns the advice for an upgrade, and the command that the user should run next.
    private func nextSteps(
        _ cluster: Cluster,
        isKubernetes: Bool,
        _ hosts: AnsibleInventory?,
        _ login: SSHLoginTestResult
    ) throws -> [String] {
        let config = output == "evenkeel.yaml" ? [] : ["--config", output]
        guard isKubernetes else {
            return ["", "Next:  " + ShellCommandFormatter.command(["plan", "maintenance"] + config)]
        }
        let advice = UpgradeAdvice(cluster, inventory: hosts, origins: login.kubeletOrigins, configArguments: config)
        let doctor = ["doctor"] + (login.nodes == 0 ? [] : ["--ssh"]) + config
        var lines = [""] + (try advice.lines()) + manualLocation
        // The playbook needs SSH, which Talos does not have.
        if login.nodes > 0 {
            let patch = [
                "plan", "maintenance", "--node", "NODE", "--playbook", "os-patch", "--ssh", "--save", "plan.json",
            ]
            lines += [
                "", "To plan OS patching for one node, with a reboot if needed:",
                "    " + ShellCommandFormatter.command(patch + config),
            ]
        }
        return lines + ["", "Next:  " + ShellCommandFormatter.command(doctor)]
    }

    /// Says where the manual is. Empty for a program that was not installed with its manual.
    private var manualLocation: [String] {
        let prefix = URL(fileURLWithPath: RunningProgram.path).resolvingSymlinksInPath()
            .deletingLastPathComponent().deletingLastPathComponent()
        let folder = prefix.appending(path: "share/doc/evenkeel").path
        return FileManager.default.fileExists(atPath: "\(folder)/docs") ? ["The manual is in \(folder)/docs."] : []
    }

    private func write(_ text: String) throws {
        do { try Data(text.utf8).write(to: URL(fileURLWithPath: output), options: .withoutOverwriting) } catch {
            throw CommandError("cannot write \(output) (\(error.localizedDescription)): choose another file")
        }
        let schema = URL(fileURLWithPath: output).deletingLastPathComponent().appending(
            path: SettingsFileTemplate.schemaFile
        )
        do { try Data(FileSchema.config.text.utf8).write(to: schema, options: .atomic) } catch {
            Console.printNote("evenkeel: warning: cannot write \(schema.path): \(error.localizedDescription)")
        }
    }

    /// Tests the SSH login on all nodes and machines, except on Talos, which has no SSH.
    ///
    /// - Parameter mayTryRoot: true to try again as root if every login fails.
    private func login(
        to cluster: Cluster,
        _ machines: [NonNodeControlPlaneMachine],
        _ settings: Settings,
        mayTryRoot: Bool
    ) async throws -> SSHLoginTestResult {
        func attempt(_ options: ClusterOptions) async throws -> SSHLoginTestResult {
            try await SSHLoginTestResult.attempt(
                cluster.nodes.filter { !$0.isTalos },
                machines,
                try SSHAccessResolver(settings, options),
                user: options.user,
                become: settings.ssh.become,
                findsKubeletOrigins: KubernetesInstallationType(of: cluster) == .kubeadm
            )
        }
        let first = try await attempt(clusterOptions)
        guard mayTryRoot, first.problems.count == first.nodes, first.nodes > 0 else { return first }
        var other = clusterOptions
        other.user = "root"
        let second = try await attempt(other)
        return second.problems.count < first.problems.count ? second : first
    }
}
