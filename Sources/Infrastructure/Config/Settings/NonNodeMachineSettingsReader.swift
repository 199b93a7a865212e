package import ClusterModel

/// Parses the entries of `machines`.
enum NonNodeMachineSettingsReader {
    static func all(_ node: YAMLValueWithLocation) -> [NonNodeControlPlaneMachine] {
        var names: Set<String> = []
        return (node.items(of: "entries with `name`, `address` and `role`") ?? []).compactMap { node in
            guard let machine = entry(node) else { return nil }
            guard names.insert(machine.name).inserted else {
                return node.reportProblem(
                    "duplicate machine `\(machine.name)`",
                    fix: "give each machine a unique `name`"
                )
            }
            return machine
        }
    }

    private static func entry(_ node: YAMLValueWithLocation) -> NonNodeControlPlaneMachine? {
        guard let keys = node.fields() else { return nil }
        let name = keys.required("name").flatMap(name)
        let address = keys.required("address").flatMap(address)
        let role = keys.required("role")?.choice(NonNodeControlPlaneMachine.Role.self)
        guard let name, let address, let role else { return nil }
        return NonNodeControlPlaneMachine(name: name, address: address, role: role)
    }

    private static func name(_ node: YAMLValueWithLocation) -> String? {
        guard let name = node.singleLine("the machine name") else { return nil }
        guard name.wholeMatch(of: /[A-Za-z0-9][A-Za-z0-9._-]*/) != nil else {
            return node.reportProblem(
                "`\(name)` is not a valid machine name",
                fix: "use letters, digits, `-`, `_` and `.`"
            )
        }
        return name
    }

    private static func address(_ node: YAMLValueWithLocation) -> String? {
        guard let address = node.singleLine("the address") else { return nil }
        let hasPort = address.count { $0 == ":" } == 1
        guard !hasPort, address.wholeMatch(of: /[A-Za-z0-9:][A-Za-z0-9._:%-]*/) != nil else {
            return node.reportProblem(
                "`\(address)` is not a host name or address",
                fix: "set only the host here, and the user and port under `nodes`"
            )
        }
        return address
    }
}

extension Settings {
    /// Returns the machines from the settings, plus the `planned` machines that are not in the settings.
    package func machines(including planned: [NonNodeControlPlaneMachine]) -> [NonNodeControlPlaneMachine] {
        machines + planned.filter { machine in !machines.contains { $0.name == machine.name } }
    }
}
