import Execution
import Rollout
import Support

/// What becomes of a run that is not over.
extension MaintenanceScheduler {
    enum UnfinishedRunResult {
        /// Something was done or tried, after which more may be due.
        case acted
        /// No other run may begin.
        case blocks
        /// It only waits for its window, so the run of an entry that is due may take its place.
        case yields
    }

    /// Moves a person's `evenkeel pause` into the record, which outlives the pod.
    ///
    /// - Parameter run: the last run, if it is not over.
    mutating func takePause(of run: RunSummary?) async throws {
        if let pause = record.pause, run?.id != pause.run || run?.hands != pause.hands { record.pause = nil }
        guard let who = tool.pauseRequest, run?.state != .atWork else { return }
        if let run {
            record.pause = MaintenanceRecord.IdleRunPauseRequest(run: run.id, hands: run.hands, who: who)
        } else {
            // The pause came before the run had begun, or with its end. The next window starts as usual.
            for entry in entries where isDue(entry) && record.open?[entry.name]?.isWorkDone == false {
                endWindow(of: entry.name, .skipped, "it was paused by \(who)")
            }
        }
        try await tool.save(record)
        try tool.clearPauseRequest()
    }

    mutating func handle(_ run: RunSummary) async throws -> UnfinishedRunResult {
        guard case .stopped(var stop) = run.state else { return holdBack(because: "another run is at work: \(run.id)") }
        if stop == .person, record.isAtWork == true { stop = .service }
        guard let name = run.terms?.maintenance, record.pause == nil else { return waitForPerson(run, stop) }
        if run.isAborting, run.outNodes.isEmpty { return try await giveUp(run, as: "its abort has broken off") }
        if stop == .person || stop == .failure { return waitForPerson(run, stop) }
        if stop == .crash { tell("\(run.id) has broken off: \(run.reason)\(run.outText)", of: name) }

        let entry =
            areEntriesStale ? nil : entries.first { $0.name == name && $0.order == run.terms?.order ?? $0.order }
        let isCurrent = await isCurrent(run, for: entry)
        if let entry, isCurrent == true, mayStart(entry) {
            do {
                try await carryOut(entry) { [tool] in try await tool.resume(run, of: entry, startsWaves: true) }
            } catch { try noteFailure(error, of: entry) }
            return .acted
        }
        if !run.outNodes.isEmpty { return try await finishOutNodes(of: run, stop, name, entry) }
        guard isCurrent == false else { return .yields }
        record.served?[name] = nil
        return try await giveUp(run, as: "its entry has changed or is gone")
    }

    /// Nil while the entries or the playbook cannot be read.
    private func isCurrent(_ run: RunSummary, for entry: ScheduledMaintenance?) async -> Bool? {
        guard let entry else { return areEntriesStale ? nil : false }
        return await tryOrLog { try await tool.isCurrent(run, for: entry) }
    }

    /// Nodes are finished at any time, unless the run has left them at the closing because its policy is to pause then.
    private mutating func finishOutNodes(
        of run: RunSummary,
        _ stop: RunSummary.StopCause,
        _ name: String,
        _ entry: ScheduledMaintenance?
    ) async throws -> UnfinishedRunResult {
        if stop == .window, entry == nil, !areEntriesStale { return waitForPerson(run, stop) }
        guard stop != .window || entry.map(isDue) == true, record.retry.allowsTry(at: time.now) else {
            let text = "\(run.id) waits \(stop == .window ? "for its next window" : "for another try")\(run.outText)"
            tell(text, of: name, once: "out \(run.id) \(run.hands)")
            return holdBack(because: text)
        }
        do {
            try await carryOut(nil) { [tool] in try await tool.resume(run, of: entry, startsWaves: false) }
            if record.mayHaveNodesOut == true { record.retry.postpone(from: time.now, isFirstFree: true) }
        } catch { try noteFailure(error, of: run) }
        return .acted
    }

    private mutating func giveUp(_ run: RunSummary, as reason: String) async throws -> UnfinishedRunResult {
        guard record.retry.allowsTry(at: time.now) else { return holdBack(because: "\(run.id) cannot be given up") }
        do { try await discard(run, as: reason) } catch { try noteFailure(error, of: run) }
        return .acted
    }

    /// No node is out, so the run loses only its plan. Its entry plans again for the nodes that are left.
    mutating func discard(_ run: RunSummary, as reason: String) async throws {
        let name = run.terms?.maintenance ?? Self.allEntries
        tool.log("\(name): \(run.id) is given up, as \(reason)")
        // Only an abort by a person ends the window, and the record must know the difference before the abort begins.
        if !run.isAborting { record.open?[name]?.run = nil }
        try await tool.save(record)
        try await tool.discard(run)
        let last = try await tool.lastRun()
        account(for: last)
        guard last?.isOver != false || last == run else { throw UserError("its abort has broken off") }
        record.discardedRun = record.lastRun
    }

    private mutating func waitForPerson(_ run: RunSummary, _ stop: RunSummary.StopCause) -> UnfinishedRunResult {
        let reason = record.pause.map { "it was paused by \($0.who)" } ?? run.reason
        let option = run.isOnlyInCluster ? " --from-cluster" : ""
        let text =
            "nothing starts while the last run waits for a person: \(run.id): \(reason)\(run.outText); "
            + "continue it with `evenkeel resume\(option)`, or give it up with `evenkeel abort\(option)`"
        let isPause = stop != .failure && (stop == .person || record.pause != nil)
        var names = Set(entries.filter(isDue).map(\.name))
        if let name = run.terms?.maintenance, !run.outNodes.isEmpty || !isPause { names.insert(name) }
        for name in names.sorted() { tell(text, of: name, once: "person \(run.id) \(run.hands)") }
        return holdBack(because: text, isPause: isPause)
    }

    /// The entries that are due stay so: they start later in the same window if the cause goes away.
    @discardableResult
    mutating func holdBack(because text: String, isPause: Bool = false) -> UnfinishedRunResult {
        for entry in entries where isDue(entry) {
            record.open?[entry.name]?.trouble = text
            record.open?[entry.name]?.isPaused = isPause
        }
        return .blocks
    }

    /// Adds what the last run has done since it was seen last to the open window of its entry.
    mutating func account(for run: RunSummary?) {
        let known = record.lastRun?.id == run?.id ? record.lastRun : nil
        record.lastRun = run.map(MaintenanceRecord.RunProgressAtLastPoll.init)
        record.mayHaveNodesOut = run.flatMap { $0.state == .atWork || !$0.isOver && !$0.outNodes.isEmpty ? true : nil }
        guard let run, record.lastRun != known else { return }
        if run.isOver || known.map({ $0.hands != run.hands }) == true { record.isAtWork = nil }
        if record.mayHaveNodesOut == nil { record.retry = nil }
        guard let name = run.terms?.maintenance else { return }
        let done = Set(run.doneNodes).subtracting(known?.doneNodes ?? [])
        record.served.set(done.union(record.served?[name] ?? []).sorted(), for: name)
        guard let window = record.open?[name] else { return }
        record.open?[name]?.nodesDone.formUnion(done)
        record.open?[name]?.nodesLeft.formUnion(run.isOver ? [] : run.otherNodes)
        record.open?[name]?.nodesLeft.subtract(run.doneNodes)
        switch run.state {
        case .finished:
            record.open?[name]?.passedNodes.formUnion(run.otherNodes)
            record.open?[name]?.nodesLeft.subtract(run.otherNodes)
            noteLeftOut(run.leftOut.map { ($0.key, $0.value) }, of: name)
            if !window.hasMoreParts { finishWork(of: name) }
        case .aborted where window.run == run.id || known == nil: endWindow(of: name, .skipped, "\(run.id) was aborted")
        case .stopped(.failure): endWindow(of: name, .failed, "\(run.id) has halted: \(run.reason)", isFinal: true)
        case .aborted, .atWork, .stopped: break
        }
    }
}

extension RunSummary {
    /// The end of a notice.
    var outText: String { outNodes.isEmpty ? "" : "; out of service: \(outNodes.joined(separator: ", "))" }
}
