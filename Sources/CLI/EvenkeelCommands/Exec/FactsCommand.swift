import ArgumentParser
import NodeAccess
import Operations
import Support

struct FactsCommand: AsyncParsableCommand {
    enum Format: String, ExpressibleByArgument, CaseIterable {
        case text, json, openmetrics
    }

    static let configuration = CommandConfiguration(
        commandName: "facts",
        abstract: "Collect node facts: OS, kernel, pending updates, disks, clock and certificates.",
        discussion: """
              evenkeel facts --selector node-role.kubernetes.io/control-plane
              evenkeel facts --hosts-file hosts --output json
            """
    )

    @OptionGroup var hosts: HostSelectionOptions

    @OptionGroup(title: "Cluster") var clusterOptions: ClusterOptions

    @Option(help: "Output format. openmetrics exports pending updates and reboots for Prometheus.")
    var output: Format = .text

    func run() async throws {
        try await CommandErrorHandler.reporting {
            let runner = try await hosts.parallelRunner(clusterOptions)
            let outcomes = try await runner.eachWithProgress(in: .terminal) { shell, target in
                try await shell.factsWithUpdates(of: target, timeout: runner.timeout)
            }
            let lines = outcomes.map(NodeFactsOrError.init)
            switch output {
            case .json: Console.printResult(try PrintableJSON.text(of: lines))
            case .openmetrics: Console.printResult(MachineFactsMetrics(lines).text)
            case .text where lines.contains { $0.facts != nil }:
                let width = Console.screenHeight == nil ? Int.max : Console.screenWidth
                Console.printResult(MachineFactsTable(lines, now: MonotonicWallClock().now, width: width).text)
            case .text: break
            }
            for line in lines {
                if let error = line.error { Console.printNote("\(line.node): \(error)") }
            }
            try outcomes.requireUninterrupted("nothing was changed")
            let failed = lines.filter { $0.facts == nil }.count
            if failed > 0 { throw CommandError("could not collect facts from \(failed) of \(lines.count) hosts") }
        }
    }
}
