import ClusterModel
import Config
import Execution
import Operations
import Orders
import Rollout
import Scheduler
import Support

/// Polls for stop orders while the agent is busy with a run. A stop order is a signed instruction to pause or abort the
/// run, or to revoke recurring maintenance.
extension RemoteSiteAgent {
    func withStopOrderPolling(
        _ record: inout PersistedAgentState,
        _ command: [String]
    ) async throws -> EvenkeelSubprocessRunner.CommandResult {
        try await withStopOrderPolling(&record) { [program] in try await program.run(command) }
    }

    /// Runs `work`, and meanwhile sends reports and polls for `pause`, `abort` and `revoke` instructions.
    ///
    /// If the agent must exit, the run halts safely, and the next agent process resumes it.
    func withStopOrderPolling<Value: Sendable>(
        _ record: inout PersistedAgentState,
        _ work: @escaping @Sendable () async throws -> Value
    ) async throws -> Value {
        let (time, pause) = (time, min(settings.pollInterval, .seconds(60)))
        return try await withThrowingTaskGroup(of: Value?.self) { group in
            defer { group.cancelAll() }
            func wait() {
                group.addTask {
                    try await time.sleep(until: time.now + pause)
                    return nil
                }
            }
            group.addTask { try await work() }
            wait()
            var (applied, lastReport) = (Set<String>(), time.now)
            while let next = try await nextResult(&group) {
                if let result = next { return result }
                // Only log a failure to fetch the agent's instructions, because a network outage must not stop the run.
                let files = await tryOrLog { try await transport.orders() }
                await applyStopOrders(in: files ?? [], except: &applied, &record)
                if time.now.since(lastReport) >= settings.pollInterval {
                    lastReport = time.now
                    await sendHeartbeat()
                    do { if files != nil { try await sendReport(&record) } } catch {
                        note("evenkeel: \(error); will retry the report later")
                    }
                }
                wait()
            }
            throw CancellationError()
        }
    }

    private func nextResult<Value>(_ group: inout ThrowingTaskGroup<Value, any Error>) async throws -> Value? {
        do { return try await group.next() } catch  where Task.isCancelled {
            note("evenkeel: halting the run safely before exiting; the run will resume when the agent restarts")
            throw error
        }
    }

    /// True if a `pause` or an `abort` for the last run has arrived, and is not yet executed.
    func hasPendingStop(_ record: PersistedAgentState) async throws -> Bool {
        guard let run = try await status().map(RunSeenByOrder.init) else { return false }
        let orders = await urgentOrders(among: await tryOrLog { try await transport.orders() } ?? [], record)
        return orders.contains { $0.order.action.stopsRun && record.isTarget(run, of: $0.order) }
    }

    /// Returns the valid orders among `files` that cannot wait for the end of a run, and are not yet executed. These are
    /// `pause`, `abort`, `revoke` and `skip`.
    func urgentOrders(
        among files: [WorkOrderAwaitingSignatureCheck],
        _ record: PersistedAgentState
    ) async -> [(order: WorkOrder, digest: String)] {
        var found: [(order: WorkOrder, digest: String)] = []
        for file in files where !file.isSignal {
            guard let text = tryOrLog({ try SignedDocument(fileContents: file.text) }),
                let signers = await tryOrLog({ try await signers(of: text) }),
                signers.count >= settings.requiredSignatures, let order = tryOrLog({ try self.order(in: text) }),
                order.action == .skip
                    || order.action.isStopOrder && record.isPending(stop: order, text, standing: standingSerial),
                tryOrLog({ try order.validate(validationContext(record)) }) != nil
            else { continue }
            found.append((order, text.digest))
        }
        return found
    }

    /// Applies the urgent orders at once. They are marked as accepted only after the run has halted or ended.
    ///
    /// - Parameter applied: the digests of the instructions to skip, because they were already applied.
    private func applyStopOrders(
        in files: [WorkOrderAwaitingSignatureCheck],
        except applied: inout Set<String>,
        _ record: inout PersistedAgentState
    ) async {
        for (order, digest) in await urgentOrders(among: files, record) where !applied.contains(digest) {
            do {
                if order.action != .revoke, try await !isLastRunTarget(of: order, record) { continue }
                if order.action == .skip {
                    if try await skipNodes(of: order, &record) == nil { applied.insert(digest) }
                    continue
                }
                note(
                    """
                    evenkeel: order \(order.serial) is stopping the \
                    \(order.action == .revoke ? "standing order" : "run")
                    """
                )
                if try await stopWork(by: order, &record) { applied.insert(digest) }
            } catch { note("evenkeel: could not apply order \(order.serial): \(error); retrying") }
        }
    }

    /// Without an unfinished run, an order that names no other order is meant for the run that may start next.
    func isLastRunTarget(of order: WorkOrder, _ record: PersistedAgentState) async throws -> Bool {
        guard let status = try await status(), !status.hasEnded else {
            return order.action.stopsRun && order.recipient?.targetOrder == nil
        }
        return record.isTarget(RunSeenByOrder(status), of: order)
    }

    /// Applies the part of a `pause`, `abort` or `revoke` instruction that needs no cluster access. Safe to repeat.
    ///
    /// - Returns: true if the instruction took effect.
    func stopWork(by order: WorkOrder, _ record: inout PersistedAgentState) async throws -> Bool {
        guard order.action == .revoke else { return try await pause(by: order).failure == nil }
        try revokeStandingOrder(by: order, &record)
        // Pause the run of the revoked maintenance. The scheduler normally does this, but it might not control a
        // resumed run.
        guard record.work != nil, let status = try await status(), status.state == .running, status.terms?.order != nil
        else { return true }
        return try await pause(by: order).failure == nil
    }

    /// Pauses the current run with `evenkeel pause`, on behalf of an order (a signed instruction for the agent).
    ///
    /// - Parameter waits: if true, returns only after the run has halted.
    func pause(by order: WorkOrder, waits: Bool = false) async throws -> EvenkeelSubprocessRunner.CommandResult {
        let requester = "\(RunSeenByOrder.requesterPrefix)\(order.serial)"
        var result = try await program.run(
            ["pause", "--by", requester] + (waits ? ["--wait"] : []) + program.stateOptions
        )
        if result.failure == nil { return result }
        // The pause command has failed because the run had already stopped. Treat this as success: the run stays
        // stopped until a user or a signed instruction resumes it.
        if try await status()?.stoppedBy != nil { return EvenkeelSubprocessRunner.CommandResult(output: "") }
        guard standingSerial != nil else { return result }
        // No run is active, but the maintenance scheduler might be about to start one. Leave a pause request for the
        // scheduler.
        try MaintenanceStateFiles(in: program.stateFolder).requestPause(by: requester)
        result.failure =
            """
            there was no run to pause. The current maintenance window, if any, is skipped, but later windows will \
            still be used; send a `revoke` order to stop scheduled maintenance
            """
        return result
    }
}
