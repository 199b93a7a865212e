import ClusterModel

extension FakeKubernetes {
    func startWatch(
        _ kind: ResourceKind,
        _ namespace: String?,
        _ request: FakeAPIRequest
    ) throws(FakeAPIStatusError)
        -> FakeAPIResponse
    {
        let filter = try ListWatchFilter(kind, namespace, request)
        let text = request.parameter("resourceVersion") ?? ""
        let revision = text.isEmpty ? 0 : try Self.revision(text)
        let sendsInitial = request.flag("sendInitialEvents")
        let wantsBookmarks = request.flag("allowWatchBookmarks")
        let seconds = request.parameter("timeoutSeconds").flatMap { Double($0) }.flatMap { $0 > 0 ? $0 : nil }
        let subscription = WatchSubscription(
            filter: filter,
            apiVersion: apiVersion(of: kind, request),
            wantsBookmarks: wantsBookmarks,
            wantsTables: Self.wantsTable(request),
            needsInitialState: revision == 0 || sendsInitial,
            endsInitialState: sendsInitial && wantsBookmarks,
            revision: revision,
            nextBookmark: wantsBookmarks ? now + scaled(options.bookmarkInterval) : nil,
            deadline: seconds.map { now + scaled(.seconds($0)) }
        )
        return FakeAPIResponse(
            status: 200,
            headers: [("Content-Type", "application/json")],
            content: .watch(subscription)
        )
    }

    private func scaled(_ duration: Duration) -> Duration { duration * options.timeScale }

    /// Returns the watch's events since the previous poll.
    package func poll(_ watch: inout WatchSubscription) -> WatchEventBatch {
        var poll = WatchEventBatch()
        if watch.needsInitialState { sendInitialState(&watch, &poll) }
        if watch.revision <= store.revision {
            guard let changes = store.changes(after: watch.revision) else {
                poll.add("ERROR", FakeAPIStatusError.expiredWatch.status)
                poll.isEnded = true
                return poll
            }
            for change in changes where change.kind == watch.filter.kind { appendWatchEvent(change, watch, &poll) }
            watch.revision = store.revision
        }
        sendBookmarks(&watch, &poll)
        if let deadline = watch.deadline, now >= deadline { poll.isEnded = true }
        return poll
    }

    private func sendInitialState(_ watch: inout WatchSubscription, _ poll: inout WatchEventBatch) {
        watch.needsInitialState = false
        watch.revision = store.revision
        for (key, object) in store.all(watch.filter.kind) where watch.filter.matches(key, object) {
            poll.add("ADDED", watchObject(object, watch))
        }
        if watch.endsInitialState {
            poll.add("BOOKMARK", bookmark(watch, ["k8s.io/initial-events-end": "true"]))
        }
    }

    /// Adds the event for one change. An object that starts to match the watch's filter is ADDED, and one that stops
    /// matching is DELETED.
    private func appendWatchEvent(_ change: FakeStoreChange, _ watch: WatchSubscription, _ poll: inout WatchEventBatch)
    {
        let matched = change.previous.map { watch.filter.matches(change.key, $0) } ?? false
        let matches = change.verb != .deleted && watch.filter.matches(change.key, change.object)
        let object = watchObject(change.object, watch)
        switch (matched, matches) {
        case (false, true): poll.add("ADDED", object)
        case (true, true): poll.add("MODIFIED", object)
        case (true, false): poll.add("DELETED", object)
        case (false, false): break
        }
    }

    private func sendBookmarks(_ watch: inout WatchSubscription, _ poll: inout WatchEventBatch) {
        guard watch.wantsBookmarks, watch.revision <= store.revision else { return }
        let endsSoon = watch.deadline.map { now.milliseconds >= $0.milliseconds - 1 } ?? false
        let isDue = watch.nextBookmark.map { now >= $0 } ?? false
        guard isDue || (endsSoon && !watch.sentFinalBookmark) else { return }
        watch.sentFinalBookmark = watch.sentFinalBookmark || endsSoon
        watch.nextBookmark = now + scaled(options.bookmarkInterval)
        poll.add("BOOKMARK", bookmark(watch, nil))
    }

    private func bookmark(_ watch: WatchSubscription, _ annotations: FakeAPIJSONValue?) -> FakeAPIJSONValue {
        var metadata: FakeAPIJSONValue = ["resourceVersion": .string(String(store.revision))]
        metadata["annotations"] = annotations
        return watchObject(["metadata": metadata], watch)
    }

    private func watchObject(_ object: FakeAPIJSONValue, _ watch: WatchSubscription) -> FakeAPIJSONValue {
        guard watch.wantsTables else { return Self.withTypeMeta(watch.filter.kind, watch.apiVersion, object) }
        return table(
            watch.filter.kind,
            [object],
            metadata: ["resourceVersion": object["metadata", "resourceVersion"] ?? ""]
        )
    }
}
