/// Checks each eviction of one client against the PDBs at the time of the eviction. Events are ordered by resource
/// version, so clocks and watch delays do not matter.
struct EvictionAuditor {
    private(set) var violations: [String] = []
    /// The number of evictions that were checked.
    private(set) var checkedCount = 0
    /// The pods of single-replica workloads whose replacement became Ready while they were still healthy.
    private(set) var replacedFirst: Set<String> = []

    /// For each pod, the number of granted evictions that are not yet matched with a termination.
    private var evicted: [String: Int]
    /// Pod terminations that no PDB granted. Either the client or another user caused them.
    private var ungranted: [(pod: String, budget: String, revision: Int)] = []
    private let gaps: [ClosedRange<Int>]
    private var pods: [String: ObservedPod]
    private var budgets: [String: ObservedPDB]
    private var replicas: [String: Int]
    /// The `disruptionsAllowed` and `desiredHealthy` just before each granted eviction, by PDB and pod.
    private var grants: [String: [String: (allowed: Int, desired: Int)]] = [:]
    /// Workloads that lost pods for other reasons, which the disruption controller has not counted yet. Until it has,
    /// the API server grants evictions by outdated numbers.
    private var uncounted: Set<String> = []

    /// - Parameters:
    ///   - evicted: the pod of each eviction that the client was granted, as `NAMESPACE/NAME`.
    ///   - deleted: the pods that other users deleted.
    init(_ seen: ClusterRecording, evicted: [String], deleted: [String] = []) {
        self.evicted = evicted.reduce(into: [:]) { $0[$1, default: 0] += 1 }
        gaps = seen.gaps
        pods = Dictionary(seen.pods.map { ($0.uid, $0) }) { first, _ in first }
        budgets = Dictionary(seen.budgets.map { ($0.name, $0) }) { first, _ in first }
        replicas = seen.replicas
        let ordered = seen.events.enumerated().sorted {
            ($0.element.revision, $0.offset) < ($1.element.revision, $1.offset)
        }
        for moment in ordered.map(\.element) { apply(moment.event, at: moment.revision) }
        // StatefulSet pods reuse their names, and other users may delete them too, so count the deletions by name.
        var deleted = deleted.reduce(into: [:]) { $0[$1, default: 0] += 1 }
        for end in ungranted {
            if deleted[end.pod, default: 0] > 0 {
                deleted[end.pod, default: 0] -= 1
            } else if self.evicted[end.pod, default: 0] > 0 {
                self.evicted[end.pod, default: 0] -= 1
                violations.append("\(end.pod) went though \(end.budget) allowed nothing (revision \(end.revision))")
            }
        }
    }

    private mutating func apply(_ event: ClusterRecording.Event, at revision: Int) {
        switch event {
        case .node: break
        case .replicas(let workload, let count): replicas[workload] = count
        case .budget(let budget): apply(budget)
        case .podGone(let uid):
            guard let pod = pods.removeValue(forKey: uid) else { return }
            if pod.ready, !pod.terminating { uncounted.insert(pod.workload) }
        case .pod(let pod):
            let before = pods.updateValue(pod, forKey: pod.uid)
            if pod.ready, before?.ready != true, replicas[pod.workload] == 1 {
                let others = pods.values.filter { $0.workload == pod.workload && $0.uid != pod.uid }
                replacedFirst.formUnion(others.filter { $0.ready && !$0.terminating }.map(\.id))
            }
            guard let before, before.ready, !before.terminating else { return }
            if pod.terminating, evicted[pod.id, default: 0] > 0, checkTermination(pod, at: revision) {
                evicted[pod.id, default: 0] -= 1
            } else if pod.terminating || !pod.ready {
                uncounted.insert(pod.workload)
            }
        }
    }

    private mutating func apply(_ budget: ObservedPDB) {
        let before = budgets.updateValue(budget, forKey: budget.name)
        let granted = budget.ledger.disrupted.filter { before?.ledger.disrupted[$0.key] != $0.value }.keys
        guard granted.isEmpty else {
            let allowed = before.map { $0.ledger.isCurrent ? $0.ledger.allowed : 0 } ?? 0
            for pod in granted { grants[budget.name, default: [:]][pod] = (allowed, (before ?? budget).ledger.desired) }
            return
        }
        if budget.ledger.healthy <= healthy(budget.workload) { uncounted.remove(budget.workload) }
    }

    private func healthy(_ workload: String) -> Int {
        pods.values.count { $0.workload == workload && $0.ready && !$0.terminating }
    }

    /// Checks one termination, and returns true if the pod's PDBs granted it.
    private mutating func checkTermination(_ pod: ObservedPod, at revision: Int) -> Bool {
        if gaps.contains(where: { $0.contains(revision) }) { return true }
        checkedCount += 1
        for budget in budgets.values.sorted(by: { $0.name < $1.name }) where budget.workload == pod.workload {
            guard let grant = grants[budget.name]?.removeValue(forKey: pod.name), grant.allowed > 0 else {
                ungranted.append((pod.id, budget.name, revision))
                return false
            }
            if uncounted.contains(pod.workload) { continue }
            // A PDB change that the controller has not seen yet does not apply. The API server deletes the pod in a
            // second write, so a scale-up between the grant and that write does not apply either.
            let rule = replicas[pod.workload].map { budget.desiredHealthy(replicas: $0) } ?? 0
            let desired = min(rule, budget.ledger.desired, grant.desired)
            let left = healthy(pod.workload)
            if left < desired {
                violations.append(
                    "\(pod.id) left \(budget.name) with \(left) healthy pods of \(desired) (revision \(revision))"
                )
            }
        }
        return true
    }
}
