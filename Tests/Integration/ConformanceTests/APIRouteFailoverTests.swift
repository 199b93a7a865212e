import Foundation
import Testing

extension Conformance {
    /// Checks that a drain continues over another route when its route to the API server fails.
    @Suite(.resetsLab) struct APIRouteFailoverTests {
        @Test func `a drain continues with another API server when the first one is killed`() async throws {
            let lab = try LabCluster.required()
            let other = try await lab.startAnotherAPIServer(port: 6444)
            defer { kill(other, SIGKILL) }
            let drain = DrainWithInjectedFault(of: "node-5", on: lab) { scratch, _ in
                let servers = "\"https://127.0.0.1:6444\", \"\(lab.server)\""
                let settings = try scratch.write("endpoints.yaml", "kubernetes: {endpoints: [\(servers)]}\n")
                return ["--config", settings, "--kubeconfig", lab.kubeconfig("admin-token")]
            }
            let outcome = try await drain.run { _ in kill(other, SIGKILL) }
            #expect(outcome.result.status == 0, "\(outcome.result.errors)")
            #expect(outcome.isCordoned)
            #expect(outcome.violations.isEmpty)
            #expect(outcome.remainingPods.isEmpty)
        }

        @Test func `a drain through an SSH tunnel survives a restart of the sshd and of the API server`()
            async throws
        {
            let lab = try LabCluster.required()
            let server = try LabProcess.named("kube-apiserver")
            let drain = DrainWithInjectedFault(of: "node-6", on: lab) { scratch, _ in
                let settings = try lab.writeSettings(in: scratch)
                let way = "kubernetes: {via: [node-1, node-2], kubeconfig: \(lab.kubeconfig("admin-token"))}\n"
                let text = try String(contentsOfFile: settings, encoding: .utf8)
                return ["--config", try scratch.write("evenkeel.yaml", text + way)]
            }
            let outcome = try await drain.run { _ in
                try await lab.restartSSHServer()
                server.signal(SIGKILL)
                try await server.startAgain(after: .seconds(5))
            }
            #expect(outcome.result.status == 0, "\(outcome.result.errors)")
            #expect(outcome.isCordoned)
            #expect(outcome.violations.isEmpty)
            #expect(outcome.remainingPods.isEmpty)
        }
    }
}

extension LabCluster {
    /// Starts a second kube-apiserver on the same etcd, and waits until it is ready.
    fileprivate func startAnotherAPIServer(port: Int) async throws -> pid_t {
        let process = try await LabProcess.named("kube-apiserver").start(replacing: "\(self.port)", with: "\(port)")
        let ready =
            curl("GET", "/readyz").dropLast() + ["--fail", "--max-time", "5", "https://127.0.0.1:\(port)/readyz"]
        try await until("the other API server answers") { _ in
            try await ChildProcessCommand("curl", Array(ready)).run().status == 0 ? [] : ["no answer"]
        }
        return process
    }

    /// Kills the sshd of the nodes with all its connections, and starts it again.
    fileprivate func restartSSHServer() async throws {
        let configuration = path("sshd_config")
        for process in try LabProcess.sshServer(configuration) { process.signal(SIGKILL) }
        try await ContinuousClock().sleep(for: .seconds(2))
        try await LabProcess.start("/usr/sbin/sshd", ["-D", "-e", "-f", configuration])
    }
}
