import BackendAPI
import ClusterModel
import Config
import Execution
import NodeAPI
import Rollout
import Synchronization

/// The address of a machine is its name, and that of its probe pod is `probe-NAME`. Any other pod has its UID.
///
/// Each machine has clients on port 8000, and its pods use the server `database` and the Service `web`.
struct FakeNetwork: ProbePodAPI, PodNetworkAPI, ConnectionTester {
    enum Fault: CaseIterable {
        case incoming, packetLoss, dns, api, nodePort, database, sourceNAT, largePackets, streams, kubeconfig
        case masquerade, webProxy
    }

    let services: ServiceTargets
    let pods: @Sendable (_ node: String) -> [Pod]
    let connectToApp: @Sendable (_ uids: [String], _ source: String) async throws -> ConnectionResult
    let fault: @Sendable (_ node: String) -> Fault?
    var startsPods: @Sendable (_ node: String) -> Bool = { _ in true }
    var mayAskKubelets = true
    var endsWithErrors: @Sendable (_ node: String) -> Bool = { _ in false }
    /// Returns true for a destination that does not answer, whatever the faults of the nodes are.
    var isDown: @Sendable (_ host: String, _ isFromPod: Bool) -> Bool = { _, _ in false }

    var checks: ConnectionChecks {
        let checker = ConnectionChecker(api: self, tester: self, mayBecomeRoot: true) {
            NodeSSHTarget(node: $0.name, ssh: NodeSSHAddress(host: $0.name, port: 22, user: "root"))
        }
        return .made(by: checker)
    }

    func deleteProbePod(_ pod: PodID) {}
    func kubeletWarning(about pod: PodID, uid: String) -> String? { nil }
    func nodeFacts(of node: String) -> [String: String] { [:] }
    func canTest(from node: NodeSSHTarget, ids: [String], asRoot: Bool) -> Bool { true }
    func disconnect(_ node: NodeSSHTarget) {}

    func createProbePod(on node: String, sandboxImage: String?) -> ProbePodCreationResult {
        .created(PodID(namespace: "probe", name: node))
    }

    func status(ofProbePod pod: PodID, explain: Bool) -> ProbePodStatus {
        startsPods(pod.name) ? .started : .failing(reason: "no sandbox")
    }

    func send(_ request: KubeletRequest, toProbePod pod: PodID, timeout: Duration) -> Bool? {
        mayAskKubelets ? request == .logs || fault(pod.name) != .streams : nil
    }

    func serviceTargets() -> ServiceTargets {
        var all = services
        all.api = TCPEndpoint("api", port: 443)
        all.names["web"] = "shop/web"
        return all
    }

    func podAddresses(on node: String) -> [PodAddress] {
        [PodAddress(id: PodID(namespace: "probe", name: node), uid: "probe-\(node)", host: "probe-\(node)")]
            + pods(node).map { PodAddress(id: $0.id, uid: $0.uid, host: $0.uid) }
    }

    func listConnections(on node: NodeSSHTarget, repositories: [String]?, asRoot: Bool) -> [String] {
        ["address \(node.node)", "in 9 tcp \(node.node) 8000 balancer direct", "pod 5 database 5432"]
            + ["pod 4 web 80", "kubeconfig /etc/kubernetes/kubelet.conf"]
    }

    func run(_ batch: ConnectionTestBatch, on node: NodeSSHTarget) async throws -> [ConnectionTest: ConnectionAnswer] {
        if endsWithErrors(node.node) { return [:] }
        // Only the connections to real pods need no root.
        let appResult = batch.asRoot ? nil : try await connectToApp(batch.tests.map(\.host), node.node)
        return batch.tests.reduce(into: [:]) { answers, test in
            let result = appResult ?? result(of: test, from: node.node, isFromPod: batch.origin != .machine)
            answers[test] = ConnectionAnswer(result, details: details(of: test, on: node.node, from: batch.origin))
        }
    }

    private func details(of test: ConnectionTest, on node: String, from origin: ConnectionTestBatch.Origin) -> [String]
    {
        switch test.kind {
        case .dns: ["dns", "name"]
        case .http where test.host == "web": [origin != .machine && fault(node) == .webProxy ? "403" : "200"]
        case .arrival: [fault(node) == .masquerade ? "translated" : "untranslated"]
        default: [origin == .machine || fault(node) == .sourceNAT ? "untranslated" : "translated"]
        }
    }

    private func result(of test: ConnectionTest, from source: String, isFromPod: Bool) -> ConnectionResult {
        if isDown(test.host, isFromPod) { return .lost }
        if test.host.hasPrefix("probe-") {
            let fault = fault(String(test.host.trimmingPrefix("probe-")))
            if fault == .incoming || fault == .packetLoss && test.kind == .loss { return .lost }
            return test.kind == .tcp ? .refused : .open
        }
        let isLost =
            switch fault(source) {
            case .dns: isFromPod && test.kind == .dns
            case .api: isFromPod && test.host == "api"
            case .database: test.host == "database"
            case .kubeconfig: test.kind == .kubeconfig
            case .largePackets: isFromPod && test.kind == .packet
            default: false
            }
        return isLost || test.port == 8000 && fault(test.host) == .nodePort ? .lost : .open
    }
}

/// Each machine has a kernel on trial.
final class FakeInspector: MachineInspector {
    private struct DiskIsFull: Error {}

    private let canRecord: Bool
    private let loss: @Sendable (_ node: String) -> String?
    private let keptKernels = Mutex<Set<String>>([])

    /// - Parameter loss: returns the line of the machine's record that is missing now.
    init(canRecord: Bool = true, loss: @escaping @Sendable (_ node: String) -> String?) {
        (self.canRecord, self.loss) = (canRecord, loss)
    }

    var kept: Set<String> { keptKernels.withLock { $0 } }

    func recordPodSettings(of job: NodePlaybookSteps) {}
    func saveLogs(of job: NodePlaybookSteps, podUID: String?) {}
    func logInAgain(for job: NodePlaybookSteps) {}
    func sandboxImage(of job: NodePlaybookSteps) -> String? { nil }
    func needsRebootAfterUndo(_ job: NodePlaybookSteps) -> Bool { false }

    func beginInstallAhead(of job: NodePlaybookSteps) -> Bool { true }
    func problemOfKernelAhead(of job: NodePlaybookSteps) -> String? { nil }

    func finishKernelTrial(of job: NodePlaybookSteps, keepsOldDefault: Bool) {
        if !keepsOldDefault { keptKernels.withLock { _ = $0.insert(job.target.node) } }
    }

    func recordMachine(of job: NodePlaybookSteps, node: Node?) throws -> Bool {
        guard canRecord else { throw DiskIsFull() }
        return true
    }

    func compareVersions(of job: NodePlaybookSteps, node: Node?) -> MachineComparison? {
        MachineComparison(lines: ["before\tkernel\t1", "after\tkernel\t1", "after\tpackage/tool\t2"])
    }

    func compareMachine(of job: NodePlaybookSteps, node: Node?) -> MachineComparison? {
        MachineComparison(
            lines: loss(job.target.node).map { ["trial", "before\t\($0)", "after\tfile//etc/fstab\t1"] } ?? ["trial"]
        )
    }
}

struct FakeInPlaceInspector: InPlaceInspector {
    var users: [String: InPlaceObstacle] = [:]
    var harmToWitness: InPlaceObstacle?

    func obstacle(of job: NodePlaybookSteps) -> InPlaceObstacle? { users[job.target.node] }
    func startWitness(of job: NodePlaybookSteps, podUID: String, api: TCPEndpoint) -> InPlaceObstacle? { nil }
    func endWitness(of job: NodePlaybookSteps) -> InPlaceObstacle? { harmToWitness }
}
