package import BackendAPI
package import ClusterModel
package import Planning
import Rollout
package import Support
import Synchronization

/// Has images fetched where a plan takes pods whose workload is down while they move, before they go there.
///
/// It goes on beside a run, which never waits for it. The scheduler prefers nodes that have the image.
package final class ImagePrePuller: Sendable {
    /// A pod that is the only one of its workload, on its way.
    struct SingleReplicaMove: Hashable, Sendable {
        var workload: WorkloadID
        var from: String
        var to: String
    }

    private struct State: Sendable {
        /// In the order of the plan.
        var pending: [SingleReplicaMove]
        /// Nodes that are out of service.
        var cordonedNodes: Set<String> = []
        var reportedSubjects: Set<String> = []
    }

    private let state: Mutex<State>
    private let source: any WorkloadImageSource
    private let puller: any ImagePuller
    private let targets: [String: NodeSSHTarget]
    private let time: any WallClock
    private let note: @Sendable (String) -> Void
    private let wakeSignal = AsyncStream<Void>.makeStream(bufferingPolicy: .bufferingNewest(1))

    /// - Parameters:
    ///   - target: how a node is reached.
    ///   - note: told what was fetched, and once why something was not.
    package init(
        for plan: Plan,
        in cluster: Cluster,
        by source: any WorkloadImageSource,
        on puller: any ImagePuller,
        target: (Node) -> NodeSSHTarget,
        time: any WallClock,
        note: @escaping @Sendable (String) -> Void
    ) {
        let coming = Self.singleReplicaMoves(of: plan, in: cluster)
        state = Mutex(State(pending: coming))
        targets = Set(coming.map(\.to)).reduce(into: [:]) { targets, name in
            targets[name] = cluster.node(name).map(target)
        }
        (self.source, self.puller) = (source, puller)
        (self.time, self.note) = (time, note)
    }

    /// Nothing is to be fetched.
    package var isEmpty: Bool { state.withLock { $0.pending.isEmpty } }

    /// Pods without which their workload has none that is ready.
    static func singleReplicaMoves(of plan: Plan, in cluster: Cluster) -> [SingleReplicaMove] {
        var healthy: [WorkloadID: Int] = [:]
        for pod in cluster.pods where pod.isHealthy {
            if let workload = pod.workload { healthy[workload, default: 0] += 1 }
        }
        var seen: Set<SingleReplicaMove> = []
        return plan.waves.flatMap(\.moves).compactMap { move in
            guard move.to != move.from, let pod = cluster.pod(move.pod), !pod.startsFirst else { return nil }
            guard let workload = pod.workload, workload.keepsReplicas, healthy[workload, default: 0] <= 1 else {
                return nil
            }
            let podMove = SingleReplicaMove(workload: workload, from: move.from, to: move.to)
            return seen.insert(podMove).inserted ? podMove : nil
        }
    }

    package func handle(_ update: RunUpdate) {
        guard case .event(let event, _) = update else { return }
        state.withLock { state in
            switch event {
            case .cordoned(let node): state.cordonedNodes.insert(node)
            case .uncordoned(let node): state.cordonedNodes.remove(node)
            // Its pods are elsewhere by now.
            case .drained(let node): state.pending.removeAll { $0.from == node }
            default: break
            }
        }
        if case .uncordoned = event { wakeSignal.continuation.yield() }
    }

    /// Fetches one image after another while `body` runs, and breaks off with it.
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
            // Whatever is left waits for its node's return.
            for await _ in wakeSignal.stream { break }
        }
    }

    private func takeNext() -> SingleReplicaMove? {
        if Task.isCancelled { return nil }
        return state.withLock { state in
            guard let index = state.pending.firstIndex(where: { !state.cordonedNodes.contains($0.to) }) else {
                return nil
            }
            return state.pending.remove(at: index)
        }
    }

    private func prepare(_ podMove: SingleReplicaMove) async {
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
