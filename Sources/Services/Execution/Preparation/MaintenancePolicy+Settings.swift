import ClusterModel
package import Config
package import PlanModel
import Support

extension MaintenancePolicy {
    /// Creates the policy from the settings.
    ///
    /// - Parameter file: the name of the settings file, for messages.
    package init(_ settings: PolicySettings, file: String) throws {
        self.init(
            maxOut: settings.maxOut ?? Self.defaultMaxOut,
            perZone: settings.maxOutPerZone,
            pools: settings.pools.map { NodePoolMaxUnavailable(selector: $0.selector, maxOut: $0.maxOut) },
            oneZoneAtATime: settings.oneZoneAtATime,
            defaultBudget: settings.defaultBudget.limit,
            canary: settings.canary.map { CanaryPolicy(nodes: $0.nodes, soak: $0.soak) },
            jobs: settings.jobs.policy,
            steering: settings.taintsWaitingNodes,
            rebalance: settings.rebalance,
            startFirst: settings.startFirst,
            waivers: try settings.waivers.enumerated().map { try $1.waiver(at: $0, of: file) }
        )
        (alwaysDrain, kexec) = (settings.alwaysDrain, settings.kexec)
    }
}

extension Settings {
    /// Returns the settings with which the cluster must be read for this policy. Start-first changes which pods a PDB
    /// counts.
    package func following(_ planPolicy: MaintenancePolicy) -> Settings {
        var settings = self
        // A plan without a choice was made when start-first was off by default.
        settings.policy.startFirst = planPolicy.startFirst ?? (policy.startFirst == .always ? .always : .off)
        return settings
    }
}

extension PolicySettings.DefaultDisruptionBudget {
    fileprivate var limit: CountOrPercent? {
        if case .maxUnavailable(let value) = self { value } else { nil }
    }
}

extension PolicySettings.JobPodDrainPolicy {
    fileprivate var policy: JobDrainPolicy {
        switch self {
        case .evict: .evict
        case .wait(let limit): .wait(upTo: limit)
        case .never: .never
        }
    }
}

extension PolicySettings.Waiver {
    fileprivate func waiver(at index: Int, of file: String) throws -> Waiver {
        do {
            return try Waiver(rule: rule, subject: subject, until: until, reason: reason)
        } catch {
            throw UserError("\(file):\(line): policy.waivers[\(index)]: \(error)")
        }
    }
}
