import Testing

/// Watches a cluster independently of Evenkeel, with its own client, parser and clock.
actor IndependentClusterObserver {
    private(set) var observation: ClusterRecording
    private var listeners: [Int: AsyncStream<Void>.Continuation] = [:]
    private var lastListener = 0
    private var finished = false
    /// The reason why watching failed permanently. Nil while the watches work.
    private var watchFailure: String?

    private init(_ observation: ClusterRecording) { self.observation = observation }

    /// Records the cluster while `body` runs.
    static func watching(
        _ lab: LabCluster,
        _ body: (IndependentClusterObserver) async throws -> Void
    ) async throws -> ClusterRecording {
        var lists: [WatchedResourceType: JSONObject] = [:]
        for watched in WatchedResourceType.allCases {
            lists[watched] = try await lab.request("GET", watched.path(in: lab))
        }
        func items(_ watched: WatchedResourceType) -> [JSONObject] { lists[watched]?.objects("items") ?? [] }
        let workloads = (items(.deployments) + items(.statefulSets)).compactMap(WatchedResourceType.replicas)
        let observer = IndependentClusterObserver(
            ClusterRecording(
                start: .now,
                pods: items(.pods).compactMap(ObservedPod.init),
                nodes: items(.nodes).compactMap(ObservedNode.init),
                replicas: Dictionary(workloads) { first, _ in first },
                budgets: items(.budgets).compactMap(ObservedPDB.init)
            )
        )
        return try await withThrowingTaskGroup(of: Void.self) { group in
            for (watched, version) in lists.mapValues(\.revision) {
                group.addTask { try await observer.follow(lab, watched, from: version) }
            }
            // Cancel the watches, whether `body` succeeds or not.
            defer { group.cancelAll() }
            try await body(observer)
            return await observer.finish()
        }
    }

    /// Waits until the condition holds, checking it after every change. On a timeout or a failed watch, records a test
    /// issue and throws.
    func wait(
        _ what: String,
        within limit: Duration = .seconds(180),
        until condition: @Sendable (ClusterRecording) -> Bool
    ) async throws {
        let (changes, continuation) = AsyncStream.makeStream(of: Void.self, bufferingPolicy: .bufferingNewest(1))
        lastListener += 1
        let number = lastListener
        listeners[number] = continuation
        let alarm = Task {
            try await ContinuousClock().sleep(for: limit)
            continuation.finish()
        }
        defer {
            listeners[number] = nil
            alarm.cancel()
        }
        continuation.yield()
        for await _ in changes {
            if condition(observation) { return }
            if watchFailure != nil { break }
        }
        let seen = observation.degradedWorkloads + observation.interruptions + [watchFailure].compactMap { $0 }
        Issue.record("waited in vain until \(what): \(seen)")
        throw CancellationError()
    }

    /// Checks the waiting conditions again, after a change outside the cluster.
    func recheckConditions() {
        for listener in listeners.values { listener.yield() }
    }

    func waitUntilWorkloadsReady() async throws {
        try await wait("the workloads are whole again") { $0.degradedWorkloads.isEmpty }
    }

    // MARK: Watching

    /// Watches one resource. Resumes a watch that ends, and lists again if the resource version has expired.
    private nonisolated func follow(_ lab: LabCluster, _ watched: WatchedResourceType, from start: Int) async throws {
        var version = start
        var failures = 0
        while !Task.isCancelled, await !finished {
            let stream = try CurlWatchStream(
                lab,
                resource: "\(watched.path(in: lab))?watch=1&resourceVersion=\(version)"
            )
            var cutter = ChunkedLineSplitter()
            var isExpired = false
            for await piece in stream.pieces {
                failures = 0
                for line in cutter.lines(adding: piece.data) {
                    guard let revision = await add(line, from: watched, at: piece.arrived) else {
                        isExpired = true
                        break
                    }
                    version = revision
                }
                if isExpired { break }
            }
            if isExpired { version = try await relist(lab, watched, since: version) ?? version }
            failures += 1
            guard failures < 300 else {
                return await failWatching("\(watched.path(in: lab)) could not be watched any more")
            }
            try await ContinuousClock().sleep(for: .milliseconds(200))
        }
    }

    /// Records one watch event and returns its resource version. Nil for an error event or an invalid line.
    private func add(_ line: String, from watched: WatchedResourceType, at time: ContinuousClock.Instant) -> Int? {
        guard let event = JSONObject(text: line), let type = event.string("type"), type != "ERROR" else { return nil }
        let object = event.object("object")
        record(watched.event(type, object), at: time, object.revision)
        return object.revision
    }

    private func record(_ event: ClusterRecording.Event?, at time: ContinuousClock.Instant, _ revision: Int) {
        guard let event, !finished else { return }
        observation.add(event, at: time, revision: revision)
        for listener in listeners.values { listener.yield() }
    }

    /// Lists the resource after a watch gap and returns the new resource version. Nil if the server does not answer.
    private func relist(_ lab: LabCluster, _ watched: WatchedResourceType, since version: Int) async throws -> Int? {
        guard
            let result = try? await ChildProcessCommand("curl", lab.curl("GET", watched.path(in: lab)) + ["--fail"])
                .run(),
            let list = JSONObject(text: result.output), !finished
        else { return nil }
        let now = ContinuousClock.now
        observation.interrupt(
            "the watch of \(watched.path(in: lab)) has a gap",
            missing: version...max(version, list.revision)
        )
        let items = list.objects("items")
        for item in items { record(watched.event("MODIFIED", item), at: now, item.revision) }
        if watched == .pods {
            let left = Set(items.compactMap { ObservedPod($0)?.uid })
            for uid in observation.lastPods.keys where !left.contains(uid) {
                record(.podGone(uid: uid), at: now, list.revision)
            }
        }
        return list.revision
    }

    private func failWatching(_ reason: String) {
        watchFailure = reason
        for listener in listeners.values { listener.yield() }
    }

    /// Stops recording and returns the result.
    private func finish() -> ClusterRecording {
        finished = true
        return observation
    }
}

/// The resource types that the observer watches.
enum WatchedResourceType: CaseIterable, Sendable {
    case pods, nodes, budgets, deployments, statefulSets

    func path(in lab: LabCluster) -> String {
        switch self {
        case .pods: "/api/v1/pods"
        case .nodes: "/api/v1/nodes"
        case .budgets: lab.budgets()
        case .deployments: "/apis/apps/v1/deployments"
        case .statefulSets: "/apis/apps/v1/statefulsets"
        }
    }

    func event(_ type: String, _ object: JSONObject) -> ClusterRecording.Event? {
        switch self {
        case .pods: ObservedPod(object).map { type == "DELETED" ? .podGone(uid: $0.uid) : .pod($0) }
        case .nodes: ObservedNode(object).map { .node($0) }
        case .budgets: ObservedPDB(object).map { .budget($0) }
        case .deployments, .statefulSets: Self.replicas(object).map { .replicas($0.0, $0.1) }
        }
    }

    static func replicas(_ workload: JSONObject) -> (String, Int)? {
        let metadata = workload.object("metadata")
        guard let namespace = metadata.string("namespace"), let name = metadata.string("name") else { return nil }
        return ("\(namespace)/\(name)", workload.object("spec").integer("replicas") ?? 1)
    }
}

extension JSONObject {
    /// The resourceVersion of an object or a list, which is etcd's revision.
    var revision: Int { object("metadata").string("resourceVersion").flatMap { Int($0) } ?? 0 }
}
