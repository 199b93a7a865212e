import BackendAPI
package import ClusterModel
package import PlanModel
import Rollout
import Support

/// Pulls images on nodes in the background of a run, and keeps the results.
///
/// Nothing of this is in the journal. A pull can be repeated, and each session first deletes old pull pods.
package actor ImagePullQueue {

    /// The nodes to which the plan moves the pods of each workload.
    nonisolated let plannedTargets: [WorkloadID: Set<String>]
    private(set) var results: [ImagePullRequest: ImagePullResult] = [:]
    private let puller: NodeImagePuller
    private let note: @Sendable (String) -> Void
    private var waiting: [ImagePullJob] = []
    /// The pulls that each node is busy with.
    private var running: [String: [ImagePullRequest]] = [:]
    /// The pulls that have failed together with others. Each is repeated alone, to find the one that fails.
    private var suspects: Set<ImagePullRequest> = []
    private var mayHaveLeftPods = false
    private var reportedWorkloads: Set<WorkloadID> = []
    private var reportedSubjects: Set<Bool> = []
    /// For each node: since when its wave waits for its images.
    private var waitingSince: [String: Instant] = [:]
    private var lastAskedAt = Instant(milliseconds: 0)
    private let wakeSignal = AsyncStream<Void>.makeStream(bufferingPolicy: .bufferingNewest(1))

    private static let maxBusyNodes = 4
    /// A pull pod needs some seconds even for no download, so one pod does several pulls.
    private static let maxPullsPerPod = 8
    private static let maxTimeBetweenQuestions: Duration = .seconds(60)
    private static let cleanupTimeout: Duration = .seconds(10)

    /// Creates the queue for a run or a drain.
    ///
    /// - Parameter note: receives one message for each workload whose image was pulled, and one for each kind of pull
    ///   that is not possible.
    package init(
        for plan: Plan,
        in cluster: Cluster,
        by puller: NodeImagePuller,
        note: @escaping @Sendable (String) -> Void
    ) {
        plannedTargets = plan.waves.lazy.flatMap(\.moves).reduce(into: [:]) { targets, move in
            guard let workload = cluster.pod(move.pod)?.workload, cluster.workloads[workload]?.replicas == 1 else {
                return
            }
            targets[workload, default: []].insert(move.to)
        }
        (self.puller, self.note) = (puller, note)
    }

    /// Performs the queued pulls until the task is cancelled, and leaves no pull pod behind.
    func run() async {
        await puller.deleteAllPods(within: Self.cleanupTimeout)
        await withDiscardingTaskGroup { group in
            for await _ in wakeSignal.stream {
                while let jobs = takeNext() { group.addTask { await self.perform(jobs) } }
            }
        }
        // This task is cancelled, and could send no request.
        if mayHaveLeftPods { await Task { [puller] in await puller.deleteAllPods(within: Self.cleanupTimeout) }.value }
    }

    /// Queues pulls. Urgent ones go before the others.
    ///
    /// - Returns: true if one of the pulls is new.
    @discardableResult
    func add(_ jobs: [ImagePullJob], isUrgent: Bool) -> Bool {
        var seen = Set(running.values.joined())
        let known = seen.union(waiting.map(\.request))
        waiting = (isUrgent ? jobs + waiting : waiting + jobs).filter { seen.insert($0.request).inserted }
        wakeSignal.continuation.yield()
        return jobs.contains { !known.contains($0.request) }
    }

    /// Returns since when the wave of these nodes waits for their images.
    func beginWait(for nodes: [String], at now: Instant) -> Instant {
        // After a pause, such as a closed maintenance window, the wait begins again.
        if now > lastAskedAt + Self.maxTimeBetweenQuestions { waitingSince = [:] }
        lastAskedAt = now
        let since = nodes.compactMap { waitingSince[$0] }.min() ?? now
        waitingSince = nodes.reduce(into: [:]) { $0[$1] = since }
        return since
    }

    func endWait() { waitingSince = [:] }

    /// Takes the next pulls that one pod can do.
    private func takeNext() -> [ImagePullJob]? {
        guard !Task.isCancelled, running.count < Self.maxBusyNodes,
            let first = waiting.first(where: { running[$0.request.node] == nil })
        else { return nil }
        let alike = waiting.filter { $0.request.canSharePod(with: first.request) && !suspects.contains($0.request) }
        let jobs = suspects.contains(first.request) ? [first] : Array(alike.prefix(Self.maxPullsPerPod))
        let requests = jobs.map(\.request)
        running[first.request.node] = requests
        waiting.removeAll { requests.contains($0.request) }
        return jobs
    }

    private func perform(_ jobs: [ImagePullJob]) async {
        guard let first = jobs.first else { return }
        var (request, seen) = (first.request, Set<ContainerImage>())
        request.images = jobs.flatMap(\.request.images).filter { seen.insert($0).inserted }
        let start = puller.time.now
        let result = await puller.pull(request, on: first.node, triesTwice: jobs.count == 1)
        running[request.node] = nil
        mayHaveLeftPods = mayHaveLeftPods || result.mayHaveLeftPod
        if Task.isCancelled { return }
        if case .failed = result.outcome, jobs.count > 1 {
            suspects.formUnion(jobs.map(\.request))
            waiting = jobs + waiting
        } else {
            for job in jobs { results[job.request] = result }
            for job in jobs { report(result, of: job, since: start) }
        }
        wakeSignal.continuation.yield()
    }

    private func report(_ result: ImagePullResult, of job: ImagePullJob, since start: Instant) {
        let name = "\(job.workload.namespace)/\(job.workload.name)"
        switch result.outcome {
        case .pulled:
            let hadAll = job.request.images.allSatisfy { job.node.has($0) == true }
            guard !hadAll, reportedWorkloads.insert(job.workload).inserted else { return }
            let length = DurationFormatter.text(result.endedAt.since(start))
            note("\(job.node.name): pre-pulled the image for \(name) in \(length)")
        case .unknown(let reason?) where reportedSubjects.insert(job.request.secrets.isEmpty).inserted:
            let images = job.request.secrets.isEmpty ? "images" : "images with imagePullSecrets"
            note(
                "pull failures may not be detected in advance for \(images), because the pre-pull for \(name) was inconclusive (\(reason))"
            )
        default: break
        }
    }
}

extension ImagePullRequest {
    fileprivate func canSharePod(with other: ImagePullRequest) -> Bool {
        node == other.node && namespace == other.namespace && secrets == other.secrets
    }
}
