package import ClusterModel
import PlanModel

/// Decides from the pulls so far whether the last healthy pods on a node may leave, and names the missing pulls.
///
/// The scheduler may choose any node that fits. But a pull that works on a few nodes shows that the registry has the
/// image, and accepts the credentials. Only the images of a registry itself must be on all nodes.
package struct ImageVerdict: Sendable {
    package struct Answer: Sendable {
        /// Why the node must stay in service. Nil if nothing speaks against its drain.
        var obstacle: LocalizableMessage?
        /// The pulls without a result.
        package var missingPulls: [ImagePullJob] = []

        package var mayLeave: Bool { obstacle == nil && missingPulls.isEmpty }
    }

    private let cluster: WatchedClusterCache
    private let finder: ImagePullRiskFinder
    /// The nodes that the run has cordoned or is about to cordon, and will uncordon again.
    private let nodesOut: Set<String>
    /// The nodes that the run has uncordoned. They can take pods, also while the watch still shows their cordon or its
    /// taint.
    private let returnedNodes: Set<String>
    private let plannedTargets: [WorkloadID: Set<String>]
    /// The subjects of the waivers that keep pods on their nodes. Nil if the nodes do not return.
    private let keptSubjects: Set<String>?
    package var results: [ImagePullRequest: ImagePullResult]
    /// The time to which the age of a result refers.
    private var moment: Instant
    /// True if a node would be skipped for a failure. Only failures since `moment` then count.
    private var isFinal = false
    /// True if a pull without a result counts as one that cannot be tried.
    private var isOverdue = false

    private static let sampleSize = 3
    /// How long a result counts if it depends on the registry's present state.
    private static let resultLifetime: Duration = .seconds(300)
    private static let failureLifetime: Duration = .seconds(120)

    /// Nil while the cluster cannot be seen. This takes long in a large cluster.
    package init?(
        _ results: [ImagePullRequest: ImagePullResult],
        plannedTargets: [WorkloadID: Set<String>],
        in run: RunView,
        at now: Instant
    ) {
        guard let cluster = run.cluster else { return nil }
        let out = run.nodes.filter { _, progress in
            progress.phase == .admitted || progress.isCordoned && ![.failed, .skipped].contains(progress.phase)
        }
        let returned = run.nodes.filter { name, progress in
            [.returned, .recovered].contains(progress.phase) && cluster.node(name)?.ready == true
        }
        (self.cluster, finder) = (cluster, ImagePullRiskFinder(cluster.snapshot))
        (nodesOut, returnedNodes, keptSubjects) = (
            Set(out.keys), Set(returned.keys), StuckPods.subjectsKeptOnNodes(in: run)
        )
        (self.results, self.plannedTargets, moment) = (results, plannedTargets, now)
    }

    /// Makes this the verdict of a wave that has waited for its pulls since `start`.
    package mutating func makeFinal(waitingSince start: Instant, at now: Instant, timeouts: RunTimeouts) {
        // The other half of the timeout is left for the wave's validation.
        (moment, isFinal, isOverdue) = (start, true, now > start + timeouts.recover / 2)
    }

    /// Returns what keeps a wave with these answers from its validation. Nil if the images do not.
    package static func obstacle(of answers: [(node: String, answer: Answer)]) -> WaveVerdict? {
        let skips = answers.compactMap { node, answer in
            answer.obstacle.map { RunEvent.skipped(node: node, because: .imageUnavailable($0)) }
        }
        if !skips.isEmpty { return .record(skips) }
        return answers.flatMap(\.answer.missingPulls).first.map {
            .wait("\($0.node.name) is pulling the images of \($0.workload)")
        }
    }

    /// Checks nodes that are drained together.
    package func answers(for nodes: [String]) -> [(node: String, answer: Answer)] {
        var leaving: [WorkloadID: Int] = [:]
        for node in nodesOut.union(nodes) {
            for workload in servingPods(on: node).compactMap(\.workload) { leaving[workload, default: 0] += 1 }
        }
        return nodes.map { node in
            var answer = Answer()
            for pod in servingPods(on: node) where answer.obstacle == nil && !isKept(pod) {
                guard let workload = pod.workload, leaving[workload] == cluster.healthyPods[workload] else { continue }
                check(pod, of: workload, drainedWith: nodes, &answer)
            }
            return (node, answer)
        }
    }

    private func servingPods(on node: String) -> [Pod] {
        cluster.pods(on: node).filter { $0.isHealthy && $0.drainBehavior == .moves }
    }

    private func isKept(_ pod: Pod) -> Bool {
        pod.canRestartWithoutRegistry && keptSubjects?.isDisjoint(with: pod.waiverSubjects) == false
    }

    private func check(_ pod: Pod, of workload: WorkloadID, drainedWith wave: [String], _ answer: inout Answer) {
        let next = pod.replacement
        if next.images.allSatisfy({ $0.pullPolicy == .never }) { return }
        let risks = finder.risks(of: pod, isLast: true)
        if let ownRegistry = risks.first(where: { $0.cause == .ownRegistry && $0.isCertain }) {
            let why: LocalizableMessage =
                "the pod hosts the registry for its own image \(ownRegistry.image.name) and has imagePullPolicy Always"
            answer.obstacle = obstacle(pod, why, fix: "set imagePullPolicy to IfNotPresent")
            return
        }
        let pullsFromItself = !pod.startsFirst && next.images.contains { finder.isServed($0, by: pod) }
        for node in nodesToTry(for: pod, risks, drainedWith: wave, isEachNeeded: pullsFromItself) {
            let request = ImagePullRequest(for: next, on: node.name)
            let why: LocalizableMessage?
            switch outcome(of: request, mayExpire: pullsFromItself) {
            case .pulled, .present: why = nil
            case .failed(let image, let reason): why = "\(node.name) cannot pull image \(image): \(reason)"
            case nil where !isOverdue:
                answer.missingPulls.append(ImagePullJob(request: request, node: node, workload: workload))
                why = nil
            case .unknown, nil: why = risks.first { $0.nodesThatMustPull.contains(node.name) }?.text(on: node.name)
            }
            guard let why else { continue }
            let fix: LocalizableMessage =
                next.canRestartWithoutRegistry ? "copy the image to the other nodes" : "fix the image pull"
            answer.obstacle = obstacle(pod, why, fix: fix)
            return
        }
    }

    /// Chooses among the nodes that might get the successor, and might have to pull.
    private func nodesToTry(
        for pod: Pod,
        _ risks: [ImagePullRisk],
        drainedWith wave: [String],
        isEachNeeded: Bool
    ) -> [Node] {
        let next = pod.replacement
        let returning = nodesOut.union(returnedNodes)
        let nodes = cluster.snapshot.nodesThatCouldTake(successorOf: pod, returning: returning).filter { node in
            next.images.contains { image in
                let isThere = node.name == pod.node && pod.images.contains(image) || node.has(image) == true
                return image.pullPolicy == .always || image.pullPolicy == .ifNotPresent && !isThere
            }
        }
        if isEachNeeded { return nodes }
        let planned = pod.workload.flatMap { plannedTargets[$0] } ?? []
        let failing = Set(risks.compactMap(\.failedNode))
        let staying = nodes.filter { !wave.contains($0.name) && !nodesOut.contains($0.name) }
        var request = ImagePullRequest(for: next, on: "")
        func rank(_ node: Node) -> Int {
            request.node = node.name
            if failing.contains(node.name) { return 0 }
            if planned.contains(node.name) { return 1 }
            if results[request] != nil { return 2 }
            return next.images.contains { node.has($0) == false } ? 3 : 4
        }
        let ranked = (staying.isEmpty ? nodes : staying).map { (rank: rank($0), node: $0) }.sorted { $0.rank < $1.rank }
        return ranked.prefix(Self.sampleSize).map(\.node)
    }

    /// Nil if there is no result, or it is too old.
    private func outcome(of request: ImagePullRequest, mayExpire: Bool) -> ImagePullResult.Outcome? {
        guard let result = results[request] else { return nil }
        let lifetime: Duration
        switch result.outcome {
        case .pulled, .present:
            if !mayExpire, request.images.allSatisfy({ $0.pullPolicy != .always }) { return result.outcome }
            lifetime = Self.resultLifetime
        case .failed: lifetime = isFinal ? .zero : Self.failureLifetime
        case .unknown: lifetime = Self.resultLifetime
        }
        return result.endedAt + lifetime >= moment ? result.outcome : nil
    }

    private func obstacle(_ pod: Pod, _ why: LocalizableMessage, fix: LocalizableMessage) -> LocalizableMessage {
        var advice: LocalizableMessage = "\(fix), then retry"
        if keptSubjects != nil, pod.canRestartWithoutRegistry, let subject = pod.waiverSubjects.first {
            advice =
                """
                \(advice). To leave the pod where it is, plan again with the `image-unavailable` waiver for \(subject)
                """
        }
        return """
            \(pod.id) is its workload's last healthy pod, and a replacement might not start, because \(why). To \
            continue, \(advice)
            """
    }
}

extension ImagePullRisk {
    fileprivate var failedNode: String? { if case .failedPull(_, let node, _) = cause { node } else { nil } }

    /// Describes the risk for a node on which no pull could be tried.
    fileprivate func text(on node: String) -> LocalizableMessage {
        switch cause {
        case .failedPull(let pod, let failedNode, let code):
            """
            \(node) would need image \(image.name), which \(pod) is already failing to pull on \(failedNode) (\(code))
            """
        case .failingRegistry(let host, let pod):
            "\(node) would have to pull \(image.name) while \(pod) is already failing to pull from \(host)"
        case .ownRegistry:
            "its image \(image.name) comes from the registry that this same pod serves, and \(node) has no cached copy"
        }
    }
}
