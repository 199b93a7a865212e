import ClusterModel
import Config
import Reporting

/// The versions of a site and its present month, for the page of all sites.
struct SiteFacts: Hashable, Sendable, Codable {
    struct Objective: Hashable, Sendable, Codable {
        /// Nil unless the site lets real names leave.
        var name: String?
        var target: Double
        var availability: Double?
        /// Nil if there is too little data.
        var met: Bool?
        var hasData = false
    }

    /// The versions of the API server and the kubelets, the oldest first.
    var versions: [String] = []
    var kernels: [String] = []
    var lastPatch: Instant?
    /// For example `2026-11`.
    var month: String
    var objectives: [Objective] = []
    /// True if the agent or `evenkeel watch` records now.
    var isMeasuring = false

    mutating func addVersions(of cluster: Cluster) {
        versions = Set(([cluster.serverVersion] + cluster.nodes.map(\.kubeletVersion)).compactMap(\.self)).sorted().map(
            \.description
        )
        kernels = Set(cluster.nodes.map(\.kernelVersion)).subtracting([""]).sorted()
    }

    /// Lists each objective of the settings, also if nothing was ever measured.
    mutating func addObjectives(of settings: Settings, _ report: AvailabilityReport?) {
        objectives = settings.objectives.map { objective in
            let result = report?.objectives.first {
                $0.workload == objective.name && $0.target == objective.availability
            }
            return Objective(
                name: settings.remoteAgent.sendsMonthlyReports ? objective.displayName ?? objective.name : nil,
                target: objective.availability,
                availability: result?.outcome.availability,
                met: result?.outcome.met,
                hasData: result?.coverage ?? 0 > 0
            )
        }
    }
}
