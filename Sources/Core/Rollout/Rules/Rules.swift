/// Decides what the run as a whole does next.
protocol RunRule: Sendable {
    /// Returns nil if the next rule may decide.
    func decide(in run: inout RunView) -> Decision?
}

/// Decides about work that goes on beside whatever the run does. Each of these rules is always asked.
protocol BackgroundRule: Sendable {
    func decide(in run: inout RunView) -> Decision
}

/// Decides whether a wave or a task may start.
protocol StartRule: Sendable {
    /// Returns nil if this rule allows the start.
    func decide(before work: UpcomingWork, in run: inout RunView) -> Decision?
}

/// Decides what a node does next.
protocol NodeRule: Sendable {
    /// Returns nil if the next rule may decide.
    func decide(for node: NodeInWave, in run: RunView) -> Decision?
}

/// Decides whether a script may start on a machine.
protocol PermissionRule: Sendable {
    /// Returns nil if this rule allows the script.
    func decide(on request: PermissionRequest, in run: RunView) -> PermissionRequest.Decision?
}

/// The order of all rules. In each list but `background`, the first rule that answers wins. A new rule is one type, and one line here.
enum Rules {
    static let background: [any BackgroundRule] = [
        RecordPods(),
        RecordExcuses(),
        RecordDisturbances(),
        RunAfterReturn(),
        RepeatChecks(),
        DeleteProbePods(),
        ReachPods(),
        WatchServices(),
        WaitForStartingPods(),
        TestFirstNode(),
        InstallKernelsAhead(),
        ChangeDefaultKernels(),
    ]

    static let run: [any RunRule] = [
        CarryOutPermanentSkips(),
        WaitForEarlierScript(),
        AbortRun(),
        StopRun(),
        WatchLostAPI(),
        RecordPendingSkips(),
        WaitForReturnedNodes(),
        HaltForFailedNodes(),
        PrepareNodes(),
        WatchCanary(),
        HaltAfterLastWave(),
        TestOnWorkerFirst(),
        CompleteCanary(),
        OrderInPlaceProof(),
        RunNextTask(),
        StartWave(),
        WorkOnWave(),
        RebalancePods(),
        WaitForConnections(),
        WaitForServicesAtEnd(),
        WaitForDefaultKernels(),
        FinishRun(),
    ]

    static let start: [any StartRule] = [
        WaitForWindow(),
        RecordBaseline(),
        WaitForSurprises(),
        WaitForServices(),
        WaitForOtherServers(),
        WaitForStartGates(),
    ]

    static let permission: [any PermissionRule] = [
        AllowRollbackWithoutAPI(), ConfirmLease(), AllowScriptInService(), RequireWatch(), RequireOwnCordon(),
        RequireEmptyNode(),
        RequireControlPlaneQuorum(), RequireEtcdQuorum(), ConfirmLeaseAgain(),
    ]

    private static let drain: [any NodeRule] = [
        WaitForWatch(),
        SkipDeletedNode(),
        RunBeforeDrain(),
        CopyNodeMetadata(),
        CordonNode(),
        WaitForCordonsOfWave(),
        EvacuateDeadNode(),
        RecordGonePods(),
        ChooseMethod(),
        KeepPodsForFirstNode(),
        PauseEvictions(),
        PauseEvictionsForControlPlane(),
        EvictPods(),
        WaitForUsersOfStayingPods(),
        WaitForBudgetsOfStayingPods(),
        WaitForSuccessors(),
        WaitForVolumes(),
        RecordDrain(),
    ]

    private static let step: [any NodeRule] = [
        WaitForKernelAhead(),
        ConfirmInPlace(),
        WaitForFirstNode(),
        WaitForMaintainedNodes(),
        WaitForServicesBeforeStep(),
        TryConnections(),
        RunBeforeDrain(),
        WaitForDrainsBesideControlPlane(),
        StartWitness(),
        EndWitnessAfterFirstStep(),
        WaitForMaintenanceSlot(),
        RunNextStep(),
    ]

    private static let verification: [any NodeRule] = [
        WaitForWatch(),
        EndWitness(),
        CordonFailedNode(),
        KeepCordon(),
        WaitUntilFit(),
        RecordVerification(),
    ]

    static func node(for action: NodeAction) -> [any NodeRule] {
        switch action {
        case .drain: drain
        case .runStep: step
        case .verify: verification
        case .finish: [WaitForNodeGates(), ReturnNode()]
        case .idle: [WaitForWorkloads()]
        case .release: [ReleaseNode()]
        case .cleanUp: [CleanUpFailedNode()]
        case .rollBack: [RollBackNode()]
        }
    }
}
