/// The checks of one run. Each observes, and its counterpart in `Rollout/Verdicts` judges.
struct NodeChecks: Sendable {
    let services: ServiceCheck
    let dataOwners: DataOwnerCheck
    let images: ImageCheck
    let probePods: ProbePodCheck

    init(_ executor: RunExecutor) {
        services = ServiceCheck(executor)
        dataOwners = DataOwnerCheck(executor)
        images = ImageCheck(executor)
        probePods = ProbePodCheck(executor)
    }
}
