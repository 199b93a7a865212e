import Availability
import BackendAPI
import ClusterModel
import Config
import Execution
import Foundation
import Monitoring
import NodeAPI
import Operations
import Orders
import PlanModel
import Reporting
import Rollout
import Scheduler
import Support

/// Plans staged orders, and checks the site after them.
extension UnattendedOperations {
    /// A recorder saves its data at least once in this time.
    private static let recordingDelay = Duration.seconds(30)

    /// Plans a staged order, with the checks of the machines.
    ///
    /// - Parameter tested: the versions that the plan prefers to newer ones.
    func plan(
        _ work: StagedWork,
        _ settings: Settings,
        tested: PreferredVersions?,
        runOptions: [String]
    ) async throws -> (PlanFileContent, ChangesByKind) {
        let playbook = try ChosenPlaybook(work.playbook)
        let policy = try work.policy(from: settings.policy, file: access.settingsFileName)
        var operation = PlanOperation(try work.goal(), settings, policy: policy, playbook: playbook)
        (operation.usesSSH, operation.onlyNeeded) = (
            playbook.playbook.needsSSH, work.to == nil && playbook.hasNeededScript
        )
        (operation.runOptions, operation.stateFolder) = (runOptions, hasFile("journal.sqlite") ? stateFolder : nil)
        operation.preferredVersions = tested
        let (document, cluster) = try await operation.run(on: access, in: context)
        // A site without such a node must not count as proof for the next stage.
        if !document.plan.hasWork, !cluster.nodes.contains(where: { document.plan.request.selector.matches($0.labels) })
        {
            throw WorkOrderRejectedError("no node matches the order's selector")
        }
        let machines = document.plan.nodes + document.plan.request.machines.map(\.name)
        return (document, PlannedChanges(of: document.plan, in: cluster).byKind(of: machines))
    }

    /// Compares the site with the baseline of a run. Nil if that is not possible.
    ///
    /// - Parameters:
    ///   - digest: the digest of the run's plan. Nil if the site needed no run, so that only its nodes are compared.
    ///   - time: the outages in this time count too, also if they have ended.
    ///   - isRequired: true for a node that must be Ready.
    func losses(
        afterPlan digest: String?,
        _ settings: () throws -> Settings,
        inLast time: Duration?,
        isRequired: (String) -> Bool
    ) async throws -> SiteLosses? {
        guard let cluster = try await cluster(settings) else { return nil }
        var losses = SiteLosses(down: Set(cluster.nodes.filter { !$0.ready }.map(\.name).filter(isRequired)))
        guard let digest else { return losses }
        guard let run = try await runs(ofPlan: digest, withLater: false)?.first,
            let services = try await loggingFailure({
                try await failingServices(of: run, in: cluster, settings(), isRequired)
            })
        else { return nil }
        losses.addWorkloads(of: cluster, after: run)
        losses.degraded.formUnion(services)
        guard isMeasuring else { return losses }
        guard let recorded = try await report(onLast: (time ?? .zero) + Self.recordingDelay) else { return nil }
        let start = run.record.startedAt
        let lastMinutes = ReportPeriod(
            TimeRange(from: start + .seconds(-300), to: start),
            name: "before",
            zone: .current
        )
        let before = recorded.probes.allSatisfy(\.outages.isEmpty) ? nil : try await report(on: lastMinutes)
        losses.addOutages(in: recorded, after: run, before: before, includesEnded: time != nil)
        return losses
    }

    /// Asks the probes and the load balancer's servers of the run's baseline. Throws if one of them has no answer.
    private func failingServices(
        of run: RunHistory,
        in cluster: Cluster,
        _ settings: Settings,
        _ isRequired: (String) -> Bool
    ) async throws -> [String] {
        guard let baseline = run.recorded.baseline?.services else { return [] }
        let balancer = access.loadBalancerSettings(settings)
        let observers = try await ServiceObservers(settings, balancer: balancer, access.ssh(settings), in: cluster)
        var answers: [ServiceObservation: ServiceObservation.Answer] = [:]
        do {
            for observer in observers.all { answers.merge(try await observer.observe()) { $1 } }
        } catch {
            await observers.close()
            throw error
        }
        await observers.close()
        return try baseline.filter { $0.node.map(isRequired) != false }.compactMap { observation in
            switch answers[observation] {
            case .fails: "\(observation.title)"
            case .noData(let reason):
                throw UserError("\(observation.title) has not been verified yet, because \(reason)")
            case .works, nil: nil
            }
        }
    }
}
