import ClusterModel
import Config
import Execution
import Rollout
import Support

/// While work goes on, the agent looks for orders that stop it.
extension SiteAgent {
    func withStopOrderPolling(
        _ record: inout AgentState,
        _ command: [String]
    ) async throws -> AgentCommandRunner.CommandResult {
        try await withStopOrderPolling(&record) { [program] in try await program.run(command) }
    }

    /// Does something that takes its time. Meanwhile looks for an order that stops the run, and gives signs of life.
    ///
    /// Where the agent has to end, the run comes to its halt first, and goes on with the next agent.
    func withStopOrderPolling<Value: Sendable>(
        _ record: inout AgentState,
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
                // A network that is away stops nothing.
                let files = await tryOrLog { try await transport.orders() }
                await applyStopOrders(in: files ?? [], except: &applied, &record)
                if time.now.since(lastReport) >= settings.pollInterval {
                    lastReport = time.now
                    await sendHeartbeat()
                    do { if files != nil { try await sendReport(&record) } } catch {
                        note("evenkeel: \(error); reports again later")
                    }
                }
                wait()
            }
            throw CancellationError()
        }
    }

    private func nextResult<Value>(_ group: inout ThrowingTaskGroup<Value, any Error>) async throws -> Value? {
        do { return try await group.next() } catch  where Task.isCancelled {
            note("evenkeel: the run comes to a safe halt; the agent ends after it, and resumes it when it starts again")
            throw error
        }
    }

    /// The orders among these that stop something, that enough people have signed, and that are still to be followed.
    func stopOrders(among files: [UnverifiedAgentOrder], _ record: AgentState) async -> [(order: Order, digest: String)]
    {
        var found: [(order: Order, digest: String)] = []
        for file in files {
            guard let text = tryOrLog({ try SignedDocument(fileContents: file.text) }),
                let signers = await tryOrLog({ try await signers(of: text) }),
                signers.count >= settings.approvals, let order = tryOrLog({ try text.read(Order.self) }),
                order.action.isStopOrder,
                record.isPending(stop: order, text, standing: standingSerial),
                tryOrLog({ try order.validate(validationContext(record)) }) != nil
            else { continue }
            found.append((order, text.digest))
        }
        return found
    }

    /// The order itself is taken when the run has come to its halt, like any other. What goes wrong here does not end the run.
    ///
    /// - Parameter followed: the digests of the orders that have had their effect on this work.
    private func applyStopOrders(
        in files: [UnverifiedAgentOrder],
        except applied: inout Set<String>,
        _ record: inout AgentState
    ) async {
        for (order, digest) in await stopOrders(among: files, record) where !applied.contains(digest) {
            do {
                note("evenkeel: order \(order.serial) stops the \(order.action == .revoke ? "standing order" : "run")")
                if try await stopWork(by: order, &record) { applied.insert(digest) }
            } catch { note("evenkeel: order \(order.serial): \(error); tries again") }
        }
    }

    /// Does that part of an order to pause, abort or revoke which needs no cluster. It can be done twice.
    ///
    /// - Returns: whether it has had its effect.
    func stopWork(by order: Order, _ record: inout AgentState) async throws -> Bool {
        guard order.action == .revoke else { return try await pause(by: order).failure == nil }
        try revokeStandingOrder(by: order, &record)
        // The standing maintenance sees within seconds that its order is gone, and stops its run. It does not watch over a
        // run that an order or a person has resumed.
        guard record.work != nil, let status = try await status(), status.state == "running", status.terms?.order != nil
        else { return true }
        return try await pause(by: order).failure == nil
    }

    /// - Parameter waits: returns only when the run has come to its halt.
    func pause(by order: Order, waits: Bool = false) async throws -> AgentCommandRunner.CommandResult {
        let requester = "order \(order.serial)"
        var result = try await program.run(
            ["pause", "--by", requester] + (waits ? ["--wait"] : []) + program.stateOptions
        )
        if result.failure == nil { return result }
        // The run has stopped already, and only an order or a person continues it.
        if try await status()?.stoppedBy != nil { return AgentCommandRunner.CommandResult(output: "") }
        guard standingSerial != nil else { return result }
        // The standing maintenance may be about to start a run.
        try ScheduledMaintenanceStateFiles(in: program.stateFolder).requestPause(by: requester)
        result.failure =
            "no run was at work, so only a window that is open now is skipped: to end the standing order, revoke it"
        return result
    }
}
