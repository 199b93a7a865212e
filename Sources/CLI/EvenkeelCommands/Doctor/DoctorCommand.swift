import ArgumentParser
import BackendAPI
import ClusterModel
import Config
import Execution
import NodeAccess
import Planning
import Reporting
import Support

struct DoctorCommand: AsyncParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "doctor",
        abstract: "Finds what would go wrong in maintenance, and before the next releases of Kubernetes.",
        discussion: """
            Nothing is changed. Each finding comes with its numbers and a fix. With --ssh it also logs in to the nodes \
            and checks disk space, clocks, certificates and kubelet arguments. On control-plane nodes it checks etcd: \
            its members, leader, alarms and database.

              evenkeel doctor
              evenkeel doctor --ssh
              evenkeel doctor --output json

            Exit codes: 0 patches and reboots can go ahead, though there may be warnings; 1 something is broken.
            """
    )

    @Option(help: "text or json.")
    var output: OutputFormat = .text

    @Flag(help: "Log in to the nodes too: disks, clocks, certificates, etcd.")
    var ssh = false

    @Flag(help: "Exit with 1 also if only the upgrade to the next minor is blocked.")
    var upgrade = false

    @OptionGroup(title: "Cluster") var clusterOptions: ClusterOptions

    func run() async throws {
        try await CommandErrorHandler.reporting {
            let settings = try clusterOptions.settings()
            let waivers = try MaintenancePolicy(settings.policy, file: clusterOptions.settingsFileName).waivers
            var (cluster, system, report) = try await clusterOptions.withBackend(settings) { backend in
                var cluster = try await backend.snapshot()
                let report = try await backend.health?.healthReport() ?? HealthReport(of: cluster)
                if let found = try await backend.health?.configuration() { cluster.upgradeCheckData.merge(found) }
                return (cluster, backend.orchestratorName, report)
            }
            let machines = ssh ? try await machines(of: cluster, settings) : nil
            if let machines { cluster.upgradeCheckData.merge(machines.preUpgradeConfigs.evidence) }
            var diagnosis = ClusterDiagnosis(
                of: cluster,
                in: system,
                report,
                waivers: waivers,
                at: MonotonicWallClock().now
            )
            if let machines { diagnosis.addMachineFindings(from: machines, MonotonicWallClock().now) }
            switch output {
            case .json: Console.printResult(try Console.json(diagnosis))
            case .text:
                let width = Console.screenHeight == nil ? Int.max : Console.screenWidth
                let text = TerminalParagraph.wrapped(TerminalSafeText.of(diagnosis.text), width: width, indent: 10)
                Console.printStyled(Self.colored(text, color: Console.usesColor))
            }
            if upgrade ? diagnosis.isBroken : diagnosis.blocksMaintenance {
                throw ExitCode(ExitStatus.failed.rawValue)
            }
            if output == .text { Console.printResult("\nNext, make a plan:  evenkeel plan maintenance") }
        }
    }

    /// Colors the severity labels: BROKEN in red, WARNING in yellow and NOTE dimmed.
    static func colored(_ text: String, color: Bool) -> String {
        let styles: [(String, TextStyle)] = [("  BROKEN  ", .bad), ("  WARNING  ", .warning), ("  NOTE  ", .dim)]
        return text.split(separator: "\n", omittingEmptySubsequences: false).map { line in
            guard let (word, style) = styles.first(where: { line.hasPrefix($0.0) }) else { return String(line) }
            return style.apply(to: word, color: color) + line.dropFirst(word.count)
        }.joined(separator: "\n")
    }

    private func machines(of cluster: Cluster, _ settings: Settings) async throws -> MachineHealthReport {
        try await MachineHealthReport.read(
            try SSHAccessResolver(settings, clusterOptions).parallelRunner(cluster.nodes, machines: settings.machines),
            of: cluster,
            machines: settings.machines
        )
    }
}
