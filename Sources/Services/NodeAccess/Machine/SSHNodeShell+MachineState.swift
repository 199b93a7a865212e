package import ClusterModel
import Config
package import Execution
import Support

extension SSHNodeShell: MachineInspector {
    package func recordPodSettings(of job: NodePlaybookSteps) async throws {
        _ = try await lines(of: "record_pod_settings", "record the settings of pods", job, nil)
    }

    package func recordMachine(of job: NodePlaybookSteps, node: Node?) async throws -> Bool {
        do {
            return try await lines(of: "record_machine", "record the machine", job, node).contains("recorded")
        } catch let error as UserError {
            DebugLog.dropped(error)
            return false
        }
    }

    package func compareMachine(of job: NodePlaybookSteps, node: Node?) async throws -> MachineComparison? {
        let lines = try await lines(of: "compare_machine", "compare the machine", job, node)
        return lines.contains("compared") ? MachineComparison(lines: lines) : nil
    }

    package func finishKernelTrial(of job: NodePlaybookSteps) async throws {
        _ = try await lines(of: "finish_trial", "keep the new kernel", job, nil)
    }

    private func lines(
        of call: String,
        _ name: String,
        _ job: NodePlaybookSteps,
        _ node: Node?
    ) async throws -> [String] {
        var variables = job.variables
        variables["KUBELET_VERSION"] = node?.kubeletVersion?.description ?? ""
        variables["RUNTIME_VERSION"] = node?.containerRuntime ?? ""
        let become = job.steps.contains { $0.location == .node && ($0.become || $0.reboot) }
        let script = MachineScript(name, call, from: .state, become: become, variables: variables)
        return try await output(of: script.step, on: job.target, script.variables).split(whereSeparator: \.isNewline)
            .map(String.init)
    }
}
