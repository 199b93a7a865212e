package import ClusterModel
package import Config
package import Reporting

/// The versions of a site and its present month, for the page of all sites.
package struct SiteFacts: Hashable, Sendable, Codable {
    package struct Objective: Hashable, Sendable, Codable {
        /// Nil unless the site lets real names leave.
        package var name: String?
        package var target: Double
        package var availability: Double?
        /// Nil if there is too little data.
        package var met: Bool?
        package var hasData = false

        package init(
            name: String? = nil,
            target: Double,
            availability: Double? = nil,
            met: Bool? = nil,
            hasData: Bool = false
        ) {
            self.name = name
            self.target = target
            self.availability = availability
            self.met = met
            self.hasData = hasData
        }
    }

    /// The versions of the API server and the kubelets, the oldest first.
    package var versions: [String] = []
    package var kernels: [String] = []
    package var lastPatch: Instant?
    /// For example `2026-11`.
    package var month: String
    package var objectives: [Objective] = []
    /// True if the agent or `evenkeel watch` records now.
    package var isMeasuring = false

    package init(month: String) { self.month = month }

    package mutating func addVersions(of cluster: Cluster) {
        versions = Set(([cluster.serverVersion] + cluster.nodes.map(\.kubeletVersion)).compactMap(\.self)).sorted().map(
            \.description
        )
        kernels = Set(cluster.nodes.map(\.kernelVersion)).subtracting([""]).sorted()
    }

    /// Lists each objective of the settings, also if nothing was ever measured.
    package mutating func addObjectives(of settings: Settings, _ report: AvailabilityReport?) {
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
