import ArgumentParser
import Config
import Monitoring
import Operations

/// Command-line options for reading the availability of workloads from Prometheus.
struct PrometheusOptions: ParsableArguments {
    @Option(help: "The URL of a Prometheus server to query for workload availability. Requires --query.")
    var prometheus: String?

    @Option(
        help: """
            An availability query, as NAMESPACE/NAME=QUERY. The workload is up while every value that the query \
            returns is at least 1. Repeatable.
            """
    )
    var query: [String] = []

    var isSet: Bool { prometheus != nil || !query.isEmpty }

    mutating func validate() throws {
        if (prometheus == nil) != query.isEmpty {
            throw ValidationError("--prometheus and --query must be used together")
        }
    }

    /// Returns a reader for the Prometheus queries from the settings and the command line.
    func historyReader(_ settings: Settings) throws -> PrometheusHistoryReader {
        var series = PrometheusHistoryReader(
            configuredProbes: settings.probes.filter { !$0.isSentByEvenkeel },
            authorities: settings.caFile
        ) {
            Console.printNote("evenkeel: \($0)")
        }
        for text in query {
            let parts = text.split(separator: "=", maxSplits: 1).map(String.init)
            guard parts.count == 2, parts[0].split(separator: "/").count == 2, let prometheus else {
                throw CommandError("--query '\(text)' is not valid: use the form NAMESPACE/NAME=QUERY", code: .usage)
            }
            series.commandLineProbes.append(
                AvailabilityProbeSettings(
                    workload: parts[0],
                    name: parts[1],
                    target: .prometheus(query: parts[1], server: prometheus, atLeast: 1),
                    interval: .seconds(15)
                )
            )
        }
        return series
    }
}
