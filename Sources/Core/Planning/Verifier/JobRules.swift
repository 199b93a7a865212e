import ClusterModel

extension PlanVerifier.WaveReplay {
    /// Checks that no eviction makes a Job exceed its `backoffLimit`. The Job controller counts evicted pods as failed.
    ///
    /// Each wave is checked alone, without the evictions of earlier waves. Most Jobs finish between two waves, and each
    /// wave is verified again before it starts.
    func jobViolations(_ evicted: [[Int]], wave: Int) -> [PlanViolation] {
        if verifier.jobFailures.isEmpty { return [] }
        return evicted.joined().compactMap { index in
            guard let job = pod(index).workload, let known = verifier.jobFailures[job], !waivesForbiddenEviction(index)
            else {
                return nil
            }
            return .move(pod(index).id, .endsJob(limit: known.limit), wave: wave)
        }
    }
}
