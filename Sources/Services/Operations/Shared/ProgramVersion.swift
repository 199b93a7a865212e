import CBuildCommit

/// The version of this program.
package enum ProgramVersion {
    private static let release = "2.0.0"

    /// The release and the commit, as in `2.0.0+3f9c2a1b`. A plain `swift build` has `dev` in place of the commit.
    package static let version: String = {
        let commit = String(cString: evenkeel_build_commit())
        return "\(release)+\(commit.isEmpty ? "dev" : commit)"
    }()
}
