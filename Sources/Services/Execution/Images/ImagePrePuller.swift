package import BackendAPI
package import ClusterModel
package import Planning
import Rollout
package import Support
import Synchronization

/// Pulls the images of single-replica workloads on their planned target nodes, to shorten the downtime.
///
/// The run never waits for a pull. A pull also draws the pod to its target, because the scheduler prefers nodes that
/// have the image.
package final class ImagePrePuller: Sendable {
    /// A planned move of a workload's only healthy pod to another node.
    struct PodMoveNeedingImagePull: Hashable, Sendable {
        var workload: WorkloadID
        var from: String
        var to: String
    }

    private struct MutexProtectedState: Sendable {
        /// The planned pod moves that still need an image pull on their target node, in the plan's order.
        var pending: [PodMoveNeedingImagePull]
        /// The nodes that are cordoned.
        var cordonedNodes: Set<String> = []
        var reportedSubjects: Set<String> = []
    }

    private let state: Mutex<MutexProtectedState>
    private let source: any WorkloadImageLookup
    private let puller: any ImagePuller
    private let targets: [String: NodeSSHTarget]
    private let time: any WallClock
    private let note: @Sendable (String) -> Void
    private let wakeSignal = AsyncStream<Void>.makeStream(bufferingPolicy: .bufferingNewest(1))

    /// Prepares the image pulls for the pod moves in the plan.
    ///
    /// - Parameters:
    ///   - target: returns the SSH target of a node.
    ///   - note: receives a message for each pull, and one message for each kind of failure.
    package init(
        for plan: Plan,
        in cluster: Cluster,
        by source: any WorkloadImageLookup,
        on puller: any ImagePuller,
        target: (Node) -> NodeSSHTarget,
        time: any WallClock,
        note: @escaping @Sendable (String) -> Void
    ) {
        let coming = Self.singleReplicaMoves(of: plan, in: cluster)
        state = Mutex(MutexProtectedState(pending: coming))
        targets = Set(coming.map(\.to)).reduce(into: [:]) { targets, name in
            targets[name] = cluster.node(name).map(target)
        }
        (self.source, self.puller) = (source, puller)
        (self.time, self.note) = (time, note)
    }

    /// True if no images are left to pull.
    package var isEmpty: Bool { state.withLock { $0.pending.isEmpty } }

    /// Returns the planned pod moves that affect the only healthy pod of a workload.
    static func singleReplicaMoves(of plan: Plan, in cluster: Cluster) -> [PodMoveNeedingImagePull] {
        var healthy: [WorkloadID: Int] = [:]
        for pod in cluster.pods where pod.isHealthy {
            if let workload = pod.workload { healthy[workload, default: 0] += 1 }
        }
        var seen: Set<PodMoveNeedingImagePull> = []
        return plan.waves.flatMap(\.moves).compactMap { move in
            guard move.to != move.from, let pod = cluster.pod(move.pod), !pod.startsFirst else { return nil }
            guard let workload = pod.workload, workload.keepsReplicas, healthy[workload, default: 0] <= 1 else {
                return nil
            }
            let podMove = PodMoveNeedingImagePull(workload: workload, from: move.from, to: move.to)
            return seen.insert(podMove).inserted ? podMove : nil
        }
    }

    package func handle(_ update: RunProgressUpdate) {
        guard case .event(let event, _) = update else { return }
        state.withLock { state in
            switch event {
            case .cordoned(let node): state.cordonedNodes.insert(node)
            case .uncordoned(let node): state.cordonedNodes.remove(node)
            // This node is drained, so its pods have already moved. Drop the pending image pulls for these pods.
            case .drained(let node): state.pending.removeAll { $0.from == node }
            default: break
            }
        }
        if case .uncordoned = event { wakeSignal.continuation.yield() }
    }

    /// Pulls one image after another while `body` runs, and stops when `body` ends.
    package func during<Value: Sendable>(_ body: () async throws -> Value) async throws -> Value {
        if isEmpty { return try await body() }
        return try await withThrowingTaskGroup(of: Void.self) { group in
            group.addTask { await self.pullAll() }
            defer { group.cancelAll() }
            return try await body()
        }
    }

    private func pullAll() async {
        while !isEmpty, !Task.isCancelled {
            while let next = takeNext() { await prepare(next) }
            if isEmpty { return }
            // All remaining pulls are for cordoned nodes. Sleep until one of them is uncordoned.
            for await _ in wakeSignal.stream { break }
        }
    }

    private func takeNext() -> PodMoveNeedingImagePull? {
        if Task.isCancelled { return nil }
        return state.withLock { state in
            guard let index = state.pending.firstIndex(where: { !state.cordonedNodes.contains($0.to) }) else {
                return nil
            }
            return state.pending.remove(at: index)
        }
    }

    private func prepare(_ podMove: PodMoveNeedingImagePull) async {
        guard let target = targets[podMove.to],
            let images = await tryOrLog({ try await source.images(of: podMove.workload) })
        else {
            return
        }
        let name = "\(podMove.workload.namespace)/\(podMove.workload.name)"
        if images.needsSecrets {
            return reportOnce("secrets", "images that need imagePullSecrets, as of \(name), are not pulled beforehand")
        }
        let start = time.now
        var pulled = 0
        for image in images.names {
            switch await tryOrLog({ try await puller.pull(image, on: target) }) {
            case .pulled: pulled += 1
            case .failed(let reason):
                reportOnce("failure", "\(podMove.to): \(image) was not pulled beforehand: \(reason)")
            case .alreadyPresent, .hasNoTool, nil: break
            }
        }
        if pulled == 0 { return }
        let length = DurationFormatter.text(time.now.since(start))
        note("\(podMove.to): pulled the image of \(name) in \(length), before its pod moves there")
    }

    private func reportOnce(_ subject: String, _ text: String) {
        if state.withLock({ $0.reportedSubjects.insert(subject).inserted }) { note(text) }
    }
}
