import ClusterModel

extension PlatformSpecificTerminology {
    /// The wording of messages for Docker Swarm.
    static let swarm: PlatformSpecificTerminology = {
        var terms = PlatformSpecificTerminology()
        terms.pod = "task"
        terms.budget = "limit"
        terms.cordoned = "paused or drained"
        terms.closed = "paused"
        terms.eviction = "move"
        terms.evicted = "moved"
        terms.volume = "the volume"
        terms.server = "manager"
        terms.scratch = "anonymous volumes"
        terms.requests = "its service's reservations"
        terms.daemonPodText = "global service; it runs on every host and is stopped last"
        terms.excludedNodesText = "excluded by the service's constraints or required plugins"
        terms.nodeAffinityFix =
            "change the service's constraints, install the required plugins on another host, or add a matching host"
        terms.antiAffinityFix = ""
        terms.maxUnavailableFix = "set the label \(SwarmServiceMapper.budgetLabel) to 1"
        terms.unhealthyPodFix = ""
        return terms
    }()
}
