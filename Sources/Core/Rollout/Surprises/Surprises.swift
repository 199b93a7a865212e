import ClusterModel

/// What this process has seen that the plan did not predict. No further node starts until it is explained or gone.
struct Surprises: Sendable {
    var outages = OutsideOutages()
    var budgets = ClosedBudgets()
    var refusals = RefusingWorkloads()
    var claims = ReboundClaims()
    var members = ReplacedMembers()
    var lostAPI = LostAPI()
    var controllerManager = ControllerManagerOutage()

    /// False if each node has to wait for its own wave, where ``WaitForSurprises`` decides.
    func allowsEarlyStarts(_ cluster: WatchedClusterCache) -> Bool {
        budgets.isEmpty && refusals.isEmpty && claims.objection == nil && members.missingMember(in: cluster) == nil
    }

    fileprivate func objection(toDrainOf nodes: [String], _ cluster: WatchedClusterCache) -> LocalizableMessage? {
        claims.objection ?? budgets.objection(toDrainOf: nodes, cluster)
            ?? refusals.objection(toDrainOf: nodes, cluster)
    }
}

struct WaitForSurprises: StartRule {
    func decide(before work: UpcomingWork, in run: inout RunView) -> Decision? {
        let pending = work.nodes.filter { run.nodes[$0]?.phase == .pending }
        guard let cluster = run.cluster, !pending.isEmpty else { return nil }
        if let reason = run.session.surprises.objection(toDrainOf: pending, cluster) {
            return .record(.drifted(reason: reason))
        }
        guard let member = run.session.surprises.members.missingMember(in: cluster) else { return nil }
        run.session.waveStart.resetTimeout()
        let reason: LocalizableMessage = "\(member) was replaced, and the new pod is not Ready"
        let since = run.startOfWait(for: reason)
        let stop = RunEvent.drifted(reason: "\(reason); check that the replacement works before you resume")
        let deadline = Wait.Deadline(run.deadline(for: run.spec.timeouts.recover, since: since), then: stop)
        return .wait(Wait(reason, since: since, deadline: deadline))
    }
}
