package import ClusterModel
package import Config

/// The playbook steps for one node, and how to reach its machine.
package struct NodePlaybookSteps: Sendable {
    package var target: NodeSSHTarget
    /// The scripts that check whether the node needs maintenance. Empty if the node is maintained without such a check.
    package var needed: [String]
    /// The playbook's `inPlace` script. Nil if the node is always drained.
    package var inPlace: String?
    /// The playbook's `installAhead` script. Nil if everything is installed at the node's turn.
    package var installAhead: String?
    /// The playbook's scripts that check the node before a run begins.
    package var preflight: [PlaybookStep] = []
    /// The steps that run before the node is cordoned.
    package var preparations: [PlaybookStep]
    package var steps: [PlaybookStep]
    package var variables: [String: String]
    package var rebootTimeout: Duration
    /// False if the whole playbook runs on the local computer. Evenkeel then never logs in to the node.
    package var usesSSH = true

    package init(
        target: NodeSSHTarget,
        needed: [String] = [],
        preparations: [PlaybookStep] = [],
        steps: [PlaybookStep],
        variables: [String: String],
        rebootTimeout: Duration = Playbook.defaultRebootTimeout
    ) {
        self.target = target
        self.needed = needed
        self.preparations = preparations
        self.steps = steps
        self.variables = variables
        self.rebootTimeout = rebootTimeout
    }

    /// True if the playbook runs anything before the node is cordoned.
    package var hasPreparation: Bool { !needed.isEmpty || !preparations.isEmpty }

    /// False if all steps run on the operator's computer.
    package var logsIn: Bool { steps.contains { $0.location == .node } }

    /// True if the playbook runs anything on the node.
    package var hasWork: Bool { hasPreparation || !steps.isEmpty }

    /// Returns the environment variables for playbook scripts. In an upgrade through several versions, they name the
    /// current wave's target version.
    package func variables(towards version: Version?, from present: Version?) -> [String: String] {
        guard let version else { return variables }
        var own = [ScriptEnvironmentVariables.targetVersionName: "\(version)"]
        if let present { own[ScriptEnvironmentVariables.fromVersionName] = "\(present)" }
        return variables.merging(own) { _, own in own }
    }
}
