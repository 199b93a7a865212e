/// The YAML mappings of `evenkeel.yaml`, and the keys that each allows.
package enum SettingsSection: String, CaseIterable, Sendable {
    case document = ""
    case kubernetes
    case swarm
    case compose
    case ecs
    case balancer
    case ssh
    case node = "nodes[]"
    case nodeMatch = "nodes[].match"
    case nodeSSH = "nodes[].ssh"
    case machine = "machines[]"
    case policy
    case pool = "policy.pools[]"
    case canary = "policy.canary"
    case waiver = "policy.waivers[]"
    case freeze = "freezes[]"
    case gate = "gates[]"
    case hook = "hooks[]"
    case nodeCommands
    case switchOver
    case timeouts
    case objective = "objectives[]"
    case report
    case orders
    case maintenance = "maintenance[]"
    case deadMachines
    case probe = "probes[]"

    package var keys: [String] {
        switch self {
        case .document:
            [
                "cluster", "kubernetes", "swarm", "compose", "ecs", "balancer", "ca", "secrets", "ssh", "nodes",
                "policy", "windows", "gates", "hooks", "switchOver", "timeouts", "objectives", "report", "probes",
                "orders", "maintenance", "deadMachines", "allowOperatorSteps", "machines", "resetCommand", "freezes",
                "nodeCommands",
            ]
        case .kubernetes: ["kubeconfig", "context", "endpoints", "via", "requestsPerSecond", "burst", "nodeConditions"]
        case .swarm: ["via", "socket"]
        case .compose: ["hosts"]
        case .ecs: ["cluster", "region", "profile", "endpoint"]
        case .balancer: ["via", "out", "idle", "in", "haproxy", "servers"]
        case .ssh:
            [
                "user", "port", "identity", "agent", "knownHosts", "acceptNewHostKeys", "jump", "become",
                "sudoPasswordFile", "connectTimeout", "config", "stagingFolder",
            ]
        case .node: ["match", "ssh"]
        case .nodeMatch: ["name", "label"]
        case .nodeSSH: ["host", "port", "user", "identity", "jump"]
        case .machine: ["name", "address", "role"]
        case .policy: PolicySettingDefinition.table.map(\.key)
        case .pool: ["label", "maxOut"]
        case .canary: ["nodes", "soak"]
        case .waiver: ["rule", "subject", "until", "reason"]
        case .objective: ["workload", "selector", "availability", "window", "maintenance", "appliesTo", "name"]
        case .freeze: ["from", "to", "reason", "timeZone"]
        case .report: ["customer", "contract", "vendor"]
        case .maintenance:
            [
                "name", "playbook", "inputs", "selector", "windows", "maxOut", "onObstacle", "paused", "skip",
            ]
        case .deadMachines: ["offCheck", "after", "perDay"]
        case .orders:
            [
                "site", "from", "branch", "reports", "signers", "approvals", "key", "every", "allowPrograms",
                "uploadFolders", "allowedFiles", "silentAfter", "sendReports", "sendLogs", "sendPlans", "timeZone",
                "allowNodeCommands",
            ]
        case .probe:
            [
                "workload", "name", "http", "status", "body", "tcp", "command", "prometheus", "server", "atLeast",
                "every", "timeout", "via",
            ]
        case .gate: HealthGateSettingsReader.keys
        case .hook: ["on", "webhook", "command", "body", "timeout", "retries"]
        case .nodeCommands: ["beforeDrain", "afterReturn", "timeout"]
        case .switchOver: ["command", "timeout"]
        case .timeouts: ["drain", "pod", "nodeReady", "recover"]
        }
    }
}
