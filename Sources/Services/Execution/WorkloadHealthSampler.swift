import Availability
import ClusterModel
import Rollout

/// Produces a health sample whenever the pod counts of a workload or PDB change.
struct WorkloadHealthSampler {
    private var counts: ClusterHealthTracker?
    private var last: [RunHealthSample.SampledObjectID: RunHealthSample] = [:]
    /// The workloads that each PDB selected when it was last seen.
    private var selectedWorkloads: [BudgetID: [WorkloadID]] = [:]

    /// Creates a sampler that starts from the last known pod counts.
    ///
    /// - Parameter earlier: the samples that were recorded before the run was resumed.
    init(after earlier: [RunHealthSample] = []) {
        for sample in earlier { remember(sample) }
    }

    /// Compares the pod counts in this snapshot with the last known counts. Returns a health sample for each workload
    /// and PDB whose counts have changed.
    mutating func samples(of cluster: Cluster, at instant: Instant) -> [RunHealthSample] {
        var fresh = ClusterHealthTracker(cluster, guarded: selectedWorkloads)
        _ = fresh.changes()
        counts = fresh
        let present = fresh.currentHealth.compactMap { RunHealthSample($0, at: instant) }
        let subjects = Set(present.map(\.subject))
        let gone = last.values.filter { $0.wanted != 0 && !subjects.contains($0.subject) }.map {
            RunHealthSample(at: instant, subject: $0.subject, healthy: 0, wanted: 0)
        }
        return changedSamples(in: present + gone) { _ in true }
    }

    /// Applies all these changes of the cluster, and returns the resulting health samples. Empty before the first
    /// snapshot.
    mutating func samples(after changes: [ClusterChange], at instant: Instant) -> [RunHealthSample] {
        for change in changes { counts?.apply(change) }
        return changedSamples(in: (counts?.changes() ?? []).compactMap { RunHealthSample($0, at: instant) }) {
            // Produce no sample for a workload or PDB that has never existed.
            $0.wanted != 0 || $0.healthy != 0 || !$0.workloads.isEmpty
        }
    }

    /// A Ready pod that cannot be reached is not healthy. The result applies from `since`, or from the last sample.
    mutating func samples(after answer: PodReachability, since: Instant) -> [RunHealthSample] {
        if case .noData = answer.result { return [] }
        let isReachable = if case .failed = answer.result { false } else { true }
        counts?.setReachable(isReachable, pod: answer.pod, uid: answer.uid)
        var samples = (counts?.changes() ?? []).compactMap { RunHealthSample($0, at: since) }
        for index in samples.indices { samples[index].at = max(since, last[samples[index].subject]?.at ?? since) }
        return changedSamples(in: samples) { _ in false }
    }

    /// Records that the cluster cannot be observed from `instant` on. Returns an "unobserved" sample for every workload
    /// and PDB.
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
    /// Converts a health reading into a sample. Nil if the reading is about a node, because a run only samples
    /// workloads and PDBs.
    fileprivate init?(_ reading: ClusterObjectHealth, at instant: Instant) {
        let subject: SampledObjectID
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
