import ClusterModel

/// What an API server says of its version: its release, and the older version that it may behave as.
struct APIServerVersion: Hashable, Sendable {
    var release: Version?
    /// Nil where it behaves as its own.
    var emulated: Version?

    /// Reads what `/version` answers.
    init(json cursor: inout JSONCursor) throws {
        let fields = try cursor.map()
        release = fields["gitVersion"].flatMap { Version($0) }
        guard let major = fields["emulationMajor"].flatMap({ Int($0) }) else { return }
        guard let minor = fields["emulationMinor"].flatMap({ Int($0.prefix(while: \.isWholeNumber)) }) else { return }
        let behaviour = Version(major: major, minor: minor)
        if release?.hasLaterMinor(than: behaviour) == true { emulated = behaviour }
    }
}
