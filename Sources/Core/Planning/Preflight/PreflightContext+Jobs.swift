import ClusterModel
import PlanModel

extension PreflightContext {
    /// Returns the pod's Job and the Job's failure count. Nil if the pod has no Job, or the Job does not count
    /// evictions as failures.
    func jobFailures(of pod: Int) -> (job: WorkloadID, failures: JobFailureCount)? {
        guard indexed.flags[pod].contains(.job), let job = indexed.pod(pod).workload else { return nil }
        return cluster.workloads[job]?.jobFailures.map { (job, $0) }
    }

    /// The names of the Job, the pod and the node. The user can give any of them to accept this pod's eviction.
    func jobWaiverSubjects(of pod: Int) -> [String] {
        indexed.pod(pod).waiverSubjects + (indexed.initialNode[pod].map { [nodeName($0)] } ?? [])
    }

    /// Describes how to raise `backoffLimit` so that the Job survives this many evictions.
    func backoffLimitFix(for job: WorkloadID, _ failures: JobFailureCount, evictions: Int) -> LocalizableMessage {
        let limit = "{\"spec\":{\"backoffLimit\":\(failures.count + evictions)}}"
        return
            "use --jobs wait:DURATION, or raise the Job's backoffLimit: "
            + "\(command: "kubectl -n \(job.namespace) patch job \(job.name) -p '\(limit)'")"
    }

    func jobWaitText(timeout: Duration) -> LocalizableMessage {
        wording.translate(
            "the drain evicts a Job pod if it has not finished within \(timeout.components.seconds / 60) min"
        )
    }
}
