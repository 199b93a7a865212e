import ClusterModel
import NodeAccess
import Reporting

/// Renders the pending updates and reboots as OpenMetrics. A figure that is unknown has no series.
struct MachineFactsMetrics {
    let text: String

    init(_ lines: [NodeFactsOrError]) {
        var writer = OpenMetricsWriter()
        func gauge(_ name: String, unit: String? = nil, _ help: String, _ value: (NodeFacts?) -> Int?) {
            writer.gauge("evenkeel_node_\(name)", unit: unit, help) {
                lines.compactMap { line in value(line.facts).map { ([("node", line.node)], Double($0)) } }
            }
        }
        gauge("updates_known", "1 if the node responded and its package lists are up to date, otherwise 0.") {
            $0?.pendingUpdates == nil ? 0 : 1
        }
        gauge("updates_pending", "Number of installed packages with a pending update.") {
            $0?.pendingUpdates?.packages.count
        }
        gauge("security_updates_pending", "Number of installed packages with a pending security update.") {
            $0?.pendingUpdates?.security?.count
        }
        gauge(
            "package_lists_timestamp_seconds",
            unit: "seconds",
            "Unix time of the last refresh of the node's oldest package list."
        ) {
            $0?.pendingUpdates.map { Int($0.listedAt.milliseconds / 1_000) }
        }
        gauge("reboot_required", "1 if installed updates require a reboot, otherwise 0.") {
            $0.map { $0.rebootRequired ? 1 : 0 }
        }
        text = String(writer.finished.dropLast())
    }
}
