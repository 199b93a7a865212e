import Foundation
import Synchronization
import Testing

extension Conformance {
    /// Runs Evenkeel in a pod of the cluster that it maintains.
    @Suite(.resetsLab) struct InClusterRunTests {
        private static let pods = "/api/v1/namespaces/evenkeel/pods"

        @Test func `Evenkeel drains its own node last, and its replacement pod finishes the run`() async throws {
            let lab = try LabCluster.required()
            try await TestTempFolder.with { scratch in
                let marks = scratch.path("marks")
                try FileManager.default.createDirectory(atPath: marks, withIntermediateDirectories: true)
                let playbook = try scratch.write(
                    "mark.yaml",
                    """
                    name: mark
                    needed: test ! -s "\(marks)/$NODE"
                    steps:
                    - name: mark
                      run: date +%s%N >>"\(marks)/$NODE"

                    """
                )
                let settings = try lab.writeSettings(in: scratch)
                let maintenance =
                    "maintenance:\n- playbook: \(playbook)\n  windows: [\"daily 00:00-24:00\"]\n  maxOut: 2\n"
                try scratch.write("evenkeel.yaml", try scratch.text("evenkeel.yaml") + maintenance)
                try await lab.create("/api/v1/namespaces", #"{"metadata":{"name":"evenkeel"}}"#)
                try await lab.create("/apis/apps/v1/namespaces/evenkeel/deployments", Self.deployment)
                let runtime = FakeContainerRuntime(lab, try EvenkeelExecutable(), settings: settings, scratch)
                let nodes = try await runtime.during(Self.pods) {
                    try await lab.until("every node has its mark") { lab in
                        lab.nodes.filter { !FileManager.default.fileExists(atPath: "\(marks)/\($0)") }
                    }
                    try await lab.until("no node is cordoned") { try await $0.cordonedNodes() }
                }
                let times = try lab.nodes.map { ($0, try String(contentsOfFile: "\(marks)/\($0)", encoding: .utf8)) }
                #expect(times.allSatisfy { $0.1.split(separator: "\n").count == 1 }, "\(times)")
                #expect(nodes.count > 1, "one process after another was at work: \(nodes)")
                #expect(times.max { $0.1 < $1.1 }?.0 == nodes.first, "\(times), \(nodes)")
                try await lab.remove("/api/v1/namespaces/evenkeel")
            }
        }

        private static let deployment = #"""
            {"metadata":{"name":"evenkeel"},"spec":{"replicas":1,"selector":{"matchLabels":{"app":"evenkeel"}},
            "template":{"metadata":{"labels":{"app":"evenkeel"}},"spec":{"terminationGracePeriodSeconds":5,
            "containers":[{"name":"evenkeel","image":"localhost/evenkeel"}]}}}}
            """#
    }
}

/// Replaces the container runtime of the lab: starts and stops a process together with its pod.
private final class FakeContainerRuntime: Sendable {
    private struct State {
        var processes: [String: Process] = [:]
        /// The nodes on which a process was started, in order.
        var nodes: [String] = []
    }

    private let lab: LabCluster
    private let evenkeel: EvenkeelExecutable
    private let settings: String
    private let scratch: TestTempFolder
    private let state = Mutex(State())

    init(_ lab: LabCluster, _ evenkeel: EvenkeelExecutable, settings: String, _ scratch: TestTempFolder) {
        (self.lab, self.evenkeel, self.settings, self.scratch) = (lab, evenkeel, settings, scratch)
    }

    /// - Returns: the nodes on which a process was started, in order.
    func during(_ pods: String, _ body: () async throws -> Void) async throws -> [String] {
        try await withThrowingTaskGroup(of: Void.self) { group in
            defer { group.cancelAll() }
            group.addTask {
                while true {
                    try await self.follow(try await self.lab.request("GET", pods).objects("items"))
                    try await ContinuousClock().sleep(for: .milliseconds(500))
                }
            }
            try await body()
        }
        return state.withLock { state in
            for process in state.processes.values where process.isRunning { process.terminate() }
            return state.nodes
        }
    }

    private func follow(_ pods: [JSONObject]) async throws {
        for pod in pods {
            let metadata = pod.object("metadata")
            guard let uid = metadata.string("uid"), let node = pod.object("spec").string("nodeName") else { continue }
            let isEnding = metadata.has("deletionTimestamp")
            try state.withLock { state in
                if let process = state.processes[uid] {
                    if isEnding, process.isRunning { process.terminate() }
                } else if !isEnding, pod.object("status").string("phase") == "Running" {
                    state.processes[uid] = try start(uid, on: node)
                    state.nodes.append(node)
                }
            }
        }
    }

    /// Starts Evenkeel with a state folder of its own, which the next pod cannot read.
    private func start(_ uid: String, on node: String) throws -> Process {
        var command = evenkeel.command([
            "maintain", "--config", settings, "--kubeconfig", lab.kubeconfig("admin"), "--state-dir", scratch.path(uid),
        ])
        command.environment["KUBERNETES_SERVICE_HOST"] = "127.0.0.1"
        command.environment["NODE_NAME"] = node
        let process = command.prepared()
        process.standardInput = FileHandle.nullDevice
        process.standardOutput = FileHandle.nullDevice
        process.standardError = try scratch.create("\(uid).log")
        try ChildProcessCommand.launchLock.withLock { _ in try process.run() }
        return process
    }
}
