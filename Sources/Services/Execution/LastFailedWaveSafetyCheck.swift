import ClusterModel
import PlanModel

/// A cached failure of a wave's validation against the live cluster. While the cluster is unchanged, the validation
/// would fail again, so it is skipped.
struct LastFailedWaveSafetyCheck: Sendable {
    struct CheckedWaveAndCluster: Equatable, Sendable {
        var wave: Wave
        var remaining: [String]
        var settled: Set<String>
        var cluster: Cluster
    }

    var input: CheckedWaveAndCluster
    var reason: LocalizableMessage
    /// The advice for the user on how to solve the problem that blocks the wave.
    var fix: LocalizableMessage?
    var at: Instant

    /// How long a failure stays cached. The time is limited because `evenkeel.io/hold` annotations and accepted
    /// findings expire without any cluster change.
    private static let validity: Duration = .seconds(60)

    func isValid(_ other: CheckedWaveAndCluster, at now: Instant) -> Bool { now < at + Self.validity && input == other }
}
