import BackendAPI
import ClusterModel
import Rollout
import Support

/// Writes a sample to the journal whenever the health of a workload or a PDB changes.
actor RunHealthLog: RunPart {
    unowned let executor: RunExecutor
    private var sampler = WorkloadHealthSampler()

    init(_ executor: RunExecutor) { self.executor = executor }

    /// Continues after the samples of an earlier process.
    func resume() async throws {
        sampler = WorkloadHealthSampler(after: try await journal.samples(of: setup.run.id))
    }

    func record(_ cluster: Cluster) async throws { try await write(sampler.samples(of: cluster, at: time.now)) }

    func record(_ changes: [ClusterChange]) async throws {
        try await write(sampler.samples(after: changes, at: time.now))
    }

    func record(_ answer: PodReachability, since: Instant) async throws {
        try await write(sampler.samples(after: answer, since: since))
    }

    func recordGap(since: Instant) async throws { try await write(sampler.beginGap(at: since)) }

    private func write(_ samples: [RunHealthSample]) async throws {
        if !samples.isEmpty { try await journal.recordSamples(samples, run: setup.run.id) }
    }
}
