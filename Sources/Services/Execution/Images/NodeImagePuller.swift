package import BackendAPI
package import ClusterModel
package import NodeAPI
import Rollout
package import Support

/// Makes a node pull images: by a pull pod, or over SSH if such a pod is not possible.
package struct NodeImagePuller: Sendable {
    let time: any WallClock
    private let pods: (any PullPodAPI)?
    private let ssh: (any ImagePuller)?
    private let target: @Sendable (Node) -> NodeSSHTarget?

    private static let pullTimeout: Duration = .seconds(600)
    private static let pollIntervals: ClosedRange<Duration> = .milliseconds(100) ... .seconds(2)
    /// A registry might refuse one request, so a failed pull is tried once more after this time.
    private static let retryDelay: Duration = .seconds(2)

    /// Creates a puller. Without `pods` and `ssh`, it pulls nothing.
    package init(
        pods: (any PullPodAPI)?,
        ssh: (any ImagePuller)? = nil,
        target: @escaping @Sendable (Node) -> NodeSSHTarget? = { _ in nil },
        time: any WallClock
    ) {
        (self.pods, self.ssh) = (pods, ssh)
        (self.target, self.time) = (target, time)
    }

    func pull(_ request: ImagePullRequest, on node: Node, triesTwice: Bool) async -> ImagePullResult {
        let first = await pullOnce(request, on: node)
        guard triesTwice, case .failed = first.outcome, !first.mayHaveLeftPod else { return first }
        await tryOrLog { try await time.sleep(until: time.now + Self.retryDelay) }
        var second = await pullOnce(request, on: node)
        if case .unknown = second.outcome { second.outcome = first.outcome }
        return second
    }

    func deleteAllPods(within limit: Duration) async {
        guard let pods else { return }
        await withTaskGroup(of: Void.self) { group in
            group.addTask { await tryOrLog { try await pods.deleteAllPullPods() } }
            group.addTask { await tryOrLog { try await time.sleep(until: time.now + limit) } }
            await group.next()
            group.cancelAll()
        }
    }

    private func pullOnce(_ request: ImagePullRequest, on node: Node) async -> ImagePullResult {
        var result = ImagePullResult(outcome: .unknown(reason: nil), endedAt: time.now)
        if let pods {
            do {
                result.outcome = try await pull(request, on: node, by: pods)
            } catch {
                (result.outcome, result.mayHaveLeftPod) = (.unknown(reason: "pre-pull pod failed: \(error)"), true)
            }
        }
        if case .unknown = result.outcome, !Task.isCancelled, let outcome = await pullOverSSH(request, on: node) {
            result.outcome = outcome
        }
        result.endedAt = time.now
        return result
    }

    private func pull(
        _ request: ImagePullRequest,
        on node: Node,
        by pods: any PullPodAPI
    ) async throws -> ImagePullResult.Outcome {
        switch try await pods.createPullPod(for: request) {
        case .refused(let reason): return .unknown(reason: "the pre-pull pod was rejected (\(reason))")
        case .created(let pod):
            let status = try await finalStatus(of: pod, pods)
            try await pods.deletePullPod(pod)
            return switch status {
            case .pulled: request.images.contains { node.has($0) == false } ? .pulled : .present
            case .failed(let problem): .failed(image: problem.image ?? "", reason: problem.text)
            case .removed: .unknown(reason: "the pre-pull pod on \(node.name) was deleted or rejected")
            case .pulling:
                .unknown(
                    reason: """
                        the image pull on \(node.name) took longer than \(DurationFormatter.text(Self.pullTimeout))
                        """
                )
            }
        }
    }

    private func finalStatus(of pod: PodID, _ pods: any PullPodAPI) async throws -> PullPodStatus {
        let start = time.now
        while true {
            let status = try await pods.status(ofPullPod: pod)
            let waited = time.now.since(start)
            if status != .pulling || waited >= Self.pullTimeout { return status }
            let interval = min(max(Self.pollIntervals.lowerBound, waited / 4), Self.pollIntervals.upperBound)
            try await time.sleep(until: time.now + interval)
        }
    }

    /// Nil if SSH gives no answer.
    private func pullOverSSH(_ request: ImagePullRequest, on node: Node) async -> ImagePullResult.Outcome? {
        guard let ssh, let target = target(node) else { return nil }
        var outcome = ImagePullResult.Outcome.present
        for image in request.images {
            switch await tryOrLog({ try await ssh.pull(image, on: target) }) {
            case .pulled: outcome = .pulled
            case .alreadyPresent: break
            // The kubelet would use the pull secrets, so a failure without them shows nothing.
            case .failed(let reason): return request.secrets.isEmpty ? .failed(image: image.name, reason: reason) : nil
            case .cannotTell, nil: return nil
            }
        }
        return outcome
    }
}
