/// The checks of one run. Each observes, and its counterpart in `Rollout/Verdicts` judges.
struct NodeChecks: Sendable {
    let services: ServiceCheck
    let dataOwners: DataOwnerCheck
    let images: ImageCheck
    let probePods: ProbePodCheck
    let machines: MachineCheck
    let connections: ConnectionCheck
    let pods: PodReachCheck
    let gates: GateCheck
    let nextPods: NextPodCheck
    let inPlace: InPlaceCheck
    let baseline: BaselineRecorder
    let verifier: NodeVerifier

    init(_ executor: RunExecutor, health: RunHealthLog) {
        services = ServiceCheck(executor)
        dataOwners = DataOwnerCheck(executor)
        images = ImageCheck(executor)
        probePods = ProbePodCheck(executor)
        machines = MachineCheck(executor)
        connections = ConnectionCheck(executor, machines: machines, probePods: probePods, peers: PeerFinder(executor))
        pods = PodReachCheck(executor, health: health)
        gates = GateCheck(executor, dataOwners: dataOwners)
        nextPods = NextPodCheck(executor)
        inPlace = InPlaceCheck(executor, probePods: probePods)
        baseline = BaselineRecorder(executor, probePods: probePods, services: services)
        // A new check of a node after its steps is one entry here.
        let afterSteps: [any ReturnCheck] = [machines, NodeOfferCheck(executor)]
        verifier = NodeVerifier(
            executor,
            probePods: probePods,
            connections: connections,
            pods: pods,
            machines: machines,
            afterSteps: afterSteps
        )
    }
}
