package import ClusterModel
import PlanModel

/// The measurements of a baseline that is not complete yet.
package struct BaselineDraft: Sendable {
    package struct Measurement: Sendable {
        package enum ProbePodOutcome: Sendable {
            case passed
            case failed(reason: LocalizableMessage)
            case unavailable(reason: LocalizableMessage)
        }

        package let node: Node
        /// The nodes that try the connections, in this order.
        package let sources: [Node]
        package var start: ProbePodOutcome?
        /// The open ports of each pod of a Service.
        package var pods: [(workload: WorkloadID, ports: Set<Int>)] = []
        fileprivate let isPlanned: Bool
        fileprivate let mightGetPods: Bool
    }

    package var nodes: [String: Measurement]
    /// The order in which the nodes are measured.
    package let order: [String]
    /// For each workload: whether a source has reached its pods.
    package var reach: [WorkloadID: [String: Bool]] = [:]
    /// The answer of each pod to `GET /`, by workload and port.
    package var httpStatuses: [WorkloadID: [Int: [PodID: Int]]] = [:]
    private let hasPlannedNodes: Bool
    private let hasSources: Bool

    /// Of the nodes outside the plan, only those with the fewest pods are tried. The scheduler prefers them.
    private static let maxOtherNodes = 50

    /// Returns the nodes that await their maintenance, and those outside the plan that could take a probe pod.
    package static func candidates(in run: RunView, _ cluster: WatchedClusterCache) -> (planned: [Node], others: [Node])
    {
        var seen: Set<String> = []
        let planned = run.spec.waves.dropFirst(run.waveIndex).flatMap(\.nodes)
            .filter { run.nodes[$0]?.phase == .pending && seen.insert($0).inserted }.compactMap(cluster.node)
        let others = cluster.nodes.filter {
            $0.takesProbePod && !seen.contains($0.name) && !run.isBackInService($0.name)
        }
        return (planned, others.sorted { cluster.pods(on: $0.name).count < cluster.pods(on: $1.name).count })
    }

    package init(planned: [Node], others: [Node], sources: [Node], in run: RunView, _ cluster: WatchedClusterCache) {
        // The pods of a workload are alike, so two of them stand for all.
        let moving = Dictionary(
            grouping: planned.flatMap { cluster.pods(on: $0.name) }.filter(\.isEvictable),
            by: \.workload
        )
        .values.flatMap { $0.prefix(1) + $0.suffix(1) }
        let firstWave = Set(run.currentWave?.nodes ?? [])
        func mightGetPods(_ node: Node) -> Bool {
            !firstWave.contains(node.name)
                && moving.contains { $0.node != node.name && cluster.allowsSuccessor(of: $0, on: node) }
        }
        let own = planned.filter { $0.takesProbePod && (!sources.isEmpty || mightGetPods($0)) }
        var all = own.enumerated().map { index, node in
            Measurement(
                node: node,
                sources: sources.rotated(by: index),
                isPlanned: true,
                mightGetPods: mightGetPods(node)
            )
        }
        for node in others where all.count < own.count + Self.maxOtherNodes && mightGetPods(node) {
            all.append(Measurement(node: node, sources: [], isPlanned: false, mightGetPods: true))
        }
        (nodes, order) = (Dictionary(uniqueKeysWithValues: all.map { ($0.node.name, $0) }), all.map(\.node.name))
        (hasPlannedNodes, hasSources) = (!planned.isEmpty, !sources.isEmpty)
    }

    /// Judges the probe pods. The run stops if a node that would get pods cannot start one.
    package var probePodVerdict: (stop: RunEvent?, gaps: [CheckGap]) {
        var gaps: [CheckGap] = []
        for result in results {
            if case .unavailable(let reason) = result.start { gaps.append(CheckGap(.podStart, because: reason)) }
            guard case .failed(let reason) = result.start, result.mightGetPods else { continue }
            let name = result.node.name
            return (
                .drifted(
                    reason: """
                        \(name) would receive evicted pods, but cannot start a probe pod (\(reason)); fix or cordon the \
                        node
                        """
                ),
                gaps
            )
        }
        return (nil, gaps)
    }

    /// Returns the baseline, without its services. A resumed run keeps what an earlier process has recorded.
    package func baseline(in run: RunView, _ cluster: WatchedClusterCache) -> RunBaseline {
        var baseline = run.recorded.baseline ?? RunBaseline()
        let ports = Dictionary(measuredPods) { $0.intersection($1) }
        var limited = baseline.limitedSources ?? [:]
        for (workload, answers) in reach where answers.values.contains(false) && ports[workload]?.isEmpty == false {
            // A workload that all sources have reached before must not lose one through a step of this run.
            guard baseline.workloads[workload] == nil || limited[workload] != nil else { continue }
            limited[workload, default: []].formUnion(answers.filter(\.value).keys)
        }
        baseline.limitedSources = limited.isEmpty ? nil : limited
        baseline.workloads = baseline.workloads.merging(ports) { $0.union($1) }.filter { !$0.value.isEmpty }
        baseline.sources = Set(reach.values.flatMap { $0.filter(\.value).keys } + baseline.sources).sorted()
        let statuses = usualStatuses.merging(baseline.httpStatuses ?? [:]) { _, earlier in earlier }
        baseline.httpStatuses = statuses.isEmpty ? nil : statuses
        baseline.pods = PodBaseline.podBaseline(in: cluster, run)
        return baseline
    }

    /// Returns why connections to some or all pods will not be compared.
    ///
    /// - Parameter obstacle: why this process can make none.
    package func connectionGaps(in baseline: RunBaseline, obstacle: LocalizableMessage?) -> [CheckGap] {
        guard hasPlannedNodes else { return [] }
        guard obstacle == nil, hasSources else {
            return [
                CheckGap(
                    .connectionsToPods,
                    because: obstacle
                        ?? "this check needs perl, python3 or curl, and no node has any of them"
                )
            ]
        }
        let unreached = Set(measuredPods.map(\.0)).filter { baseline.workloads[$0] == nil }
        if unreached.isEmpty { return [] }
        let names = LocalizableMessage.list(unreached.sorted().map { "\($0)" })
        return [
            CheckGap(
                .connectionsToPods,
                because: """
                    connectivity could not be measured for \(names) before maintenance, so there is nothing to \
                    compare with
                    """
            )
        ]
    }

    /// A leader and its standbys can answer differently, so one pod alone shows nothing.
    private var usualStatuses: [WorkloadID: [Int: Int]] {
        httpStatuses.mapValues { ports in
            ports.compactMapValues { pods in pods.count > 1 && Set(pods.values).count == 1 ? pods.values.first : nil }
                .filter { $0.value < 500 }
        }.filter { !$0.value.isEmpty }
    }

    private var results: [Measurement] { nodes.values.sorted { $0.node.name < $1.node.name } }
    private var measuredPods: [(WorkloadID, Set<Int>)] { results.filter(\.isPlanned).flatMap(\.pods) }
}

extension Node {
    /// The manifest of the probe pod is for Linux.
    package var takesProbePod: Bool { ready && !unschedulable && labels["kubernetes.io/os"] ?? "linux" == "linux" }
}

extension [Node] {
    fileprivate func rotated(by steps: Int) -> [Node] {
        isEmpty ? [] : Array(self[(steps % count)...] + self[..<(steps % count)])
    }
}
