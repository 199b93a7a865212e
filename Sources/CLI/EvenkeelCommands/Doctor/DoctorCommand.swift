import ArgumentParser
import Config
import Operations
import Reporting
import Support

struct DoctorCommand: AsyncParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "doctor",
        abstract: "Find problems that would affect maintenance or upgrades to upcoming Kubernetes releases.",
        discussion: """
            Makes no changes. Each finding includes the relevant figures and a fix. With --ssh, the command also logs \
            in to the nodes and checks disk space, clocks, certificates and kubelet arguments. On control-plane nodes, \
            it also checks etcd's members, leader, alarms and database.

              evenkeel doctor
              evenkeel doctor --ssh
              evenkeel doctor --output json

            Exit codes: 0 patches and reboots can proceed, possibly with warnings; 1 something is broken.
            """
    )

    @Option(help: "Output format: text or json.")
    var output: OutputFormat = .text

    @Flag(help: "Also log in to the nodes to check disks, clocks, certificates and etcd.")
    var ssh = false

    @Flag(help: "Also fail (exit code 1) on findings that affect only the next minor upgrade.")
    var upgrade = false

    @OptionGroup(title: "Privilege escalation") var sudo: SudoOptions

    @OptionGroup(title: "Cluster") var clusterOptions: ClusterOptions

    func run() async throws {
        try await CommandErrorHandler.reporting {
            let settings = try clusterOptions.settings()
            let password = ssh ? try sudo.optionalPassword(orFrom: settings.ssh.sudoPasswordFile) : nil
            let diagnosis = try await DiagnoseOperation(settings, checksMachines: ssh, sudoPassword: password)
                .run(on: clusterOptions.clusterAccess, in: .terminal)
            switch output {
            case .json: Console.printResult(try PrintableJSON.text(of: diagnosis))
            case .text:
                let width = Console.screenHeight == nil ? Int.max : Console.screenWidth
                let text = TerminalParagraph.wrapped(TerminalSafeText.of(diagnosis.text), width: width, indent: 10)
                Console.printStyled(Self.colored(text, color: Console.usesColor))
            }
            if upgrade ? diagnosis.isBroken : diagnosis.blocksMaintenance {
                throw ExitCode(ExitStatus.failed.rawValue)
            }
            if output == .text { Console.printResult("\nNext, create a plan:  evenkeel plan maintenance") }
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
}
