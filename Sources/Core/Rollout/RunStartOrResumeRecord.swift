import ClusterModel
package import PlanModel

/// Records one start or resume of a run: which user and which process executed the run, and with which inputs.
package struct RunStartOrResumeRecord: Hashable, Sendable, Codable {
    /// The user, as `USER@HOST`.
    package var user: String
    package var process: Int
    /// The version of Evenkeel.
    package var release: String
    /// SHA-256 of the plan file, in hexadecimal.
    package var plan: String
    /// The playbook's steps, grouped by the nodes that have the same steps.
    package var steps: [PlaybookStepsForNodeGroup]
    /// The playbook's inputs, without the secret ones.
    package var inputs: [String: String]
    /// SHA-256 of each file that the run uploads to nodes, in hexadecimal. Nil if there are no such files, or too many
    /// to record.
    package var files: [String: String]?
    /// The run's maintenance windows, and the schedule that started it, if any.
    package var conditions: RunStartSettings?
    /// The nodes that a user cannot skip permanently, such as the control plane in an upgrade. Nil if they are
    /// unknown, or if a maintenance has no such node.
    package var requiredNodes: [String]?
    /// The folders for the locks of scripts on the operator's computer. Nil if the playbook has no such scripts.
    package var lockFolders: [String]?
    /// All approvals of the run so far, also those of earlier sessions. Nil if there is none.
    package var approvals: [RunApproval]?
    /// The kinds of the machines, and their updates. The cluster's copy keeps them only for the last session.
    package var changes: PlannedChanges?

    package init(
        user: String,
        process: Int,
        release: String,
        plan: String,
        steps: [PlaybookStepsForNodeGroup],
        inputs: [String: String] = [:],
        files: [String: String]? = nil
    ) {
        self.user = user
        self.process = process
        self.release = release
        self.plan = plan
        self.steps = steps
        self.inputs = inputs
        self.files = files
    }

    private enum CodingKeys: String, CodingKey {
        case user = "who"
        case process, release, plan, steps, inputs, files, requiredNodes, lockFolders, approvals, changes
        case conditions = "terms"
    }
}

/// A group of nodes, and the names of the playbook steps that run on them.
package struct PlaybookStepsForNodeGroup: Hashable, Sendable, Codable {
    package var nodes: [String]
    package var steps: [String]

    package init(nodes: [String], steps: [String]) {
        self.nodes = nodes
        self.steps = steps
    }

    /// Groups the nodes that have the same steps, and sorts the groups.
    package static func lists(of steps: [String: [String]]) -> [PlaybookStepsForNodeGroup] {
        let groups = Dictionary(grouping: steps.keys.sorted()) { steps[$0, default: []] }
        return groups.map { PlaybookStepsForNodeGroup(nodes: $0.value, steps: $0.key) }
            .sorted { ($0.nodes.first ?? "") < ($1.nodes.first ?? "") }
    }
}

/// A wave in the form that the journal stores.
package struct PlannedWave: Hashable, Sendable, Codable {
    package var rounds: Int
    package var nodes: [String]
    /// The target version of the wave's nodes, such as `v1.36.2`. Nil if it is the target version of the whole plan.
    package var version: String?
    /// True for a canary wave: a small wave that tests the playbook before the other nodes follow. Otherwise nil.
    package var isCanary: Bool?
    /// Nil if the wave has the next free number. Only the copy in the cluster keeps numbers, for the gaps that early
    /// starts leave.
    package var number: Int?

    package init(rounds: Int, nodes: [String], version: String? = nil, isCanary: Bool? = nil) {
        self.rounds = rounds
        self.nodes = nodes
        self.version = version
        self.isCanary = isCanary
    }

    package init(_ wave: Wave) {
        self.init(
            rounds: wave.rounds,
            nodes: wave.nodes,
            version: wave.version.map { "\($0)" },
            isCanary: wave.isCanary ? true : nil
        )
    }
}
