/// A volume, network or log plugin of a Docker engine.
struct DockerPlugin: Hashable, Sendable {
    /// The plugin's type: `Volume`, `Network` or `Log`.
    var type: String
    /// The plugin's name, optionally with a tag, as in `rexray/ebs:latest`.
    var name: String

    /// True if the host's engine has the plugin, by the rule of SwarmKit's scheduler (`PluginFilter`).
    func isInstalled(on host: SwarmNode) -> Bool {
        let names = host.json["Description"]["Engine"]["Plugins"].elements.filter { $0["Type"].text == type }
            .map { $0["Name"].text }
        // Old Docker engines do not list their log plugins. So if the host lists none, assume that it has the log
        // plugin.
        return names.contains(name) || names.contains("\(name):latest") || type == "Log" && names.isEmpty
    }
}

extension SwarmService {
    /// The volume and log plugins that the service needs. Network plugins are not included, because the API lists them
    /// in the service's tasks.
    var plugins: Set<DockerPlugin> {
        var plugins = Set(mounts.compactMap(\.driver).map { DockerPlugin(type: "Volume", name: $0) })
        let log = template["LogDriver"]["Name"].text
        if !log.isEmpty, log != "none" { plugins.insert(DockerPlugin(type: "Log", name: log)) }
        return plugins
    }
}

extension SwarmTask {
    /// The task's network plugins.
    var plugins: Set<DockerPlugin> {
        let drivers = json["NetworksAttachments"].elements.map { $0["Network"]["DriverState"]["Name"].text }
        return Set(drivers.filter { !$0.isEmpty }.map { DockerPlugin(type: "Network", name: $0) })
    }
}
