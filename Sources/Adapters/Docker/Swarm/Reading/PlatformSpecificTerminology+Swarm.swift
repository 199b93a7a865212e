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
        terms.requests = "the reservations of its service"
        terms.daemonPodText = "its service runs on each host, and stops last"
        terms.excludedNodesText = "that the constraints or plugins of its service exclude"
        terms.nodeAffinityFix =
            "change the constraints of its service, install its plugins on another host, or add a host that fits"
        terms.antiAffinityFix = ""
        terms.maxUnavailableFix = "set the label \(SwarmServiceMapper.budgetLabel) to 1"
        terms.unhealthyPodFix = ""
        return terms
    }()
}
