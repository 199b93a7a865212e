import ClusterModel

/// Parses the entries of `maintenance`.
struct ScheduledMaintenanceSettingsReader {
    /// The windows of an entry that has none of its own.
    let siteWindows: [MaintenanceWindowSettings]
    let localZone: LocalTimeZone

    func all(_ node: YAMLValueWithLocation) -> [ScheduledMaintenanceSettings] {
        var names: Set<String> = []
        return (node.items(of: "entries with `playbook`") ?? []).compactMap { node in
            guard let entry = entry(node) else { return nil }
            if entry.name.contains("/") {
                return node.reportProblem("the name `\(entry.name)` contains a slash", fix: "remove the slash")
            }
            guard names.insert(entry.name).inserted else {
                return node.reportProblem(
                    "duplicate maintenance entry `\(entry.name)`",
                    fix: "give each entry a unique `name`"
                )
            }
            return entry
        }
    }

    private func entry(_ node: YAMLValueWithLocation) -> ScheduledMaintenanceSettings? {
        guard let keys = node.fields(),
            let playbook = keys.required("playbook")?.filePath()
        else { return nil }
        let file = playbook.split(separator: "/").last.map(String.init) ?? playbook
        let defaultName = String(file.prefix { $0 != "." })
        var entry = ScheduledMaintenanceSettings(
            name: keys["name"]?.singleLine("the name") ?? defaultName,
            playbook: playbook
        )
        entry.inputs = keys["inputs"]?.playbookInputs() ?? [:]
        // Parse the label selector only to report a syntax error early. Then store the selector as the user wrote it.
        entry.selector = keys["selector"].flatMap { $0.selector() == nil ? nil : $0.scalarText }
        entry.windows = keys["windows"]?.windows(in: localZone) ?? []
        entry.maxOut = keys["maxOut"].flatMap {
            $0.countOrPercent(zeroMeans: "a limit of 0 would block every node")
        }
        if let choice = keys["onObstacle"]?.choice(ScheduledMaintenanceSettings.BlockedNodeAction.self) {
            entry.onObstacle = choice
        }
        if let isPaused = keys["paused"]?.boolean() { entry.isPaused = isPaused }
        entry.skippedDays = Set(keys["skip"]?.items(of: "days")?.compactMap(day) ?? [])
        let firstWindow = entry.windows.first ?? siteWindows.first
        if !entry.skippedDays.isEmpty, firstWindow?.lacksZone == true {
            keys["skip"]?.reportProblem(
                "these dates use the maintenance window's time zone, but the window does not specify one",
                fix: "add a time zone such as `\(localZone.name)` to the window"
            )
        }
        return entry
    }

    private func day(_ node: YAMLValueWithLocation) -> String? {
        guard let text = node.singleLine("the date") else { return nil }
        guard text.count == 10, TypedTime(text) != nil else {
            return node.reportProblem("invalid date", fix: "use the form 2027-01-02")
        }
        return text
    }
}
