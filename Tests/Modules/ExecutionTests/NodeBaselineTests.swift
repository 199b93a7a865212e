import BackendAPI
import ClusterModel
import Rollout
import Testing

@testable import Execution

/// The sample of a machine's connections, and the offer of its Node object.
struct NodeBaselineTests {
    private func inUse(_ lines: String..., declared: [Int] = []) -> ConnectionsInUse {
        var all = ConnectionsInUse.Declared()
        (all.addresses, all.ports, all.sshPort) = (["10.0.0.5", "fd00::5"], declared, 2222)
        return ConnectionsInUse(lines: ["address 172.17.0.1", "address 10.0.0.5"] + lines, declared: all)
    }

    @Test func `a port counts only if it has clients, is declared, or is a tunnel`() {
        let sample = inUse(
            "listening tcp 111 other",
            "listening tcp 8000 other",
            "listening udp 8472 kernel",
            "listening udp 40111 kernel",
            "in 7 tcp 10.0.0.5 8000 10.9.9.9 direct",
            declared: [10250]
        )
        #expect(sample.ports.map(\.test.port) == [8000, 10250, 8472])
        #expect(sample.ports.map(\.isDirect) == [true, false, false])
        #expect(sample.ports.map(\.isTunnel) == [false, false, true])
    }

    @Test func `a NodePort is tried from the computer of the run too, and a host port is not`() {
        var around = NodeSurroundings(node: "w-1", peers: ["w-2"])
        around.services.nodePorts = [30080]
        let paths = around.machinePaths(for: inUse(declared: [8000, 30080]), hasProbePod: true)
        #expect(paths.filter { $0.sources == [.operator] }.map(\.test.port) == [30080])
    }

    @Test func `no port of SSH is tried, in either direction`() {
        let sample = inUse("in 1 tcp 10.0.0.5 2222 10.9.9.9 direct", "machine 3 10.9.9.9 22", "pod 1 10.9.9.9 2222")
        #expect(sample.ports.isEmpty && sample.ofMachine.isEmpty && sample.ofPods.isEmpty)
    }

    @Test func `the node's own address stands for a virtual one, and a declared port is tried in both families`() {
        let sample = inUse("address fd00::5", "in 1 tcp 10.0.0.100 443 10.9.9.9 nat", declared: [80])
        #expect(
            sample.ports.map { "\($0.test.host) \($0.test.port ?? 0)" } == [
                "10.0.0.5 443", "10.0.0.5 80", "fd00::5 80",
            ]
        )
    }

    @Test func `a busy machine gives a limited sample, the most used first`() {
        let lines = (1...500).flatMap {
            ["pod \(999 - $0) 10.1.0.\($0) 80", "in 1 tcp 10.0.0.5 \($0 + 100) 10.9.9.9 nat"]
        }
        let sample = ConnectionsInUse(lines: ["address 10.0.0.5"] + lines, declared: ConnectionsInUse.Declared())
        #expect(sample.ofPods.map(\.host) == (1...12).map { "10.1.0.\($0)" })
        #expect(sample.ports.count == 24)
    }

    private let node = Node(name: "w-1", labels: ["disk": "ssd"], allocatable: .zero)

    @Test(
        arguments: [
            ("allocatable/pods", "110", "100", nil),
            ("allocatable/pods", "110", "70", "allocatable pods (was 110, now 70)"),
            ("allocatable/cpu", "4000", "1000", "allocatable cpu (was 4000, now 1000)"),
            ("condition/DiskPressure", "False", "True", "its healthy status (the node now reports DiskPressure)"),
            ("condition/RebootRequired", "True", "False", nil),
            ("runtime-handler/runsc", "", nil, "runtime-handler runsc"),
            ("address/InternalIP/fd00::5", "", nil, "address InternalIP/fd00::5"),
        ] as [(String, String, String?, String?)]
    )
    func `a node loses what its pods have used, or half of an amount`(
        key: String,
        old: String,
        new: String?,
        loss: String?
    ) {
        var before = NodeOfferComparison.offer(of: node, facts: [key: old], pods: [])
        before["requested/pods"] = "80"
        let comparison = NodeOfferComparison(before: before, node: node, facts: new.map { [key: $0] } ?? [:]) { _, _ in
            nil
        }
        #expect(comparison.losses.first?.text == loss)
    }

    @Test(arguments: [true, false])
    func `a removed label is a change, and a loss only if a pod needs it`(isNeeded: Bool) {
        let (before, pod) = (
            NodeOfferComparison.offer(of: node, facts: [:], pods: []), PodID(namespace: "shop", name: "db")
        )
        var after = node
        after.labels = [:]
        let comparison = NodeOfferComparison(before: before, node: after, facts: [:]) { earlier, _ in
            isNeeded && earlier.labels["disk"] == "ssd" ? pod : nil
        }
        #expect(comparison.changes.map(\.text) == ["node label/disk: ssd -> none"])
        #expect(comparison.losses.map(\.code) == (isNeeded ? ["lost/node/label/disk"] : []))
    }
}
