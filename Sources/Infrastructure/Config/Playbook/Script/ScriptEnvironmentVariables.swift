/// The environment variables that Evenkeel sets for every script: the node, its role, the versions and the run.
package struct ScriptEnvironmentVariables: Hashable, Sendable {
    package var node: String
    package var role: PlaybookNodeRole
    /// The node's version before the upgrade, such as `v1.35.4`. Empty if the plan is not an upgrade.
    package var fromVersion: String
    /// The node's target version. Empty if the plan is not an upgrade.
    package var targetVersion: String
    package var runID: String
    /// The phase of a reversible upgrade: `trial` (can be rolled back), `back` (the rollback) or `confirm` (final).
    /// Empty for other plans.
    package var upgradeStep = ""

    package init(
        node: String,
        role: PlaybookNodeRole,
        fromVersion: String = "",
        targetVersion: String = "",
        runID: String
    ) {
        self.node = node
        self.role = role
        self.fromVersion = fromVersion
        self.targetVersion = targetVersion
        self.runID = runID
    }

    /// Returns all environment variables for a playbook script.
    ///
    /// - Parameter inputs: The values of the playbook's parameters. They never override a variable that Evenkeel sets.
    package func variables(inputs: [String: String] = [:]) -> [String: String] {
        let builtIn = [
            "NODE": node, "ROLE": role.rawValue, Self.fromVersionName: fromVersion,
            Self.targetVersionName: targetVersion, "RUN_ID": runID, "UPGRADE_STEP": upgradeStep,
        ]
        return builtIn.merging(inputs) { builtIn, _ in builtIn }
    }

    /// The names of the environment variables that Evenkeel sets, in the same order as in the documentation.
    package static let names = ["NODE", "ROLE", fromVersionName, targetVersionName, "RUN_ID", "UPGRADE_STEP"]

    /// More environment variables that Evenkeel sets. A playbook input with the same name overrides them.
    package static let replaceableNames = [
        addressName, machinesName, "KUBECONFIG", "KUBE_CONTEXT", "HELM_KUBECONTEXT",
    ]

    package static let addressName = "NODE_ADDRESS"
    package static let machinesName = "MACHINES"
    package static let fromVersionName = "FROM_VERSION"
    package static let targetVersionName = "TARGET_VERSION"
    /// Set to `yes` for the steps of a node that has kept its pods.
    package static let inPlaceName = "EVENKEEL_IN_PLACE"

    /// Environment variables that the shell or the dynamic loader uses. A playbook input with such a name would change
    /// how scripts run.
    private static let reservedNames: Set<String> = [
        "BASHOPTS", "BASH_ENV", "CDPATH", "ENV", "EUID", "HOME", "IFS", "LINENO", "OLDPWD", "OPTARG", "OPTIND",
        "PATH", "PPID", "PS1", "PS2", "PS4", "PWD", "SHELL", "SHELLOPTS", "UID", "_",
    ]

    /// Whether a name is a shell identifier (POSIX 3.235: letters, digits and underscores, no digit first).
    static func isIdentifier(_ name: String) -> Bool {
        let isLetter = { (byte: UInt8) in (byte | 0x20) >= 0x61 && (byte | 0x20) <= 0x7A || byte == 0x5F }
        guard let first = name.utf8.first, isLetter(first) else { return false }
        return name.utf8.allSatisfy { isLetter($0) || ($0 >= 0x30 && $0 <= 0x39) }
    }

    /// True if the shell or the dynamic loader uses an environment variable of this name. A playbook input (parameter)
    /// with such a name would change how scripts run.
    static func isReserved(_ name: String) -> Bool {
        reservedNames.contains(name) || ["LD_", "BASH_FUNC_", "_evenkeel_"].contains { name.hasPrefix($0) }
    }
}
