/// What an engine may have besides itself: a driver of volumes, of networks or of logs.
struct DockerPlugin: Hashable, Sendable {
    /// `Volume`, `Network` or `Log`.
    var type: String
    /// Perhaps with a tag, as in `rexray/ebs:latest`.
    var name: String

    /// Whether the engine of a host has it, by the rule of swarmkit's scheduler (`PluginFilter`).
    func isInstalled(on host: SwarmNode) -> Bool {
        let names = host.json["Description"]["Engine"]["Plugins"].elements.filter { $0["Type"].text == type }
            .map { $0["Name"].text }
        // Old engines do not tell what they can log with.
        return names.contains(name) || names.contains("\(name):latest") || type == "Log" && names.isEmpty
    }
}

extension SwarmService {
    /// The drivers of its volumes and of its logs. Those of its networks stand in its tasks.
    var plugins: Set<DockerPlugin> {
        var plugins = Set(mounts.compactMap(\.driver).map { DockerPlugin(type: "Volume", name: $0) })
        let log = template["LogDriver"]["Name"].text
        if !log.isEmpty, log != "none" { plugins.insert(DockerPlugin(type: "Log", name: log)) }
        return plugins
    }
}

extension SwarmTask {
    /// The drivers of its networks.
    var plugins: Set<DockerPlugin> {
        let drivers = json["NetworksAttachments"].elements.map { $0["Network"]["DriverState"]["Name"].text }
        return Set(drivers.filter { !$0.isEmpty }.map { DockerPlugin(type: "Network", name: $0) })
    }
}
