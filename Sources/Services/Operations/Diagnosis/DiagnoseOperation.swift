import BackendAPI
import ClusterModel
package import Config
import Execution
import NodeAccess
import PlanModel
import Support

/// Finds what would go wrong in a maintenance. It changes nothing.
package struct DiagnoseOperation: Sendable {
    private let settings: Settings
    private let checksMachines: Bool
    private let sudoPassword: String?

    package init(_ settings: Settings, checksMachines: Bool, sudoPassword: String? = nil) {
        (self.settings, self.checksMachines, self.sudoPassword) = (settings, checksMachines, sudoPassword)
    }

    package func run(on access: any ClusterAccess, in context: OperationContext) async throws -> ClusterDiagnosis {
        let waivers = try MaintenancePolicy(settings.policy, file: access.settingsFileName).waivers
        var (cluster, system, report) = try await access.withBackend(settings) { backend in
            var cluster = try await backend.snapshot()
            let report = try await backend.health?.healthReport() ?? HealthReport(of: cluster)
            if let found = try await backend.health?.configuration() { cluster.upgradeCheckData.merge(found) }
            return (cluster, backend.orchestratorName, report)
        }
        let machines = checksMachines ? try await machines(of: cluster, access) : nil
        if let machines { cluster.upgradeCheckData.merge(machines.preUpgradeConfigs.evidence) }
        var diagnosis = ClusterDiagnosis(of: cluster, in: system, report, waivers: waivers, at: context.time.now)
        if let machines { diagnosis.addMachineFindings(from: machines, context.time.now) }
        return diagnosis
    }

    private func machines(of cluster: Cluster, _ access: any ClusterAccess) async throws -> MachineHealthReport {
        var ssh = try access.ssh(settings)
        ssh.sudoPassword = sudoPassword
        return try await MachineHealthReport.read(
            try ssh.parallelRunner(cluster.nodes, machines: settings.machines),
            of: cluster,
            machines: settings.machines,
            parse: access.parseComponentConfig
        )
    }
}
