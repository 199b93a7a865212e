extension Settings {
    /// Returns the settings with all paths made absolute.
    ///
    /// - Parameters:
    ///   - folder: The folder of the settings file. Relative paths start there.
    ///   - home: The home folder, for `~/`.
    package func resolvingPaths(folder: String, home: String) -> Settings {
        var settings = self
        if kubernetes.via.isEmpty {
            settings.kubernetes.kubeconfig = kubernetes.kubeconfig.map { Self.resolve($0, folder: folder, home: home) }
        }
        settings.swarm.socket = swarm.socket.map { Self.resolve($0, folder: folder, home: home) }
        settings.ssh.identity = ssh.identity.map { Self.resolve($0, folder: folder, home: home) }
        settings.ssh.knownHosts = Self.resolve(ssh.knownHosts, folder: folder, home: home)
        // The value `none` is not a path, so leave it unchanged. As for `ssh -F`, it means that no SSH configuration
        // file is read.
        if ssh.config != "none" { settings.ssh.config = Self.resolve(ssh.config, folder: folder, home: home) }
        settings.ssh.sudoPasswordFile = ssh.sudoPasswordFile.map { Self.resolve($0, folder: folder, home: home) }
        func whole(_ path: String?) -> String? { path.map { Self.resolve($0, folder: folder, home: home) } }
        (settings.caFile, settings.secretsFile) = (whole(caFile), whole(secretsFile))
        (settings.remoteAgent.signersFile, settings.remoteAgent.reportSigningKey) = (
            whole(remoteAgent.signersFile), whole(remoteAgent.reportSigningKey)
        )
        settings.remoteAgent.uploadFolders = remoteAgent.uploadFolders.compactMap(whole)
        settings.remoteAgent.allowedFiles = remoteAgent.allowedFiles.compactMap(whole)
        if !remoteAgent.isRepository, !remoteAgent.isWebFolder {
            (settings.remoteAgent.source, settings.remoteAgent.reportDestination) = (
                whole(remoteAgent.source), whole(remoteAgent.reportDestination)
            )
        }
        settings.nodeCommands.setFolder(folder)
        for index in nodes.indices {
            settings.nodes[index].ssh.identity = whole(nodes[index].ssh.identity)
        }
        for index in maintenance.indices {
            settings.maintenance[index].playbook = Self.resolve(
                maintenance[index].playbook,
                folder: folder,
                home: home
            )
        }
        for index in gates.indices {
            guard case .approval(let file) = gates[index].kind else { continue }
            settings.gates[index].kind = .approval(file: Self.resolve(file, folder: folder, home: home))
        }
        return settings
    }

    /// Makes a path from the settings file absolute.
    package static func resolve(_ path: String, folder: String, home: String) -> String {
        if path.hasPrefix("/") { return path }
        if path.hasPrefix("~/") { return join(home, path.dropFirst(2)) }
        return join(folder, path[...])
    }

    private static func join(_ folder: String, _ rest: Substring) -> String {
        folder.isEmpty || folder.hasSuffix("/") ? folder + rest : "\(folder)/\(rest)"
    }
}
