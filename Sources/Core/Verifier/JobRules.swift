import ClusterModel
import PlanModel

extension PlanVerifier.WaveReplay {
    /// Checks that no eviction makes a Job exceed its `backoffLimit`. The Job controller counts evicted pods as failed.
    ///
    /// Evictions of earlier waves are ignored, because most Jobs finish between waves. Each wave is also verified again
    /// before it starts.
    func jobViolations(_ evicted: [[Int]], wave: Int) -> [PlanViolation] {
        if verifier.jobFailures.isEmpty { return [] }
        return evicted.joined().compactMap { index in
            guard let job = pod(index).workload, let known = verifier.jobFailures[job], !acceptsForbiddenEviction(index)
            else {
                return nil
            }
            return .move(pod(index).id, .exceedsBackoffLimit(limit: known.limit), wave: wave)
        }
    }
}
