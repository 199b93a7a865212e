import ClusterModel

/// The `policy` key of a plan file. Counts and percentages are text, and times are whole seconds. A missing key means
/// no limit.
struct PlanFilePolicy: Hashable, Codable {
    struct PoolEntry: Hashable, Codable {
        var selector: PlanFileLabelSelector
        var maxOut: String
    }

    struct CanaryEntry: Hashable, Codable {
        var nodes: Int
        var soakSeconds: Int64
    }

    struct WaiverEntry: Hashable, Codable {
        var rule: String
        var subject: String
        var reason: String
        /// When the waiver (the user's acceptance of a finding) expires, as an RFC 3339 time in UTC.
        var expires: String
        /// If set, the waiver (an accepted finding) applies only to a cordon by this user.
        var cordonOwner: String?
    }

    var maxOut: String
    var perZone: String?
    var pools: [PoolEntry]?
    var oneZoneAtATime: Bool
    var defaultBudget: String?
    var canary: CanaryEntry?
    /// How long a drain waits for Job pods to finish. If missing, Job pods are evicted like other pods.
    var jobWaitSeconds: Int64?
    /// The pods of Jobs are never evicted.
    var keepsJobs: Bool?
    /// Whether nodes of later waves get a taint that makes the scheduler prefer other nodes. A missing key means true.
    var steering: Bool?
    /// Whether pods are moved from full nodes to emptier ones after the last wave. A missing key means false.
    var rebalance: Bool?
    /// Set if the user has turned start-first on or off.
    var startFirst: Bool?
    var startFirstByDefault: Bool?
    var alwaysDrain: Bool?
    var kexec: Bool?
    var controlPlaneBesideWorkers: [String]?
    var waivers: [WaiverEntry]?

    init(_ policy: MaintenancePolicy) {
        maxOut = "\(policy.maxOut)"
        perZone = policy.perZone.map { "\($0)" }
        if !policy.pools.isEmpty {
            pools = policy.pools.map { PoolEntry(selector: PlanFileLabelSelector($0.selector), maxOut: "\($0.maxOut)") }
        }
        oneZoneAtATime = policy.oneZoneAtATime
        defaultBudget = policy.defaultBudget.map { "\($0)" }
        canary = policy.canary.map { CanaryEntry(nodes: $0.nodes, soakSeconds: $0.soak.components.seconds) }
        if case .wait(let limit) = policy.jobs { jobWaitSeconds = limit.components.seconds }
        if policy.jobs == .never { keepsJobs = true }
        if !policy.steering { steering = false }
        if policy.rebalance { rebalance = true }
        if policy.alwaysDrain { alwaysDrain = true }
        if policy.kexec { kexec = true }
        if !policy.controlPlaneBesideWorkers.isEmpty {
            controlPlaneBesideWorkers = policy.controlPlaneBesideWorkers.sorted()
        }
        if policy.startFirst == .automatic {
            startFirstByDefault = true
        } else {
            startFirst = policy.startFirst.map { $0 == .always }
        }
        if !policy.waivers.isEmpty { waivers = policy.waivers.map(WaiverEntry.init) }
    }

    func policy() throws(PlanFileError) -> MaintenancePolicy {
        var policy = MaintenancePolicy(
            maxOut: try readLimit(maxOut, at: "policy.maxOut"),
            perZone: try readOptionalLimit(perZone, at: "policy.perZone"),
            pools: try readPools(),
            oneZoneAtATime: oneZoneAtATime,
            defaultBudget: try readOptionalLimit(defaultBudget, at: "policy.defaultBudget"),
            canary: try readCanary(),
            jobs: try readJobs(),
            steering: steering ?? true,
            rebalance: rebalance ?? false,
            startFirst: startFirst.map { $0 ? .always : .off } ?? (startFirstByDefault == true ? .automatic : nil),
            waivers: try readWaivers()
        )
        (policy.alwaysDrain, policy.kexec) = (alwaysDrain == true, kexec == true)
        policy.controlPlaneBesideWorkers = Set(controlPlaneBesideWorkers ?? [])
        return policy
    }

    private func readPools() throws(PlanFileError) -> [NodePoolMaxUnavailable] {
        var limits: [NodePoolMaxUnavailable] = []
        for (index, pool) in (pools ?? []).enumerated() {
            let path = "policy.pools[\(index)]"
            let selector = try pool.selector.selector(at: "\(path).selector")
            limits.append(
                NodePoolMaxUnavailable(selector: selector, maxOut: try readLimit(pool.maxOut, at: "\(path).maxOut"))
            )
        }
        return limits
    }

    private func readCanary() throws(PlanFileError) -> CanaryPolicy? {
        guard let canary else { return nil }
        if canary.nodes < 1 {
            throw .value(at: "policy.canary.nodes", found: "\(canary.nodes)", expected: "an integer of at least 1")
        }
        let soak = try readSeconds(canary.soakSeconds, at: "policy.canary.soakSeconds")
        return CanaryPolicy(nodes: canary.nodes, soak: soak)
    }

    private func readJobs() throws(PlanFileError) -> JobDrainPolicy {
        if keepsJobs == true { return .never }
        guard let jobWaitSeconds else { return .evict }
        return .wait(upTo: try readSeconds(jobWaitSeconds, at: "policy.jobWaitSeconds"))
    }

    private func readWaivers() throws(PlanFileError) -> [Waiver] {
        var values: [Waiver] = []
        for (index, entry) in (waivers ?? []).enumerated() {
            values.append(try entry.waiver(at: "policy.waivers[\(index)]"))
        }
        return values
    }

    private func readOptionalLimit(_ text: String?, at path: String) throws(PlanFileError) -> CountOrPercent? {
        guard let text else { return nil }
        return try readLimit(text, at: path)
    }

    private func readLimit(_ text: String, at path: String) throws(PlanFileError) -> CountOrPercent {
        guard let value = CountOrPercent(text) else {
            throw .value(at: path, found: text, expected: "a count or a percentage")
        }
        return value
    }

    private func readSeconds(_ seconds: Int64, at path: String) throws(PlanFileError) -> Duration {
        // Allow at most a year, so that time calculations stay in range.
        guard (0...31_536_000).contains(seconds) else {
            throw .value(at: path, found: "\(seconds)", expected: "a number of seconds from 0 to 31536000")
        }
        return .seconds(seconds)
    }
}

extension PlanFilePolicy.WaiverEntry {
    fileprivate init(_ waiver: Waiver) {
        rule = waiver.rule.rawValue
        subject = waiver.subject
        reason = waiver.reason
        expires = "\(waiver.expires)"
        cordonOwner = waiver.cordonOwner
    }

    fileprivate func waiver(at path: String) throws(PlanFileError) -> Waiver {
        guard let rule = Finding.Rule(rawValue: rule), rule.isWaivable else {
            throw .value(at: "\(path).rule", found: rule, expected: "a waivable rule")
        }
        guard let expires = Instant(text: expires) else {
            throw .value(at: "\(path).expires", found: expires, expected: "a time like 2026-12-24T00:00:00Z")
        }
        if cordonOwner != nil, rule != .externalCordon {
            throw .value(
                at: "\(path).rule",
                found: rule.rawValue,
                expected: "foreign-cordon, because cordonOwner is set"
            )
        }
        // A plan of release 1.0 has the cordon's owner only in the reason.
        let isOwn = rule == .externalCordon && reason.hasSuffix(Waiver.ownCordonReason)
        let owner = cordonOwner ?? (isOwn ? String(reason.dropLast(Waiver.ownCordonReason.count)) : nil)
        return Waiver(rule: rule, subject: subject, reason: reason, expires: expires, cordonOwner: owner)
    }
}
