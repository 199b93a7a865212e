import ClusterModel
import Planning

/// Before a wave starts, Evenkeel validates it against the live cluster. This type caches a failed validation, together
/// with its input. While the cluster is unchanged, the validation would fail again, so it is not repeated.
struct CachedWaveValidationFailure: Sendable {
    struct ValidationInput: Equatable, Sendable {
        var wave: Wave
        var remaining: [String]
        var settled: Set<String>
        var cluster: Cluster
    }

    var input: ValidationInput
    var reason: String
    /// The advice for the user on how to solve the problem that blocks the wave.
    var fix: String?
    var at: Instant

    /// How long a failed validation of a wave stays cached. The result can change even if the cluster does not. The
    /// reason is that `evenkeel.io/hold` annotations expire, and so does the user's acceptance of a finding.
    private static let validity: Duration = .seconds(60)

    func isValid(_ other: ValidationInput, at now: Instant) -> Bool { now < at + Self.validity && input == other }
}
