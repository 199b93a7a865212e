import Execution
import Rollout
import Support

/// What becomes of a run that is not over.
extension MaintenanceScheduler {
    enum UnfinishedRunResult {
        /// Something was done or tried, after which more may be due.
        case acted
        /// No other run may begin.
        case blocksNewRuns
        /// It only waits for its window, so the run of an entry that is due may take its place.
        case mayBeReplaced
    }

    /// Moves a person's `evenkeel pause` into the record, which outlives the pod.
    ///
    /// - Parameter run: the last run, if it is not over.
    mutating func recordPauseRequest(of run: RunSummary?) async throws {
        if let pause = record.pause, run?.id != pause.run || run?.sessionCount != pause.sessionCount {
            record.pause = nil
        }
        guard let who = actions.pauseRequest, run?.state != .running else { return }
        if let run {
            record.pause = MaintenanceRecord.IdleRunPauseRequest(run: run.id, sessionCount: run.sessionCount, who: who)
        } else {
            // The pause came before the run had begun, or with its end. The next window starts as usual.
            for entry in entries where isDue(entry) && record.open?[entry.name]?.isWorkDone == false {
                endWindow(of: entry.name, .skipped, "it was paused by \(who)")
            }
        }
        try await actions.save(record)
        try actions.clearPauseRequest()
    }

    mutating func handle(_ run: RunSummary) async throws -> UnfinishedRunResult {
        guard case .stopped(var stop) = run.state else {
            return blockDueEntries(because: "another run is at work: \(run.id)")
        }
        if stop == .person, record.wasRunning == true { stop = .service }
        guard let name = run.conditions?.maintenance, record.pause == nil else { return waitForPerson(run, stop) }
        if run.isAborting, run.cordonedNodes.isEmpty {
            return try await tryDiscard(run, as: "its abort has broken off")
        }
        if stop == .person || stop == .failure { return waitForPerson(run, stop) }
        if stop == .crash {
            notifyBlocked("\(run.id) has broken off: \(run.reason)\(run.outOfServiceSuffix)", of: name)
        }

        let entry =
            areEntriesStale ? nil : entries.first { $0.name == name && $0.order == run.conditions?.order ?? $0.order }
        let isCurrent = await isCurrent(run, for: entry)
        if let entry, isCurrent == true, mayStart(entry) {
            do {
                try await superviseRun(entry) { [actions] in try await actions.resume(run, of: entry, startsWaves: true)
                }
            } catch { try recordFailure(error, of: entry) }
            return .acted
        }
        if !run.cordonedNodes.isEmpty { return try await finishOutNodes(of: run, stop, name, entry) }
        guard isCurrent == false else { return .mayBeReplaced }
        record.maintainedNodes?[name] = nil
        return try await tryDiscard(run, as: "its entry has changed or is gone")
    }

    /// Nil while the entries or the playbook cannot be read.
    private func isCurrent(_ run: RunSummary, for entry: ScheduledMaintenance?) async -> Bool? {
        guard let entry else { return areEntriesStale ? nil : false }
        return await tryOrLog { try await actions.isCurrent(run, for: entry) }
    }

    /// Nodes are finished at any time, unless the run has left them at the closing because its policy is to pause then.
    private mutating func finishOutNodes(
        of run: RunSummary,
        _ stop: RunSummary.StopCause,
        _ name: String,
        _ entry: ScheduledMaintenance?
    ) async throws -> UnfinishedRunResult {
        if stop == .window, entry == nil, !areEntriesStale { return waitForPerson(run, stop) }
        guard stop != .window || entry.map(isDue) == true, record.retry.allowsRetry(at: time.now) else {
            let text =
                "\(run.id) waits \(stop == .window ? "for its next window" : "for another try")\(run.outOfServiceSuffix)"
            notifyBlocked(text, of: name, once: "out \(run.id) \(run.sessionCount)")
            return blockDueEntries(because: text)
        }
        do {
            try await superviseRun(nil) { [actions] in try await actions.resume(run, of: entry, startsWaves: false) }
            if record.mayHaveNodesOut == true { record.retry.postpone(from: time.now, isFirstFree: true) }
        } catch { try recordFailure(error, of: run) }
        return .acted
    }

    private mutating func tryDiscard(_ run: RunSummary, as reason: String) async throws -> UnfinishedRunResult {
        guard record.retry.allowsRetry(at: time.now) else {
            return blockDueEntries(because: "\(run.id) cannot be given up")
        }
        do { try await discard(run, as: reason) } catch { try recordFailure(error, of: run) }
        return .acted
    }

    /// No node is out, so the run loses only its plan. Its entry plans again for the nodes that are left.
    mutating func discard(_ run: RunSummary, as reason: String) async throws {
        let name = run.conditions?.maintenance ?? Self.generalNoticeName
        actions.log("\(name): \(run.id) is given up, as \(reason)")
        // Only an abort by a person ends the window, and the record must know the difference before the abort begins.
        if !run.isAborting { record.open?[name]?.run = nil }
        try await actions.save(record)
        try await actions.discard(run)
        let last = try await actions.lastRun()
        recordProgress(for: last)
        guard last?.isOver != false || last == run else { throw UserError("its abort has broken off") }
        record.discardedRun = record.lastRun
    }

    private mutating func waitForPerson(_ run: RunSummary, _ stop: RunSummary.StopCause) -> UnfinishedRunResult {
        let reason = record.pause.map { "it was paused by \($0.who)" } ?? run.reason
        let option = run.isOnlyInCluster ? " --from-cluster" : ""
        let text =
            "nothing starts while the last run waits for a person: \(run.id): \(reason)\(run.outOfServiceSuffix); "
            + "continue it with `evenkeel resume\(option)`, or give it up with `evenkeel abort\(option)`"
        let isPause = stop != .failure && (stop == .person || record.pause != nil)
        var names = Set(entries.filter(isDue).map(\.name))
        if let name = run.conditions?.maintenance, !run.cordonedNodes.isEmpty || !isPause { names.insert(name) }
        for name in names.sorted() { notifyBlocked(text, of: name, once: "person \(run.id) \(run.sessionCount)") }
        return blockDueEntries(because: text, isPause: isPause)
    }

    /// The entries that are due stay so: they start later in the same window if the cause goes away.
    @discardableResult
    mutating func blockDueEntries(because text: String, isPause: Bool = false) -> UnfinishedRunResult {
        for entry in entries where isDue(entry) {
            record.open?[entry.name]?.problem = text
            record.open?[entry.name]?.isPaused = isPause
        }
        return .blocksNewRuns
    }

    /// Adds what the last run has done since it was seen last to the open window of its entry.
    mutating func recordProgress(for run: RunSummary?) {
        let known = record.lastRun?.id == run?.id ? record.lastRun : nil
        record.lastRun = run.map(MaintenanceRecord.RunProgressAtLastPoll.init)
        record.mayHaveNodesOut = run.flatMap {
            $0.state == .running || !$0.isOver && !$0.cordonedNodes.isEmpty ? true : nil
        }
        guard let run, record.lastRun != known else { return }
        if run.isOver || known.map({ $0.sessionCount != run.sessionCount }) == true { record.wasRunning = nil }
        if record.mayHaveNodesOut == nil { record.retry = nil }
        guard let name = run.conditions?.maintenance else { return }
        let done = Set(run.doneNodes).subtracting(known?.doneNodes ?? [])
        record.maintainedNodes.set(done.union(record.maintainedNodes?[name] ?? []).sorted(), for: name)
        guard let window = record.open?[name] else { return }
        record.open?[name]?.nodesDone.formUnion(done)
        record.open?[name]?.nodesLeft.formUnion(run.isOver ? [] : run.otherNodes)
        record.open?[name]?.nodesLeft.subtract(run.doneNodes)
        switch run.state {
        case .finished:
            record.open?[name]?.skippedNodes.formUnion(run.otherNodes)
            record.open?[name]?.nodesLeft.subtract(run.otherNodes)
            recordSkippedNodes(run.skippedNodes.map { ($0.key, $0.value) }, of: name)
            if !window.hasMoreParts { finishWork(of: name) }
        case .aborted where window.run == run.id || known == nil: endWindow(of: name, .skipped, "\(run.id) was aborted")
        case .stopped(.failure): endWindow(of: name, .failed, "\(run.id) has halted: \(run.reason)", isFinal: true)
        case .aborted, .running, .stopped: break
        }
    }
}

extension RunSummary {
    /// The end of a notice.
    var outOfServiceSuffix: String {
        cordonedNodes.isEmpty ? "" : "; out of service: \(cordonedNodes.joined(separator: ", "))"
    }
}
