/// The parts of the local system that an SSH configuration can refer to: user, files, DNS and commands.
package struct SSHConfigLocalEnvironment: Sendable {
    package var home: String
    package var localUser: String
    package var userID: UInt32
    package var localHostName: String
    package var variable: @Sendable (_ name: String) -> String?
    /// Returns the home directory of a user. Nil if the user does not exist.
    package var homeDirectoryOf: @Sendable (_ user: String) -> String?
    /// Returns a file's content. Nil if the file cannot be read.
    package var contents: @Sendable (_ path: String) -> String?
    /// Whether only the user and root may write to a file.
    package var hasSafePermissions: @Sendable (_ path: String) -> Bool
    /// The files whose paths match a glob(7) pattern, sorted.
    package var glob: @Sendable (_ pattern: String) -> [String]
    /// Runs a command in the user's shell, and returns true if it exits with 0.
    package var commandSucceeds: @Sendable (_ command: String) -> Bool
    /// Returns the normalized form of an IP address. Nil if the text is not an address.
    package var normalizedAddress: @Sendable (_ text: String) -> String?
    /// Whether the computer that runs Evenkeel has an address in a network such as `10.0.0.0/8`. Nil if the text is not
    /// a network.
    package var isInNetwork: @Sendable (_ network: String) -> Bool?
    /// The version that `ssh -V` prints, such as `OpenSSH_9.2p1`. Nil if `ssh` is not installed.
    package var sshVersion: @Sendable () -> String?
    /// Returns the canonical DNS name (CNAME) of a host. Empty if it has none, nil if the host does not resolve.
    package var canonicalName: @Sendable (_ name: String) -> String?

    package init(
        home: String,
        localUser: String,
        userID: UInt32 = 0,
        localHostName: String = "localhost",
        variable: @escaping @Sendable (String) -> String? = { _ in nil },
        homeDirectoryOf: @escaping @Sendable (String) -> String? = { _ in nil },
        contents: @escaping @Sendable (String) -> String? = { _ in nil },
        hasSafePermissions: @escaping @Sendable (String) -> Bool = { _ in true },
        glob: @escaping @Sendable (String) -> [String] = { _ in [] },
        commandSucceeds: @escaping @Sendable (String) -> Bool = { _ in false },
        normalizedAddress: @escaping @Sendable (String) -> String? = { _ in nil },
        isInNetwork: @escaping @Sendable (String) -> Bool? = { _ in nil },
        sshVersion: @escaping @Sendable () -> String? = { nil },
        canonicalName: @escaping @Sendable (String) -> String? = { _ in nil }
    ) {
        self.home = home
        self.localUser = localUser
        self.userID = userID
        self.localHostName = localHostName
        self.variable = variable
        self.homeDirectoryOf = homeDirectoryOf
        self.contents = contents
        self.hasSafePermissions = hasSafePermissions
        self.glob = glob
        self.commandSucceeds = commandSucceeds
        self.normalizedAddress = normalizedAddress
        self.isInNetwork = isInNetwork
        self.sshVersion = sshVersion
        self.canonicalName = canonicalName
    }

    /// Returns the real environment of this process: its user, files, DNS and shell.
    ///
    /// - Parameter isInNetwork: returns whether the local computer has an address in a network, or nil if the text is
    ///   not a network.
    package static func current(
        home: String,
        isInNetwork: @escaping @Sendable (String) -> Bool? = { _ in nil }
    ) -> SSHConfigLocalEnvironment {
        SSHConfigLocalEnvironment(
            home: home,
            localUser: POSIXCalls.userName,
            userID: POSIXCalls.userID,
            localHostName: POSIXCalls.hostName,
            variable: { POSIXCalls.environmentVariable($0) },
            homeDirectoryOf: { POSIXCalls.home(of: $0) },
            contents: { path in
                guard let bytes = tryOrLog({ try POSIXCalls.contents(ofFile: path, limit: 1 << 20) }) else {
                    return nil
                }
                return String(decoding: bytes, as: UTF8.self)
            },
            hasSafePermissions: { POSIXCalls.hasSafePermissions($0) },
            glob: { POSIXCalls.files(matching: $0) },
            commandSucceeds: { LocalShellCommand.succeeds($0) },
            normalizedAddress: { POSIXCalls.address($0) },
            isInNetwork: isInNetwork,
            sshVersion: { OpenSSHProgram.installedVersion },
            canonicalName: { POSIXCalls.canonicalName($0) }
        )
    }

    /// Replaces a leading `~` or `~USER` in the path with the home directory.
    func expandingTilde(_ path: String) -> String {
        guard path.hasPrefix("~") else { return path }
        let user = path.dropFirst().prefix { $0 != "/" }
        guard let home = user.isEmpty ? home : homeDirectoryOf(String(user)) else { return path }
        let rest = path.dropFirst(user.count + 1).drop { $0 == "/" }
        return home + (home.hasSuffix("/") ? "" : "/") + rest
    }
}
