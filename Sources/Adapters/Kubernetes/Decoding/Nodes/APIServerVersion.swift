import ClusterModel

/// The version that an API server reports: its release, and the older version that it might emulate.
struct APIServerVersion: Hashable, Sendable {
    var release: Version?
    /// The older Kubernetes version that the API server emulates (`--emulated-version`). Nil if it emulates none.
    var emulated: Version?

    /// Parses the response of `/version`.
    init(json cursor: inout JSONCursor) throws {
        let fields = try cursor.map()
        release = fields["gitVersion"].flatMap { Version($0) }
        guard let major = fields["emulationMajor"].flatMap({ Int($0) }) else { return }
        guard let minor = fields["emulationMinor"].flatMap({ Int($0.prefix(while: \.isWholeNumber)) }) else { return }
        let behaviour = Version(major: major, minor: minor)
        if release?.hasLaterMinor(than: behaviour) == true { emulated = behaviour }
    }
}
