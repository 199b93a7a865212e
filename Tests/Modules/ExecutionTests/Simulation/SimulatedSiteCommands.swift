import ClusterModel
import Config
import Rollout

/// The site's commands `beforeDrain` and `afterReturn`, which begin and end the silence of a node's alerts.
struct SimulatedSiteCommands {
    static let names = ["beforeDrain", "afterReturn"]
    static let duration: Duration = .seconds(4)

    static var settings: NodeCommandSettings {
        var settings = NodeCommandSettings()
        settings.beforeDrain = SiteCommand(name: names[0], script: "silence")
        settings.afterReturn = SiteCommand(name: names[1], script: "expire")
        return settings
    }

    /// The calls that fail, each as `COMMAND NODE`.
    var failing: Set<String> = []
    private(set) var calls: [String] = []
    private(set) var silenced: Set<String> = []
    /// What the last `afterReturn` of each node was told.
    private(set) var isInService: [String: Bool] = [:]
    /// The nodes that got a step without a silence, or were called in service while they were cordoned.
    private(set) var mistreated: Set<String> = []

    mutating func run(_ name: String, _ variables: [String: String], isCordoned: Bool) -> PlaybookStepResult {
        let node = variables["NODE"] ?? ""
        calls.append("\(name) \(node)")
        if failing.contains("\(name) \(node)") {
            return PlaybookStepResult(name: name, outcome: .failed, output: "no route", failure: "exit status 1")
        }
        if name == Self.names[0] { silenced.insert(node) } else { silenced.remove(node) }
        if let state = variables["NODE_IN_SERVICE"] { isInService[node] = state == "true" }
        if variables["NODE_IN_SERVICE"] == "true", isCordoned { mistreated.insert(node) }
        return PlaybookStepResult(name: name, outcome: .done)
    }

    mutating func noteWork(on node: String) { if !silenced.contains(node) { mistreated.insert(node) } }
}
