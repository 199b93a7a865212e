import ClusterModel

extension PlanVerifier.WaveReplay {
    /// The Job controller ends a Job once more pods have failed than its `backoffLimit`, and evicted ones are among them.
    ///
    /// What the waves of a plan evict in hours is not summed up: most Jobs have ended by then, and each wave is looked at again.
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
