import BackendAPI
import ClusterModel
import Config
import NodeAPI
import NodeAccess
import Operations
import Support

/// The site's `nodeCommands` for `evenkeel drain` and `evenkeel uncordon`.
struct ManualNodeCommands: Sendable {
    let settings: NodeCommandSettings
    /// Nil if the site has no such commands, so that a drain does not read the SSH configuration.
    private let access: SSHAccessResolver?

    init(_ settings: Settings, _ clusterOptions: ClusterOptions) throws {
        self.settings = settings.nodeCommands
        let hasCommands = self.settings.beforeDrain != nil || self.settings.afterReturn != nil
        access = hasCommands ? try SSHAccessResolver(settings, clusterOptions) : nil
    }

    func target(of node: Node?) -> NodeSSHTarget {
        guard let node, var access else { return .operatorComputer }
        return access.target(of: node)
    }

    func shell(lockFolders: [String] = []) -> SSHNodeShell {
        var computer = LocalPlaybookScriptRunner()
        (computer.variables, computer.lockFolders) = (access?.clusterVariables ?? [:], lockFolders)
        return .local(computer)
    }

    /// Runs `afterReturn` for each of these uncordoned nodes, also if it fails for one.
    func runAfterReturn(for nodes: [String], on backend: any ClusterBackend) async throws {
        guard let command = settings.afterReturn else { return }
        var failures: [String] = []
        for name in nodes {
            let address = target(of: try await backend.readNode(name)).ssh.host
            let variables = SiteCommand.variables(node: name, address: address, isInService: true)
            if let failure = try await shell().run(command, variables: variables) {
                failures.append("\(name) was uncordoned, but the afterReturn command failed: \(failure)")
            }
        }
        if !failures.isEmpty {
            throw CommandError("\(failures.joined(separator: "; ")); run the afterReturn command manually")
        }
    }
}
