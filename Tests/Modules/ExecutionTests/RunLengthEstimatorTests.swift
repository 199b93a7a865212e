import ClusterModel
import Config
import PlanModel
import Testing

@testable import Execution
@testable import NodeAPI

struct RunLengthEstimatorTests {
    private static let workers = ["w-1", "w-2"]

    /// The times of the workloads in `Tests/Lab/kubeadm/workloads.sh`, as a real cluster has shown them.
    private static let workloads: [(name: String, kind: String, timing: PodTiming)] = [
        ("web", "ReplicaSet", PodTiming(setup: 1, start: 1, stop: 3)),
        ("db", "StatefulSet", PodTiming(setup: 1, start: 1, stop: 3)),
        ("solo", "ReplicaSet", PodTiming(setup: 1, start: 6, stop: 0)),
        ("proxy", "DaemonSet", PodTiming(setup: 1, start: 0)),
    ]

    private func cluster(
        kernel: String = "7.3.0-host",
        cores: Int64 = 2,
        web: PodTiming? = nil,
        namespace: String = "shop"
    ) -> Cluster {
        let nodes = Self.workers.map { name in
            var node = Node(name: name, allocatable: .zero)
            node.allocatable.cpu = cores * 1000
            (node.systemImage, node.kernelVersion) = ("Debian GNU/Linux 12 (bookworm)", kernel)
            return node
        }
        var (pods, timings) = ([Pod](), PodTimings())
        for workload in Self.workloads {
            for (index, node) in Self.workers.enumerated() {
                var pod = Pod(
                    id: PodID(namespace: namespace, name: "\(workload.name)-\(index)"),
                    phase: .running,
                    ready: true
                )
                pod.node = node
                pod.owner = OwnerReference(kind: workload.kind, name: workload.name)
                pod.workload = WorkloadID(kind: workload.kind, namespace: namespace, name: workload.name)
                pods.append(pod)
                timings.add(workload.name == "web" ? web ?? workload.timing : workload.timing, of: pod)
            }
        }
        var cluster = Cluster(nodes: nodes, pods: pods)
        cluster.podTimings = timings
        return cluster
    }

    private func estimate(
        _ playbook: Playbook,
        in cluster: Cluster,
        together: Bool = false,
        observed: [String: MachineObservation] = [:]
    ) -> RunLengthEstimate {
        let groups = together ? [Self.workers] : Self.workers.map { [$0] }
        let waves = groups.enumerated().map { index, nodes in
            let leaving = cluster.pods.filter { !$0.isDaemon && nodes.contains($0.node ?? "") }
            let moves = leaving.map { PlannedPodMove(pod: $0.id, from: $0.node ?? "", to: "w-3") }
            return Wave(number: index + 1, rounds: nodes.count, nodes: nodes, moves: moves)
        }
        let plan = Plan(
            request: PlanRequest(purpose: .maintenance),
            policy: MaintenancePolicy(maxOut: .count(together ? 2 : 1)),
            playbook: PlaybookStoredInPlan(file: "test.yaml", text: ""),
            createdAt: Instant(milliseconds: 0),
            waves: waves,
            findings: [],
            bounds: WaveAndEvictionLowerBounds(waves: 0, rounds: 0, evictions: 0)
        )
        var estimator = RunLengthEstimator(PlaybookWithInputs(playbook: playbook, inputs: ["PAUSE": "40"]), in: cluster)
        estimator.observations = observed
        return estimator.estimate(of: plan)
    }

    private func playbook(_ steps: PlaybookStep...) -> Playbook {
        Playbook(name: "test", stages: [RoleSpecificPlaybookSteps(steps: steps)])
    }

    @Test(arguments: [("shop", true), ("kube-system", false)])
    func `a slow first start counts, unless the pod belongs to the installation`(namespace: String, counts: Bool) {
        let ranges = [15.0, 90].map { start in
            let cluster = cluster(web: PodTiming(setup: 1, start: start, stop: 3), namespace: namespace)
            return estimate(playbook(PlaybookStep(name: "patch", run: "true")), in: cluster).range
        }
        #expect((ranges[0] != ranges[1]) == counts)
    }

    private var rebooting: Playbook { playbook(PlaybookStep(name: "reboot", reboot: true)) }

    private func onEachWorker(_ change: (inout MachineObservation) -> Void) -> [String: MachineObservation] {
        var observation = MachineObservation()
        change(&observation)
        return Dictionary(uniqueKeysWithValues: Self.workers.map { ($0, observation) })
    }

    @Test(arguments: [("kernel-reboot", 37.0), ("kernel-reboot", 53), ("os-patch", 33), ("kubeadm-upgrade", 45)])
    func `the range holds the length that two workers took on a real cluster`(name: String, real: Double) throws {
        let playbook = try #require(try PlaybookCatalog.playbook(named: name))
        let result = estimate(playbook, in: cluster())
        #expect(result.range.low <= real && real <= result.range.high, "\(result)")
        #expect(result.guessedSteps == [])
    }

    @Test func `a step on the node also costs the comparison of its machine and its connections`() {
        var step = PlaybookStep(name: "nothing", run: "true")
        let onNode = estimate(playbook(step), in: cluster()).longestMaintenance
        step.location = .operator
        #expect(onNode - estimate(playbook(step), in: cluster()).longestMaintenance > 5)
    }

    @Test(arguments: [0.4, 2, 7, 119, 121, 1201, 500_000])
    func `a range spans less than three times`(seconds: Double) {
        let range = EstimatedDurationRange(around: seconds)
        #expect(range.low > 0 && range.low <= range.high && range.high < 3 * range.low)
    }

    @Test func `a container reboots in seconds, a virtual machine in under a minute, and a server in minutes`() {
        let clusters = [cluster(), cluster(kernel: "6.1.0-28-amd64"), cluster(kernel: "6.1.0-28-amd64", cores: 64)]
        for (cluster, usual) in zip(clusters, [8.0...18, 30...60, 180...360]) {
            #expect(usual.contains(estimate(rebooting, in: cluster).assumedReboot ?? 0))
        }
    }

    @Test func `a slow first setup of DaemonSet pods does not count if they came back quickly after a reboot`() throws {
        let reboots = try [nil, 2].map { gap in
            var cluster = cluster()
            cluster.podTimings = PodTimings()
            let daemon = try #require(cluster.pods.first { $0.isDaemon })
            cluster.podTimings.add(PodTiming(setup: 25, start: 0, rebootGap: gap), of: daemon)
            return try #require(estimate(rebooting, in: cluster).assumedReboot)
        }
        #expect(reboots[0] > 20 && reboots[1] < 12)
    }

    @Test func `the last boot of a machine replaces the assumed reboot`() {
        let boot = MachineObservation.Boot(firmware: 400, kernel: 10, services: 30)
        let result = estimate(rebooting, in: cluster(), observed: onEachWorker { $0.boot = boot })
        #expect(result.assumedReboot == nil && result.usesBootTimes)
        #expect((440...460).contains(result.longestMaintenance))
    }

    @Test func `the times of systemd are read, and a container has no firmware and no kernel`() {
        let times = "FirmwareTimestampMonotonic=0\nUserspaceTimestampMonotonic=4000000\nFinishTimestampMonotonic="
        let boots = ["9000000\nVirtualization=kvm", "9000000\nVirtualization=", "9000000\nContainer=yes", "0"]
        let expected: [MachineObservation.Boot?] = [
            .init(firmware: 0, kernel: 4, services: 5), .init(firmware: nil, kernel: 4, services: 5),
            .init(firmware: 0, kernel: 0, services: 5), nil,
        ]
        #expect(boots.map { MachineObservation.Boot(output: times + $0) } == expected)
    }

    @Test func `a node that needs nothing takes no time`() {
        var observed = onEachWorker { _ in }
        observed["w-1"]?.needsMaintenance = false
        #expect(estimate(rebooting, in: cluster(), observed: observed).progress.map(\.nodes) == [1])
    }

    @Test func `the pending updates decide the time of a patch, and whether it reboots`() throws {
        let patch = try #require(try PlaybookCatalog.playbook(named: "os-patch"))
        func seconds(updates: Int, reboots: Bool) -> Double {
            let observed = onEachWorker { ($0.updates, $0.willReboot) = (updates, reboots) }
            return estimate(patch, in: cluster(kernel: "6.1.0-28-amd64"), observed: observed).longestMaintenance
        }
        #expect(seconds(updates: 1, reboots: false) < 20)
        #expect(seconds(updates: 1, reboots: true) > 40)
        #expect(seconds(updates: 100, reboots: false) > 200)
    }

    @Test func `slow pods make a drain long`() {
        let slow = cluster(web: PodTiming(setup: 1, start: 90, stop: 30))
        let result = estimate(playbook(PlaybookStep(name: "nothing", run: "true")), in: slow)
        #expect(result.longestDrain == 31)
        #expect(result.range.low < 2 * 91 && 2 * 91 < result.range.high)
    }

    @Test func `the first worker of a wave goes alone`() {
        #expect(estimate(rebooting, in: cluster(), together: true).progress.map(\.nodes) == [1, 2])
    }

    @Test(arguments: [
        ("sleep 20; sudo sleep 1m # sleep 5", [80, 80]),
        ("sleep \"$PAUSE\"\nWAIT=3\nsleep ${WAIT} && sleep ${OTHER:-2}", [45, 45]),
        ("sleep 100 &\necho 'sleep 7' >&2", [0, 0]),
        ("if [ \"$NODE\" = w-2 ]; then sleep 30; else sleep 5; fi; sleep 1", [6, 31]),
        ("[ \"$(hostname)\" != w-2 ] || sleep 30", [0, 30]),
        ("case $NODE in\n w-1) sleep 9 ;;\n *) sleep 4 ;;\nesac", [9, 4]),
        ("if test -e /run/slow; then sleep 20; fi", [10, 10]),
    ])
    func `the sleeps of a script count on the nodes where they run`(script: String, seconds: [Int]) {
        let step = PlaybookStep(name: "work", run: script)
        let work = PlaybookWithInputs(playbook: playbook(step), inputs: ["PAUSE": "40"])
        let reader = ScriptWorkReader(work, nodes: Self.workers)
        let works = Self.workers.map { reader.work(of: step, on: $0, role: .worker) }
        #expect(works.map { Int($0.seconds) } == seconds)
        #expect(works.map(\.hasGuess) == [false, false])
    }

    @Test func `a step with an unknown program is named as a guess`() {
        let steps = playbook(PlaybookStep(name: "flash", run: "/opt/flash-firmware --all"))
        #expect(estimate(steps, in: cluster()).guessedSteps == ["flash"])
    }
}
