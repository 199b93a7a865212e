package import ClusterModel
import Config
package import NodeAPI
package import Rollout
import Support

/// Calls the functions of `library/in-place-checks.sh`.
package struct SSHInPlaceInspector: InPlaceInspector {
    private let shell: SSHNodeShell

    package init(_ shell: SSHNodeShell) { self.shell = shell }

    package func obstacle(of job: NodePlaybookSteps) async -> InPlaceObstacle? {
        // The playbook's script needs the playbook's functions and inputs.
        await call(
            "find_obstacles",
            job,
            job.variables.merging(["EVENKEEL_IN_PLACE_SCRIPT": job.inPlace ?? "false"]) { $1 }
        )
    }

    package func startWitness(of job: NodePlaybookSteps, podUID: String, api: TCPEndpoint) async -> InPlaceObstacle? {
        await call("start_witness \(ShellQuoting.quoted(podUID)) \(ShellQuoting.quoted(api.host)) \(api.port)", job)
    }

    package func endWitness(of job: NodePlaybookSteps) async -> InPlaceObstacle? { await call("end_witness", job) }

    private func call(
        _ call: String,
        _ job: NodePlaybookSteps,
        _ variables: [String: String] = [:]
    ) async -> InPlaceObstacle? {
        let script = MachineScript("the in-place check", call, from: .inPlace, variables: job.variables)
        do {
            let output = try await shell.output(
                of: script.step,
                on: job.target,
                variables.merging(script.variables) { $1 }
            )
            return InPlaceObstacle.weightiest(in: output)
        } catch {
            return InPlaceObstacle(.unknown, "\(error)")
        }
    }
}
