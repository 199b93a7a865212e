import ClusterModel
import PlanModel

/// Warns about Jobs that would exceed their backoff limit. Each eviction counts as a failure, and the check adds up the
/// evictions of all waves.
///
/// The warning blocks no node, because the Job might finish before its last planned eviction.
struct EvictionsExceedJobBackoffCheck: PreflightCheck {
    let context: PreflightContext
    let draft: PlanDraft

    func run() -> PreflightCheckResult {
        var result = PreflightCheckResult()
        for (job, moves) in evictionsByJob() {
            checkLimitPerIndex(of: job, moves, into: &result)
            guard let failures = cluster.workloads[job]?.jobFailures, failures.remaining > 0 else { continue }
            if moves.count > failures.remaining { report(job, failures, evictedBy: moves, into: &result) }
        }
        return result
    }

    private func report(
        _ job: WorkloadID,
        _ failures: JobFailureCount,
        evictedBy moves: [DraftWave.Move],
        into result: inout PreflightCheckResult
    ) {
        let name = "\(job.namespace)/\(job.name)"
        let message: LocalizableMessage =
            "Job \(name) tolerates only \(failures.remaining, "more failure") (backoffLimit \(failures.limit)), but "
            + "this plan requires \(moves.count, "eviction") of its pods"
        let fix = context.backoffLimitFix(for: job, failures, evictions: moves.count)
        if let move = moves.first, moves.allSatisfy({ isWaived(pod: $0.pod) }) {
            // Report a blocking finding even if the user has accepted these evictions. `PreflightReport` then turns it
            // into a warning.
            let subjects = context.jobWaiverSubjects(of: move.pod)
            let outcome: LocalizableMessage = "\(message), so the Job would fail permanently"
            return result.add(
                DrainObstacle(
                    node: move.from,
                    rule: .evictionForbidden,
                    subjects: subjects,
                    message: outcome,
                    fix: fix
                )
            )
        }
        result.add(
            Finding(
                rule: .evictionForbidden,
                severity: .warning,
                subject: name,
                workload: job,
                message: "\(message), so the Job may fail permanently",
                fix: fix
            )
        )
    }

    /// Warns if the plan evicts a pod of an Indexed Job more often than the Job's `backoffLimitPerIndex` allows. A pod
    /// can be evicted several times, in different waves.
    private func checkLimitPerIndex(
        of job: WorkloadID,
        _ moves: [DraftWave.Move],
        into result: inout PreflightCheckResult
    ) {
        var evictions: [Int: Int] = [:]
        for move in moves { evictions[move.pod, default: 0] += 1 }
        for (pod, count) in evictions.sorted(by: { $0.key < $1.key }) {
            guard let failuresLeft = context.indexed.pod(pod).failuresLeft, failuresLeft > 0, count > failuresLeft
            else { continue }
            result.add(
                Finding(
                    rule: .evictionForbidden,
                    severity: .warning,
                    pod: context.indexed.pod(pod).id,
                    workload: job,
                    message:
                        "Job pod \(context.indexed.pod(pod).id) is allowed only \(failuresLeft, "more failure") by "
                        + "backoffLimitPerIndex, but this plan requires \(count, "eviction"), so its index would "
                        + "fail permanently",
                    fix: "let the drain wait for the Job with --jobs wait:DURATION"
                )
            )
        }
    }

    /// Returns the evictions of each Job. A pod appears once for each of its evictions.
    private func evictionsByJob() -> [(job: WorkloadID, moves: [DraftWave.Move])] {
        if context.waivers.policy.jobs.waitsForJobs { return [] }
        var moves: [WorkloadID: [DraftWave.Move]] = [:]
        for move in draft.waves.lazy.flatMap(\.moves) where context.indexed.flags[move.pod].contains(.job) {
            if let job = context.indexed.pod(move.pod).workload { moves[job, default: []].append(move) }
        }
        return moves.sorted { $0.key < $1.key }.map { (job: $0.key, moves: $0.value) }
    }

    private func isWaived(pod: Int) -> Bool {
        context.waivers.matchingWaiver(for: .evictionForbidden, context.jobWaiverSubjects(of: pod)) != nil
    }
}
