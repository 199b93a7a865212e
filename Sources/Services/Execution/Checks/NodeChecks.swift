/// The checks of one run. Each observes, and its counterpart in `Rollout/Verdicts` judges.
struct NodeChecks: Sendable {
    let services: ServiceCheck
    let dataOwners: DataOwnerCheck
    let images: ImageCheck
    let probePods: ProbePodCheck
    let machines: MachineCheck
    let afterSteps: [any ReturnCheck]

    init(_ executor: RunExecutor) {
        services = ServiceCheck(executor)
        dataOwners = DataOwnerCheck(executor)
        images = ImageCheck(executor)
        probePods = ProbePodCheck(executor)
        machines = MachineCheck(executor)
        afterSteps = [machines, NodeOfferCheck(executor)]
    }
}
