import BackendAPI
import ClusterModel
import Rollout
import Support

/// Gives each effect to the part that performs it, and handles failed API requests.
actor EffectPerformer: RunPart {
    unowned let executor: RunExecutor
    private let parts: RunParts

    init(_ executor: RunExecutor, parts: RunParts) {
        self.executor = executor
        self.parts = parts
    }

    private static let retryDelay: Duration = .seconds(5)

    /// Performs the effect, and passes its outcome to the main loop.
    func start(_ effect: RunEffect) async throws {
        do { executor.enqueue(try await outcome(of: effect)) } catch is CancellationError {
            throw CancellationError()
        } catch let attempt as FailedAttempt {
            executor.enqueue(.attemptFailed(effect, attempt))
        } catch let error as ClusterAPIError {
            try await handle(error, of: effect)
        } catch {
            executor.enqueue(.failed(error))
        }
    }

    private func outcome(of effect: RunEffect) async throws -> RunExecutorMessage {
        guard case .validateWave(let wave) = effect else { return .outcome(try await perform(effect), of: effect) }
        switch try await parts.waves.validateWave(wave) {
        case .record(let events): return .outcome(events, of: effect)
        case .wait(let reason): return .validationFailed(wave: wave, reason: reason)
        case .unsafe(let reason, let fix):
            await parts.progress.reportWait(
                .unsafeWave(wave: wave, reason: reason, until: run.validationDeadline, fix: fix)
            )
            return .validationFailed(wave: wave, reason: reason)
        }
    }

    /// A check makes one attempt, and throws a `FailedAttempt` if that does not pass.
    private func perform(_ effect: RunEffect) async throws -> [RunEvent] {
        let checks = parts.checks
        switch effect {
        case .validateEarlyStart(let nodes, _): return try await parts.waves.validateEarlyStarts(nodes)
        case .checkGate(let gate, let point): return try await checks.gates.checkGate(gate, point)
        case .prepare(let node): return try await parts.preparer.prepare(node)
        case .runBeforeDrain(let node): return try await parts.commands.runBeforeDrain(on: node)
        case .runAfterReturn(let node): return try await parts.commands.runAfterReturn(on: node)
        case .cordon(let node): return try await parts.cordons.cordon(node)
        case .uncordon(let node): return try await parts.cordons.uncordon(node)
        case .steer(let nodes, let mark, let unmark):
            return try await parts.cordons.updateTaints(nodes, addTo: mark, removeFrom: unmark)
        case .evict(let node, let pod, let uid): return try await parts.evictions.evict(pod, uid, from: node)
        case .delete(let node, let pod, let uid, let waiver):
            return try await parts.evictions.delete(pod, uid, from: node, by: waiver)
        case .runStep(let node, let step, let bootID):
            return try await parts.steps.performStep(step, on: node, rebootedFrom: bootID)
        case .undoStep(let node, let step): return try await parts.steps.undo(step, on: node)
        case .installAhead(let node): return try await parts.kernels.installAhead(on: node)
        case .changeDefaultKernel(let node): return try await parts.kernels.changeDefaultKernel(on: node)
        case .runTask(let task): return try await parts.tasks.perform(task)
        case .awaitScript(let task): return try await parts.tasks.checkEarlierScript(of: task)
        case .copyNodeMetadata(let node, let replacement):
            return try await parts.removals.copyMetadata(from: node, to: replacement)
        case .evacuate(let node): return try await parts.removals.evacuate(node)
        case .deleteNode(let node): return try await parts.removals.delete(node)
        case .recordBaseline: return try await checks.baseline.recordBaseline()
        case .tryConnections(let node): return try await checks.connections.tryConnections(of: node)
        case .inspectFileUsers(let node): return try await checks.inPlace.inspect(node)
        case .startWitness(let node): return try await checks.inPlace.startWitness(on: node)
        case .endWitness(let node): return try await checks.inPlace.endWitness(on: node)
        case .runProbePod(let node): return try await checks.verifier.probe(node)
        case .retestNode(let node): return try await checks.verifier.retest(node)
        case .compareMachine(let node): return try await checks.verifier.compareMachine(of: node)
        case .rebalance(let mayMove):
            return await inBackground { [run] in
                [Rebalancing.nextRelocation(mayMove: mayMove, in: run)].compactMap(\.self)
            }
        case .measureNode(let node): try await checks.baseline.measure(node)
        case .deleteProbePod(let node, let pod): try await checks.probePods.delete(pod, on: node)
        case .reachPods(let node, let pods): try await checks.pods.reach(pods, on: node)
        case .observeServices: try await checks.services.observe()
        case .validateWave, .record, .inquire, .wake, .conclude, .recheckPermission: break
        }
        return []
    }

    /// The effect is requested again if the API was unreachable. Only a lost Lease ends the run at once.
    private func handle(_ error: ClusterAPIError, of effect: RunEffect) async throws {
        if case .unreachable(let reason) = error {
            await parts.progress.reportLostAPI(LocalizableMessage(reason), since: nil)
            DebugLog.retry("run-action", delay: Self.retryDelay, error: error)
            try await time.sleep(until: time.now + Self.retryDelay)
        } else {
            // The request might have failed because another run has taken the Lease in the meantime.
            do { try await parts.lease.renewLease() } catch let loss as FatalRunError {
                return executor.enqueue(.failed(loss))
            } catch { DebugLog.dropped(error) }
            enqueue(ProcessVerdict.events(afterAPIError: error.description, of: effect, in: run))
        }
        executor.enqueue(.outcome([], of: effect))
    }
}
