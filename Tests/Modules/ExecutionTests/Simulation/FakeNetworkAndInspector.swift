import BackendAPI
import ClusterModel
import Config
import Execution
import Synchronization

/// A probe pod's address is the name of its node. The address of any other pod is its UID.
struct FakeNetwork: ProbePodAPI, PodNetworkAPI, ConnectionTester {
    enum Fault: CaseIterable { case incoming, dns, api }

    let services: ServiceTargets
    let pods: @Sendable (_ node: String) -> [Pod]
    let connectToApp: @Sendable (_ uids: [String]) async throws -> ConnectionResult
    let fault: @Sendable (_ node: String) -> Fault?
    var startsPods: @Sendable (_ node: String) -> Bool = { _ in true }

    var checks: ConnectionChecks {
        let checker = ConnectionChecker(api: self, tester: self, mayBecomeRoot: true) {
            NodeSSHTarget(node: $0.name, ssh: NodeSSHAddress(host: $0.name, port: 22, user: "root"))
        }
        return .made(by: checker)
    }

    func createProbePod(on node: String) -> ProbePodCreationResult { .created(PodID(namespace: "probe", name: node)) }
    func deleteProbePod(_ pod: PodID) {}
    func kubeletWarning(about pod: PodID, uid: String) -> String? { nil }
    func serviceTargets() -> ServiceTargets { services }
    func canTest(from node: NodeSSHTarget, podUIDs: [String]) -> Bool { true }
    func disconnect(_ node: NodeSSHTarget) {}

    func status(ofProbePod pod: PodID, explain: Bool) -> ProbePodStatus {
        startsPods(pod.name) ? .started : .waiting(reason: "no sandbox")
    }

    func podAddresses(on node: String) -> [PodAddress] {
        [PodAddress(id: PodID(namespace: "probe", name: node), uid: node, host: node)]
            + pods(node).map { PodAddress(id: $0.id, uid: $0.uid, host: $0.uid) }
    }

    func connect(to endpoints: [TCPEndpoint], from node: NodeSSHTarget) async throws -> [TCPEndpoint: ConnectionResult]
    {
        if endpoints.allSatisfy({ $0.host.hasPrefix("app-") }) {
            let result = try await connectToApp(endpoints.map(\.host))
            return endpoints.reduce(into: [:]) { $0[$1] = result }
        }
        return endpoints.reduce(into: [:]) {
            $0[$1] = $1.host == "dns" ? .open : fault($1.host) == .incoming ? .lost : .refused
        }
    }

    func connect(fromPod uid: String, on node: NodeSSHTarget, api: TCPEndpoint?) -> OutgoingConnections? {
        OutgoingConnections(dnsServer: "dns", reachesDNS: fault(uid) != .dns, reachesAPI: fault(uid) != .api)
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
    func finishKernelTrial(of job: NodePlaybookSteps) { keptKernels.withLock { _ = $0.insert(job.target.node) } }

    func recordMachine(of job: NodePlaybookSteps, node: Node?) throws -> Bool {
        guard canRecord else { throw DiskIsFull() }
        return true
    }

    func compareMachine(of job: NodePlaybookSteps, node: Node?) -> MachineComparison? {
        MachineComparison(lines: loss(job.target.node).map { ["trial", "before\t\($0)"] } ?? ["trial"])
    }
}
