import ClusterModel
import Planning

/// Caches a failed validation of a wave against the live cluster, together with its input. While the cluster is
/// unchanged, repeating the validation would fail again.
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

    /// How long the cached result is valid. The result can change even if the cluster does not, because waivers
    /// (accepted findings) and `evenkeel.io/hold` annotations expire.
    private static let validity: Duration = .seconds(60)

    func isValid(_ other: ValidationInput, at now: Instant) -> Bool { now < at + Self.validity && input == other }
}
