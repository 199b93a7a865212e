package import BackendAPI
package import ClusterModel
import Rollout
import Support

/// Watches the cluster during a run.
extension RunExecutor {
    /// Passes every event of the run's watch to `handler` too, so that no second watch is needed.
    package func forwardClusterEvents(to handler: @escaping @Sendable (ClusterWatchEvent, Instant) -> Void) {
        clusterEventHandler = handler
    }

    func watchCluster() async throws {
        do {
            for try await observation in control.observe(asking: checks.liveness, time: time) {
                clusterEventHandler?(observation, time.now)
                switch observation {
                case .snapshot(let cluster):
                    try await health.record(cluster)
                    enqueue(.snapshot(cluster))
                case .change(let change):
                    try await health.record([change])
                    enqueue(.changed(change))
                case .relisted(let changes):
                    try await health.record(changes)
                    for change in changes { enqueue(.changed(change)) }
                case .interrupted(let reason, let since):
                    let since = since ?? time.now
                    try await health.recordGap(since: since)
                    enqueue(.watchLost(reason: LocalizableMessage(reason), since: since))
                case .upToDate(let requestedAt):
                    if watchFreshness.recordResponse(sentAt: requestedAt, receivedAt: time.now) { enqueue(.upToDate) }
                }
            }
        } catch is CancellationError {
            throw CancellationError()
        } catch {
            enqueue(.failed(error))
        }
    }

}
