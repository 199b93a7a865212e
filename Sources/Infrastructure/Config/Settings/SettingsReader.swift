import ClusterModel
import Foundation

extension Settings {
    /// Parses the settings, and reports all their problems at once. An empty file or a key without a value means the
    /// default.
    ///
    /// - Parameters:
    ///   - file: The file name for error messages.
    ///   - localZone: Unless it is UTC, windows and freezes must name their time zone.
    package static func load(
        file: String,
        text: String,
        localZone: LocalTimeZone = .utc
    ) throws(YAMLValidationError) -> Settings {
        let (settings, problems) = check(file: file, text: text, localZone: localZone)
        guard problems.isEmpty else { throw YAMLValidationError(problems) }
        return settings
    }

    /// Returns all problems, and the settings that could be read in spite of them.
    package static func check(
        file: String,
        text: String,
        localZone: LocalTimeZone
    ) -> (settings: Settings, problems: [YAMLDiagnostic]) {
        let report = YAMLDiagnosticCollector(file: file, emptyValue: .absent)
        let root = YAMLValueWithLocation.root(of: text, schema: .config, report: report)
        let settings = root.map { SettingsReader.settings($0, localZone) } ?? .default
        return (settings, report.diagnostics)
    }
}

/// Parses the YAML document of the settings. Missing values keep their defaults.
private enum SettingsReader {
    static func settings(_ root: YAMLValueWithLocation, _ localZone: LocalTimeZone) -> Settings {
        guard let document = root.fields() else { return .default }
        let objectiveEntries = document["objectives"]?.items(of: "entries with `workload` and `availability`") ?? []
        let objectives = objectiveEntries.compactMap(SLOSettingsReader.entry)
        // If an objective (SLO) is invalid, skip the check of references to objectives. Otherwise each reference to it
        // would cause a second error.
        let names = objectives.count == objectiveEntries.count ? objectives.map(\.name) : nil
        let kubernetes =
            document["kubernetes"]?.fields().map(KubernetesSettingsReader.kubernetes) ?? KubernetesSettings()
        let cluster = document["cluster"]?.singleLine("the cluster name")
        let swarm = swarm(document, kubernetes: kubernetes)
        let compose = compose(document, kubernetes: kubernetes)
        let ecs = ecs(document, kubernetes: kubernetes)
        let isConfigured: [NonKubernetesOrchestrator: Bool] = [
            .swarm: swarm.isConfigured, .compose: compose.isConfigured, .ecs: ecs.isConfigured,
        ]
        let others = Set(isConfigured.filter(\.value).keys)
        var settings = Settings(
            cluster: cluster,
            kubernetes: kubernetes,
            swarm: swarm,
            compose: compose,
            ecs: ecs,
            loadBalancer: balancer(document),
            caFile: document["ca"]?.filePath(),
            secretsFile: document["secrets"]?.filePath(),
            ssh: document["ssh"]?.fields().map(ssh) ?? SSHSettings(),
            nodes: document["nodes"]?.items(of: "entries with `match`")?.compactMap(NodeSettingsReader.entry) ?? [],
            policy: document["policy"]?.fields().map { PolicySettings($0, orchestrators: others) } ?? PolicySettings(),
            windows: document["windows"]?.windows(in: localZone) ?? [],
            gates: gates(document, objectives: names),
            hooks: document["hooks"]?.items(of: "hooks")?.compactMap(HookSettingsReader.hook) ?? [],
            switchOver: switchOver(document),
            timeouts: document["timeouts"]?.fields().map(timeouts) ?? TimeoutSettings(),
            objectives: objectives,
            report: document["report"]?.fields().map(report) ?? ReportSettings(),
            probes: probes(document),
            remoteAgent: document["orders"]?.fields().map(orders) ?? RemoteAgentSettings()
        )
        let scheduled = ScheduledMaintenanceSettingsReader(siteWindows: settings.windows, localZone: localZone)
        settings.maintenance = document["maintenance"].map(scheduled.all) ?? []
        let siteZone = timeZone(of: settings, localZone)
        settings.freezes = document["freezes"].map { FreezeSettings.all($0, defaultZone: siteZone) } ?? []
        settings.nodeCommands = NodeCommandSettings(document)
        settings.allowOperatorSteps = document["allowOperatorSteps"]?.boolean() ?? false
        settings.deadMachines = deadMachines(document)
        settings.machines = document["machines"].map(NonNodeMachineSettingsReader.all) ?? []
        if !settings.machines.isEmpty, !others.isEmpty {
            document["machines"]?.reportProblem("this setting applies only to Kubernetes", fix: "remove it")
        }
        if settings.deadMachines != nil, !others.isEmpty {
            document["deadMachines"]?.reportProblem(
                "this setting applies only to Kubernetes",
                fix: "remove it"
            )
        }
        return settings
    }

    /// The time zone of a freeze that names none. Nil if the settings leave it open, or use several.
    private static func timeZone(of settings: Settings, _ localZone: LocalTimeZone) -> String? {
        let windows = settings.windows + settings.maintenance.flatMap(\.windows)
        guard let first = windows.first else {
            return settings.remoteAgent.timeZone?.identifier ?? (localZone.isUTC ? "UTC" : nil)
        }
        let isShared = windows.allSatisfy { $0.zone.lowercased() == first.zone.lowercased() }
        return isShared && !windows.allSatisfy(\.lacksZone) ? first.zone : nil
    }

    private static func swarm(_ document: YAMLMapping, kubernetes: KubernetesSettings) -> SwarmSettings {
        guard let keys = document["swarm"]?.fields() else { return SwarmSettings() }
        let settings = SwarmSettings(
            via: keys["via"]?.oneOrMore(of: "managers") { $0.server() } ?? [],
            socket: keys["socket"]?.filePath()
        )
        if settings.socket == nil { rejectEmpty(keys["via"], of: "managers", in: "swarm") }
        if settings.socket != nil, !settings.via.isEmpty {
            keys["socket"]?.reportProblem("cannot be combined with `via`", fix: "remove either `socket` or `via`")
        }
        if settings.isConfigured, kubernetes != KubernetesSettings() {
            document["swarm"]?.reportProblem(
                "cannot be combined with `kubernetes`",
                fix: "use a separate config file for each cluster"
            )
        }
        return settings
    }

    /// Reports an error if a list of hosts, such as the Docker Compose hosts, is empty. Without hosts, Evenkeel would
    /// silently work on the Kubernetes cluster of the kubeconfig instead.
    private static func rejectEmpty(_ list: YAMLValueWithLocation?, of what: String, in section: String) {
        guard let list, list.isEmptyList else { return }
        list.reportProblem("the list of \(what) is empty", fix: "list at least one, or remove `\(section)`")
    }

    private static func orders(_ keys: YAMLMapping) -> RemoteAgentSettings {
        let defaults = RemoteAgentSettings()
        var orders = RemoteAgentSettings(
            site: keys["site"]?.singleLine("the site name"),
            source: keys["from"]?.singleLine("the directory or URL"),
            branch: keys["branch"]?.singleLine("the branch") ?? defaults.branch,
            reportDestination: keys["reports"]?.singleLine("the directory or branch"),
            signersFile: keys["signers"]?.filePath(),
            requiredSignatures: keys["approvals"]?.integer(in: 1...20) ?? defaults.requiredSignatures,
            reportSigningKey: keys["key"]?.filePath(),
            pollInterval: keys["every"]?.duration() ?? defaults.pollInterval
        )
        orders.allowsPrograms = keys["allowPrograms"]?.boolean() ?? defaults.allowsPrograms
        orders.allowsNodeCommands = keys["allowNodeCommands"]?.boolean() ?? true
        orders.uploadFolders = keys["uploadFolders"]?.oneOrMore(of: "folders") { $0.filePath() } ?? []
        orders.allowedFiles = keys["allowedFiles"]?.oneOrMore(of: "files") { $0.filePath() } ?? []
        orders.silentAfter = keys["silentAfter"]?.duration() ?? defaults.silentAfter
        orders.sendsMonthlyReports = keys["sendReports"]?.boolean() ?? false
        orders.sendsPlans = keys["sendPlans"]?.boolean() ?? false
        orders.sendsLogs = keys["sendLogs"]?.boolean() ?? false
        if let node = keys["timeZone"], let name = node.singleLine("the time zone") {
            orders.timeZone = TimeZoneParser.zone(name)
            if orders.timeZone == nil { node.reportProblem("unknown time zone", fix: TimeZoneParser.formatHint) }
        }
        return orders
    }

    private static func compose(_ document: YAMLMapping, kubernetes: KubernetesSettings) -> ComposeSettings {
        guard let keys = document["compose"]?.fields() else { return ComposeSettings() }
        let settings = ComposeSettings(hosts: keys["hosts"]?.oneOrMore(of: "hosts") { $0.server() } ?? [])
        rejectEmpty(keys["hosts"], of: "hosts", in: "compose")
        if settings.isConfigured, kubernetes != KubernetesSettings() || document["swarm"] != nil {
            document["compose"]?.reportProblem(
                "cannot be combined with `kubernetes` or `swarm`",
                fix: "use a separate config file for each cluster"
            )
        }
        return settings
    }

    private static func ecs(_ document: YAMLMapping, kubernetes: KubernetesSettings) -> ECSSettings {
        guard let keys = document["ecs"]?.fields() else { return ECSSettings() }
        let settings = ECSSettings(
            cluster: keys["cluster"]?.singleLine("the cluster name or ARN"),
            region: keys["region"]?.singleLine("the region"),
            profile: keys["profile"]?.singleLine("the AWS profile name"),
            endpoint: keys["endpoint"]?.singleLine("the URL")
        )
        if !settings.isConfigured, settings != ECSSettings() {
            document["ecs"]?.reportProblem(
                "`cluster` is missing",
                fix: "set `cluster` to the ECS cluster's name or ARN"
            )
        }
        let others = kubernetes != KubernetesSettings() || document["swarm"] != nil || document["compose"] != nil
        if settings.isConfigured, others {
            document["ecs"]?.reportProblem(
                "cannot be combined with `kubernetes`, `swarm` or `compose`",
                fix: "use a separate config file for each cluster"
            )
        }
        return settings
    }

    private static func balancer(_ document: YAMLMapping) -> LoadBalancerSettings? {
        guard let keys = document["balancer"]?.fields() else { return nil }
        let via = keys["via"]?.oneOrMore(of: "machines") { $0.server() } ?? []
        let servers = keys["servers"]?.oneOrMore(of: "servers") {
            $0.singleLine("the BACKEND/SERVER name")
        }
        if let haproxy = keys["haproxy"] {
            for command in ["out", "idle", "in"] {
                keys[command]?.reportProblem(
                    "cannot be combined with `haproxy`",
                    fix: "remove either this command or `haproxy`"
                )
            }
            guard let socket = haproxy.filePath(), let servers else {
                return haproxy.reportProblem(
                    "`servers` is missing",
                    fix: "list the servers, as in `servers: [web/$HOST]`"
                )
            }
            return LoadBalancerSettings(via: via, haproxy: socket, servers: servers)
        }
        guard let out = keys["out"]?.text(), let back = keys["in"]?.text() else {
            return document["balancer"]?.reportProblem(
                "both `out` and `in` are required",
                fix: "set both commands, or use `haproxy` and `servers` instead"
            )
        }
        return LoadBalancerSettings(
            via: via,
            drainScript: out,
            idleCheckScript: keys["idle"]?.text(),
            enableScript: back
        )
    }

    /// Parses the health checks under `gates`.
    ///
    /// - Parameter objectives: the names of the SLOs in the settings. Nil if they could not be read.
    private static func gates(_ document: YAMLMapping, objectives: [String]?) -> [HealthGateSettings] {
        let entries = document["gates"]?.items(of: "gates") ?? []
        var names: Set<String> = []
        return entries.compactMap { node in
            guard let gate = HealthGateSettingsReader.gate(node, objectives: objectives) else { return nil }
            guard names.insert(gate.name).inserted else {
                return node.reportProblem(
                    "duplicate gate `\(gate.name)`",
                    fix: "give each gate a unique `name`"
                )
            }
            return gate
        }
    }

    private static func switchOver(_ document: YAMLMapping) -> DatabaseSwitchoverSettings? {
        guard let keys = document["switchOver"]?.fields() else { return nil }
        guard let command = keys["command"]?.text() else {
            return document["switchOver"]?.reportProblem(
                "`command` is missing",
                fix: "set the switchover command"
            )
        }
        return DatabaseSwitchoverSettings(command: command, timeout: keys["timeout"]?.duration() ?? .seconds(120))
    }

    private static func deadMachines(_ document: YAMLMapping) -> DeadMachineSettings? {
        guard let keys = document["deadMachines"]?.fields(), let offCheck = keys.required("offCheck")?.text() else {
            return nil
        }
        var settings = DeadMachineSettings(powerOffCheck: offCheck)
        if let after = keys["after"]?.duration() { settings.silenceBeforeCheck = after }
        if let perDay = keys["perDay"]?.integer(in: 1...1000) { settings.maxNodesPerDay = perDay }
        return settings
    }

    private static func probes(_ document: YAMLMapping) -> [AvailabilityProbeSettings] {
        let entries = document["probes"]?.items(of: "entries with `workload` and a check type") ?? []
        var named: Set<[String]> = []
        return entries.compactMap { node in
            guard let probe = AvailabilityProbeSettingsReader.entry(node) else { return nil }
            guard named.insert([probe.workload, probe.name]).inserted else {
                return node.reportProblem(
                    "\(probe.workload) already has a probe named `\(probe.name)`",
                    fix: "give each probe a unique `name`"
                )
            }
            return probe
        }
    }

    private static func ssh(_ keys: YAMLMapping) -> SSHSettings {
        var ssh = SSHSettings()
        if let user = keys["user"]?.userName() { ssh.user = user }
        if let port = keys["port"]?.integer(in: 1...65535) { ssh.port = port }
        if let identity = keys["identity"]?.filePath() { ssh.identity = identity }
        if let agent = keys["agent"]?.boolean() { ssh.usesAgent = agent }
        if let knownHosts = keys["knownHosts"]?.filePath() { ssh.knownHosts = knownHosts }
        if let accepts = keys["acceptNewHostKeys"]?.boolean() { ssh.acceptNewHostKeys = accepts }
        if let jump = keys["jump"]?.jumpHosts() { ssh.jumpHosts = jump }
        if let become = keys["become"]?.choice(SSHSettings.PrivilegeEscalation.self) { ssh.become = become }
        ssh.sudoPasswordFile = keys["sudoPasswordFile"]?.filePath()
        if let timeout = keys["connectTimeout"]?.duration() { ssh.connectTimeout = timeout }
        if let key = keys["stagingFolder"], let folder = key.singleLine("the directory") {
            if !folder.hasPrefix("/") { key.reportProblem("must be an absolute path", fix: "start it with /") }
            ssh.stagingFolder = folder
        }
        if let config = keys["config"]?.filePath() { ssh.config = config }
        ssh.explicitKeys = Set(keys.entries.map(\.name).filter { keys[$0] != nil })
        return ssh
    }

    private static func report(_ keys: YAMLMapping) -> ReportSettings {
        ReportSettings(
            customer: keys["customer"]?.singleLine("the customer name"),
            contract: keys["contract"]?.singleLine("the contract"),
            vendor: keys["vendor"]?.singleLine("the vendor name")
        )
    }

    private static func timeouts(_ keys: YAMLMapping) -> TimeoutSettings {
        var timeouts = TimeoutSettings()
        if let drain = keys["drain"]?.duration() { timeouts.drain = drain }
        timeouts.pod = keys["pod"]?.duration()
        if let nodeReady = keys["nodeReady"]?.duration() { timeouts.nodeReady = nodeReady }
        if let recover = keys["recover"]?.duration() { timeouts.recover = recover }
        return timeouts
    }
}

extension YAMLValueWithLocation {
    func window(in localZone: LocalTimeZone) -> MaintenanceWindowSettings? {
        guard let text = singleLine("the window") else { return nil }
        let window: MaintenanceWindowSettings
        do { window = try MaintenanceWindowSettings(parsing: text, in: localZone) } catch {
            return reportProblem("`\(text)` is not a valid maintenance window", fix: error.fix)
        }
        guard TimeZoneParser.zone(window.zone) != nil else {
            return reportProblem(
                "`\(window.zone)` is an unknown or ambiguous time zone",
                fix: TimeZoneParser.formatHint
            )
        }
        return window
    }

    /// Parses a file path, without resolving it. `~/` is allowed, `~USER` is not.
    func filePath() -> String? {
        guard let path = singleLine("the path") else { return nil }
        guard !path.hasPrefix("~") || path.hasPrefix("~/") else {
            return reportProblem("`\(path)` refers to another user's home directory", fix: "use an absolute path")
        }
        return path
    }

    /// Parses a list of jump hosts, first to last.
    func jumpHosts() -> [String]? { items(of: "servers")?.compactMap { $0.server() } }

    func server() -> String? {
        guard let server = singleLine("the server") else { return nil }
        guard !server.contains(where: { $0.isWhitespace || $0 == "," }) else {
            return reportProblem("`\(server)` is not a server address", fix: "use `[USER@]HOST[:PORT]`")
        }
        return server
    }

    /// Parses a login name. Rejects a name that includes a host or a port.
    func userName() -> String? {
        guard let user = singleLine("the user") else { return nil }
        guard !user.contains(where: { $0.isWhitespace || $0 == "@" || $0 == ":" }) else {
            return reportProblem("`\(user)` is not a user name", fix: "set the host and port in separate keys")
        }
        return user
    }
}
