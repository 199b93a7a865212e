import ClusterModel
import Planning

/// A proof that did not hold, and what it was asked of: on the same cluster it does not hold a moment later either.
struct CachedWaveValidationFailure: Sendable {
    struct ValidationInput: Equatable, Sendable {
        var wave: Wave
        var remaining: [String]
        var settled: Set<String>
        var cluster: Cluster
    }

    var input: ValidationInput
    var reason: String
    /// What the plan says about the obstacle.
    var fix: String?
    var at: Instant

    /// Waivers and holds end by the hour.
    private static let validity: Duration = .seconds(60)

    func isValid(_ other: ValidationInput, at now: Instant) -> Bool { now < at + Self.validity && input == other }
}
