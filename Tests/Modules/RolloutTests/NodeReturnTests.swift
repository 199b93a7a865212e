import ClusterModel
import Rollout
import Testing

/// Tests when a maintained node is ready to be uncordoned.
struct NodeReturnTests {
    private let network = WorkloadID(kind: "DaemonSet", namespace: "kube-system", name: "network")
    private let verified = RunEffect.record(.verified(node: "a"))

    /// The third pod is the network agent on `a`.
    private var withAgent: StateMachineHarness {
        var machine = StateMachineHarness(pods: .web(on: "b", "c") + [.named("network-x", on: "a", of: network)])
        machine.workloads = [Workload(id: network, replicas: 1)]
        return machine
    }

    @Test func `a node is back once its agents, devices and drivers are`() {
        var machine = withAgent
        let fitness = NodeReadiness(agents: [network], devices: ["nvidia.com/gpu": 2])
        machine.nodes[0].allocatable.extended = ["nvidia.com/gpu": 2]
        machine.observe()
        let measured = RunEvent.readinessRecorded(node: "a", readiness: fitness)
        #expect(machine.admit(1) == [.record(measured), .cordon(node: "a")])
        machine.record([measured] + .emptied())
        (machine.pods[2].ready, machine.nodes[0].allocatable.extended) = (false, [:])
        machine.observe()
        #expect(machine.record(.patched()).isEmpty)
        machine.pods[2].ready = true
        #expect(machine.observe().isEmpty, "its devices are missing")
        machine.nodes[0].allocatable.extended = ["nvidia.com/gpu": 2]
        machine.nodes[0].taints = [Taint(key: "node.cilium.io/agent-not-ready", effect: .noSchedule)]
        #expect(machine.observe().isEmpty, "whoever prepares it has not said that it is ready")
        machine.nodes[0].taints = []
        #expect(machine.observe() == [verified])
    }

    @Test func `a pod limit such as ENI is not a device that must come back`() {
        var machine = StateMachineHarness(pods: .web(on: "b", "c"))
        (machine.nodes[0].allocatable.extended, machine.nodes[0].counterResourceNames) = (["ENI": 2], ["ENI"])
        machine.observe()
        #expect(machine.admit(1) == [.cordon(node: "a")])
    }

    @Test func `a readiness taint blocks the return of a node that had no agents or devices`() {
        var machine = StateMachineHarness(pods: .web(on: "b", "c")).begun()
        machine.nodes[0].taints = [Taint(key: "readiness.k8s.io/acme.com/network", effect: .noSchedule)]
        machine.observe()
        #expect(machine.record(.afterFirstStep).isEmpty)
        machine.nodes[0].taints = []
        #expect(machine.observe() == [verified])
    }

    @Test func `the failure after the timeout names what the node lacks`() {
        var machine = withAgent.begun([.readinessRecorded(node: "a", readiness: NodeReadiness(agents: [network]))])
        machine.record(.afterFirstStep)
        machine.pods[2].ready = false
        let first = machine.observe(after: .seconds(3600)).first
        let reason =
            if case .record(.nodeFailed(_, _, let reason))? = first { "\(reason)" } else { "it is taken for back" }
        #expect(reason.hasSuffix("(DaemonSet kube-system/network has no Ready pod on the node)"))
    }

    @Test func `the failure names the kubelet's reason why the pod of a DaemonSet does not start`() {
        var machine = withAgent.begun([.readinessRecorded(node: "a", readiness: NodeReadiness(agents: [network]))])
        machine.record(.afterFirstStep)
        machine.pods[2].ready = false
        machine.pods[2].startProblem = PodStartProblem(code: "CreateContainerConfigError", message: "no key network")
        let effects = machine.observe(after: .seconds(3600))
        #expect("\(effects)".contains("\(machine.pods[2].id): CreateContainerConfigError: no key network"))
    }

    @Test func `a static pod that keeps crashing fails its node after two minutes`() {
        var machine = withAgent
        let scheduler = machine.pods[2].id
        machine = machine.begun([.readinessRecorded(node: "a", readiness: NodeReadiness(staticPods: [scheduler]))])
        (machine.pods[2].isMirror, machine.pods[2].ready) = (true, false)
        machine.pods[2].startProblem = PodStartProblem(code: PodStartProblem.crashLoop)
        machine.observe()
        machine.record(.afterFirstStep)
        #expect(machine.observe(after: .seconds(119)).isEmpty)
        #expect("\(machine.observe(after: .seconds(2)))".contains("\(scheduler): CrashLoopBackOff"))
    }

    @Test(arguments: [1, 2]) func `a node that is lost after its return fails, and only once`(maxFailures: Int) {
        var machine = StateMachineHarness([["a", "b"]]) { $0.maxFailures = maxFailures }.begun(.maintained("a"))
        machine.nodes[0].ready = false
        let reason = "the node returned to service, but has been NotReady for 1 min"
        let failure = RunEvent.failed(.returned, reason)
        machine.observe()
        #expect(machine.run.waveWaitDescription()?.reason == "a returned to service, but is now NotReady")
        #expect(machine.observe(after: .seconds(60)).contains(.record(failure)))
        #expect(!machine.record(failure).contains(.record(failure)))
    }

    /// A machine may reboot before the cluster notices its absence. Its Node object then still has the old status.
    @Test func `a rebooted node is verified only after its kubelet reports the new boot ID`() {
        var report = PlaybookStepResult(name: "patch", outcome: .done)
        report.bootID = "new"
        var silent = StateMachineHarness().begun(.emptied() + [.stepFinished(node: "a", step: 0, report: report)]) {
            ($0.nodes[0].bootID, $0.nodes[0].heartbeat) = ("old", StateMachineHarness.start)
        }
        var heard = silent
        heard.nodes[0].bootID = "new"
        #expect(heard.observe(after: .seconds(30)).contains(verified))
        #expect(!silent.observe(after: .seconds(30)).contains(verified))
        let reason = "the kubelet has not reported its status since the reboot 10 min ago"
        #expect(silent.observe(after: .seconds(600)).contains(.record(.failed(.verifying, reason))))
    }
}
