import ClusterModel
package import Execution
import PlanModel
import Rollout
import Support
import Synchronization

/// Caches whether waves are safe to start, across the runs of a simulation. Validating the same wave against the same
/// cluster state always gives the same result.
package final class WaveValidationCache: Sendable {
    /// Hashes of all inputs of a validation that can differ between simulated runs.
    private struct Key: Hashable {
        var question: Int
        var cluster: Int
    }

    private let verdicts = Mutex<[Key: WaveValidationResult]>([:])
    private let earlyStarts = Mutex<[Key: [NodeDrainableAheadOfSchedule]]>([:])
    /// True if the validation uses something that can expire: a finding that the user has accepted, or an
    /// `evenkeel.io/hold` annotation.
    private let dependsOnTime: Bool
    private let decorator: ValidatorDecorator

    /// A function that wraps or replaces the wave validator of a real run.
    package typealias ValidatorDecorator = @Sendable (any WaveValidator) -> any WaveValidator

    init(_ plan: Plan, on cluster: Cluster, by decorator: @escaping ValidatorDecorator) {
        self.decorator = decorator
        dependsOnTime = !plan.policy.waivers.isEmpty || !cluster.externalMaintenance.isEmpty
    }

    /// Returns a validator that calls `validator` only if the result is not cached yet.
    func cachingValidator(_ validator: any WaveValidator, time: any WallClock) -> any WaveValidator {
        CachingValidator(cache: self, validator: decorator(validator), time: time)
    }

    private struct CachingValidator: WaveValidator {
        let cache: WaveValidationCache
        let validator: any WaveValidator
        let time: any WallClock

        func validate(
            _ wave: Wave,
            remaining: [String],
            settled: Set<String>,
            in cluster: Cluster
        ) -> WaveValidationResult {
            let key = key(cluster) { hasher in
                hasher.combine(wave)
                hasher.combine(remaining)
                hasher.combine(settled)
            }
            if let known = cache.verdicts.withLock({ $0[key] }) { return known }
            let verdict = validator.validate(wave, remaining: remaining, settled: settled, in: cluster)
            cache.verdicts.withLock { $0[key] = verdict }
            return verdict
        }

        func earlyStarts(
            for request: DrainAheadOfScheduleCandidates,
            in cluster: Cluster
        ) -> [NodeDrainableAheadOfSchedule] {
            let key = key(cluster) { $0.combine(request) }
            if let known = cache.earlyStarts.withLock({ $0[key] }) { return known }
            let guests = validator.earlyStarts(for: request, in: cluster)
            cache.earlyStarts.withLock { $0[key] = guests }
            return guests
        }

        private func key(_ cluster: Cluster, _ question: (inout Hasher) -> Void) -> Key {
            var hasher = Hasher()
            question(&hasher)
            if cache.dependsOnTime { hasher.combine(time.now.milliseconds / 60_000) }
            return Key(question: hasher.finalize(), cluster: cluster.digestOfChanges)
        }
    }
}

extension Cluster {
    /// A hash of all parts of the cluster's state that can change during a simulation.
    fileprivate var digestOfChanges: Int {
        var hasher = Hasher()
        hasher.combine(nodes.count)
        for node in nodes {
            hasher.combine(node.name)
            hasher.combine(node.unschedulable)
            hasher.combine(node.ready)
            hasher.combine(node.cordonOwner)
            hasher.combine(node.kubeletVersion)
        }
        for pod in pods {
            hasher.combine(pod.uid)
            hasher.combine(pod.node)
            hasher.combine(pod.phase)
            hasher.combine(pod.ready)
            hasher.combine(pod.terminating)
        }
        hasher.combine(effectiveServerVersions)
        for budget in budgets { hasher.combine(budget.status) }
        return hasher.finalize()
    }
}
