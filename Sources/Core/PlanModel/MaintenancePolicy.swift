package import ClusterModel

/// The limits and options that the user sets for a plan.
package struct MaintenancePolicy: Hashable, Sendable {
    /// How many nodes may be out of service at once. A percentage rounds down, to at least one node.
    package var maxOut: CountOrPercent
    /// How many nodes of one zone may be out of service at once. Nil sets no limit. A percentage refers to the nodes of
    /// that zone.
    package var perZone: CountOrPercent?
    /// How many nodes of each node pool may be out of service at once. A node can be in several pools.
    package var pools: [NodePoolMaxUnavailable]
    /// If true, all nodes of a wave are in the same zone.
    package var oneZoneAtATime: Bool
    /// How many pods of a workload without a PDB may be down at once. Nil means no limit. See `Pod.mayBeReplica`.
    package var defaultBudget: CountOrPercent?
    /// A small first wave of workers that is watched before the others follow.
    package var canary: CanaryPolicy?
    package var jobs: JobDrainPolicy
    /// If true, the nodes of later waves get a `PreferNoSchedule` taint, so that fewer pods move twice.
    package var steering: Bool
    /// If true, pods are moved from full nodes to emptier ones after the last wave.
    package var rebalance: Bool
    /// Nil in a stored plan that leaves the choice to the config file of its run.
    package var startFirst: StartFirstMode?
    /// If true, nothing is installed on a node that has its pods.
    package var alwaysDrain = false
    /// If true, machines reboot by kexec where that is safe.
    package var kexec = false
    /// The control-plane nodes that may share a wave with workers, one at a time.
    package var controlPlaneBesideWorkers: Set<String> = []
    /// The blocking findings that the user has accepted.
    package var waivers: [Waiver]

    package static let defaultMaxOut = CountOrPercent.percent(10)

    package init(
        maxOut: CountOrPercent = defaultMaxOut,
        perZone: CountOrPercent? = nil,
        pools: [NodePoolMaxUnavailable] = [],
        oneZoneAtATime: Bool = false,
        defaultBudget: CountOrPercent? = .count(1),
        canary: CanaryPolicy? = nil,
        jobs: JobDrainPolicy = .evict,
        steering: Bool = true,
        rebalance: Bool = false,
        startFirst: StartFirstMode? = nil,
        waivers: [Waiver] = []
    ) {
        self.maxOut = maxOut
        self.perZone = perZone
        self.pools = pools
        self.oneZoneAtATime = oneZoneAtATime
        self.defaultBudget = defaultBudget
        self.canary = canary
        self.jobs = jobs
        self.steering = steering
        self.rebalance = rebalance
        self.startFirst = startFirst
        self.waivers = waivers
    }

    /// How many nodes may be out of service at once, in a cluster with `nodes` nodes.
    package func nodesOut(of nodes: Int) -> Int { Self.limit(maxOut, of: nodes) }

    /// Converts a count or percentage into a number of nodes, for a group with `nodes` nodes. The result is at least
    /// one.
    package static func limit(_ value: CountOrPercent, of nodes: Int) -> Int {
        switch value {
        // The upper bound keeps sums with the limit from overflowing.
        case .count(let count): min(max(1, count), Int(Int32.max))
        case .percent(let percent): max(1, nodes * percent / 100)
        }
    }
}

/// How many nodes of a node pool may be out of service at once.
package struct NodePoolMaxUnavailable: Hashable, Sendable {
    /// Selects the nodes of the pool.
    package var selector: LabelSelector
    /// How many nodes of the pool may be out of service at once. A percentage refers to the pool's nodes.
    package var maxOut: CountOrPercent

    package init(selector: LabelSelector, maxOut: CountOrPercent) {
        self.selector = selector
        self.maxOut = maxOut
    }
}

/// The settings for the canary wave: a small first wave of workers that is observed before the other waves start.
package struct CanaryPolicy: Hashable, Sendable {
    /// The number of canary nodes. These workers are maintained first, and are then observed before a larger wave
    /// begins.
    package var nodes: Int
    /// How long the canary wave (the small first wave) is observed after its nodes are back in service.
    package var soak: Duration

    package init(nodes: Int, soak: Duration) {
        self.nodes = nodes
        self.soak = soak
    }

    /// Returns how many more canary (test) nodes are needed, or nil if normal waves may begin.
    ///
    /// One canary wave is enough if normal waves are no larger than `nodes`.
    ///
    /// - Parameters:
    ///   - nodes: The requested number of canary nodes.
    ///   - maxOut: The largest wave size.
    package static func remainingNodes(of nodes: Int, completed: Int, maxOut: Int) -> Int? {
        if completed == 0 { return max(1, nodes) }
        return completed < nodes && nodes < maxOut ? nodes - completed : nil
    }
}

/// How a drain treats Job pods and other batch pods; see `Pod.isBatch`.
package enum JobDrainPolicy: Hashable, Sendable {
    /// Batch pods are evicted like other pods, and restart their work.
    case evict
    /// The drain waits this long for batch pods, then evicts them.
    case wait(upTo: Duration)
    /// Batch pods are never evicted. The node waits until they finish.
    case never

    /// True if this eviction risk matters for the plan. The only exception is a `.forbidden` risk of a Job pod, when
    /// drains wait for Jobs.
    package func considers(_ risk: EvictionRisk, of pod: Pod) -> Bool {
        guard case .forbidden = risk, pod.owner?.kind == "Job" else { return true }
        return !waitsForJobs
    }

    /// True for a batch pod without a controller, if drains wait for Jobs for a limited time. Without a waiver, such a
    /// pod is not evicted even after that time.
    package func awaitsEnd(ofBarePod pod: Pod) -> Bool {
        guard case .wait = self else { return false }
        return pod.owner == nil && pod.isBatch
    }

    /// True if drains wait for Jobs to finish. Job pods then do not count against a PDB.
    package var waitsForJobs: Bool { self != .evict }
}
