import ClusterModel
import Config
import Execution
import NodeAccess
import Planning

/// The checks of `plan --ssh`: the login to every machine, and the playbook's preflight there.
struct PlanPreflight: Sendable {
    private let access: SSHAccessResolver
    private let become: SSHSettings.Become
    private let sudoPassword: String?
    private let asksNeeded: Bool

    /// - Parameter asksNeeded: false where the nodes have answered the playbook's `needed` already.
    init(_ access: SSHAccessResolver, become: SSHSettings.Become, sudoPassword: String?, asksNeeded: Bool) {
        (self.access, self.become, self.sudoPassword, self.asksNeeded) = (access, become, sudoPassword, asksNeeded)
    }

    /// Nodes that other obstacles keep out of the draft are checked too, so that people see all defects at once.
    ///
    /// - Parameters:
    ///   - draft: the plan without these checks. It says which control-plane node is the first.
    ///   - playbook: without one, only the login and sudo are tried.
    func check(_ draft: Plan, _ playbook: ChosenPlaybook?, in cluster: Cluster) async throws -> MachinePreflightFindings
    {
        var everything = draft
        everything.waves = Self.waves(of: draft, in: cluster)
        let login = Playbook(
            name: "login",
            stages: [PlaybookStepsForRoles(steps: [PlaybookStep(name: "login", run: "true")])]
        )
        let work = playbook?.work ?? PlaybookWithInputs(playbook: login, inputs: [:])
        let machines = try await PlannedNodeSSHAccess(
            everything,
            work,
            in: cluster,
            access,
            become: become,
            sudoPassword: sudoPassword
        )
        let shell = machines.shell()
        let loginFailures = try await machines.loginFailures(through: shell)
        var results = try await machines.preflight(
            of: Set(everything.nodes).subtracting(loginFailures.keys),
            in: everything.waves,
            through: shell,
            asksNeeded: asksNeeded,
            keepsUploads: false
        )
        await shell.close()
        for (node, reason) in loginFailures {
            let fix = "correct the login, then plan again; `evenkeel doctor --ssh` tests it"
            results[node] = PlaybookPreflightResult(
                .init(.unknown, code: "ssh", "the machine was not checked: \(reason)", fix: fix)
            )
        }
        return MachinePreflightFindings(results, of: work.playbook, in: cluster)
    }

    /// One wave for each version, with every node that the plan is meant for and that may answer.
    private static func waves(of draft: Plan, in cluster: Cluster) -> [Wave] {
        let planned = draft.nodes
        let rank = Dictionary(uniqueKeysWithValues: zip(planned, 0...))
        let hops =
            UpgradePath(of: draft.request, in: cluster)?.hops.map { (Optional($0.version), $0.nodes) }
            ?? [(nil, cluster.nodes.filter(draft.request.includes).map(\.name))]
        return hops.enumerated().map { index, hop in
            // A node that is not Ready is an obstacle already, or it is replaced because its machine is dead.
            let nodes = hop.1.filter {
                cluster.node($0)?.ready == true || rank[$0] != nil && draft.request.returnsNodes
            }
            let ordered = nodes.sorted { (rank[$0] ?? planned.count, $0) < (rank[$1] ?? planned.count, $1) }
            return Wave(number: index + 1, rounds: 0, nodes: ordered, moves: [], version: hop.0)
        }
    }
}
