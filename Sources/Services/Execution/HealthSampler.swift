import Availability
import ClusterModel
import Rollout

/// Turns looks at the cluster into samples, one for each change of a number. A change costs what it touches.
struct HealthSampler {
    private var counts: HealthCounts?
    private var last: [RunHealthSample.Subject: RunHealthSample] = [:]
    /// The workloads that each budget selected when it was last seen.
    private var selectedWorkloads: [BudgetID: [WorkloadID]] = [:]

    /// - Parameter earlier: what the run had seen before it was taken up again.
    init(after earlier: [RunHealthSample] = []) {
        for sample in earlier { remember(sample) }
    }

    /// What differs from what was known before.
    mutating func samples(of cluster: Cluster, at instant: Instant) -> [RunHealthSample] {
        var fresh = HealthCounts(cluster, guarded: selectedWorkloads)
        _ = fresh.changes()
        counts = fresh
        let present = fresh.readings.compactMap { RunHealthSample($0, at: instant) }
        let subjects = Set(present.map(\.subject))
        let gone = last.values.filter { $0.wanted != 0 && !subjects.contains($0.subject) }.map {
            RunHealthSample(at: instant, subject: $0.subject, healthy: 0, wanted: 0)
        }
        return changedSamples(in: present + gone) { _ in true }
    }

    /// What the changes make different together; nothing before the first look.
    mutating func samples(after changes: [ClusterChange], at instant: Instant) -> [RunHealthSample] {
        for change in changes { counts?.apply(change) }
        return changedSamples(in: (counts?.changes() ?? []).compactMap { RunHealthSample($0, at: instant) }) {
            // What is not there, and was not, is no news.
            $0.wanted != 0 || $0.healthy != 0 || !$0.workloads.isEmpty
        }
    }

    /// From this moment on nobody can look; what was seen after it was seen.
    mutating func beginGap(at instant: Instant) -> [RunHealthSample] {
        counts = nil
        let gaps = last.values.filter(\.observed).map { sample in
            var gap = sample
            gap.at = max(instant, sample.at)
            gap.observed = false
            return gap
        }
        for gap in gaps { last[gap.subject] = gap }
        return gaps
    }

    private mutating func changedSamples(
        in samples: [RunHealthSample],
        where shouldRecordFirst: (RunHealthSample) -> Bool
    ) -> [RunHealthSample] {
        let changed = samples.filter { sample in
            guard let known = last[sample.subject] else { return shouldRecordFirst(sample) }
            return !known.hasSameValues(as: sample)
        }
        for sample in changed {
            last[sample.subject] = sample
            remember(sample)
        }
        return changed
    }

    private mutating func remember(_ sample: RunHealthSample) {
        if case .budget(let id) = sample.subject { selectedWorkloads[id] = sample.workloads }
    }
}

extension RunHealthSample {
    /// Nil of a node: a run's samples are of workloads and budgets.
    fileprivate init?(_ reading: CurrentResourceHealth, at instant: Instant) {
        let subject: Subject
        switch reading.subject {
        case .workload(let id): subject = .workload(id)
        case .budget(let id): subject = .budget(id)
        case .node: return nil
        }
        self.init(
            at: instant,
            subject: subject,
            healthy: reading.healthy,
            wanted: reading.wanted,
            workloads: reading.workloads
        )
    }

    fileprivate func hasSameValues(as other: RunHealthSample) -> Bool {
        observed == other.observed && healthy == other.healthy && wanted == other.wanted && workloads == other.workloads
    }
}
