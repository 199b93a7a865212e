import ClusterModel
import Config
import PlanModel
import Rollout
import Simulation
import Synchronization
import TestSupport
import Testing

extension FakeInspector {
    /// The machines lack a mount in the first `losingAnswers` comparisons.
    fileprivate convenience init(losingAnswers: Int) {
        let left = Mutex(losingAnswers)
        self.init(loss: { _ in
            left.withLock {
                $0 -= 1
                return $0 < 0 ? nil : "mount/data\twritable"
            }
        })
    }
}

struct MachineComparisonTests {
    private func simulation(_ machines: FakeInspector) -> RunSimulation {
        var simulation = RunSimulation(seed: 1, workers: 3, apps: 2, waveSize: 1)
        simulation.inspector = machines
        return simulation
    }

    @Test(
        arguments: [
            ("before|mount/data|writable", "mount /data"),
            ("before|mount/data|writable after|mount/data|", "mount /data (was writable)"),
            ("before|mount/data| after|mount/data|writable", nil),
            ("before|hostPath/srv|", "hostPath /srv"),
            ("before|content/srv after|hostPath/srv|", "content /srv"),
            ("before|route/10.8.0.0/24", "route 10.8.0.0/24"),
            ("after|route/10.8.0.0/24", nil),
            ("before|service/polkit|running|optional", nil),
            ("before|service/ssh|running after|service/ssh|running|optional", nil),
            ("before|sysctl/a.b|1 after|sysctl/a.b|0", "sysctl a.b (was 1, now 0)"),
            ("before|sysctl/a.b|8192 after|sysctl/a.b|8100", nil),
            ("before|sysctl/a.b|0", nil),
            ("before|package/vim|9", nil),
            ("before|service/ntp|running stopped|service/ntp|failed", "service ntp"),
            ("before|service/ntp|running stopped|service/ntp|enabled", "service ntp"),
            ("before|service/ntp|running stopped|service/ntp|off", nil),
            ("before|service/nat|done stopped|service/nat|failed", "service nat"),
            ("before|service/nat|done stopped|service/nat|enabled", nil),
            ("before|file/etc/motd|1 before|setting/a.b|1 before|next-start/sshd|old", nil),
        ] as [(String, String?)]
    )
    func `only what the machine had for good, and lacks now, is lost`(lines: String, loss: String?) {
        let comparison = MachineComparison(
            lines: lines.replacing("|", with: "\t").split(separator: " ").map(String.init)
        )
        #expect(comparison.losses.first?.text == loss)
    }

    @Test(
        arguments: [
            ("systemctl stop ntp", "off", "off"), ("systemctl stop ntp.service rpcbind", "enabled", "stopped"),
            ("systemctl stop ntp; patch && systemctl start ntp", "enabled", nil), ("apt-get upgrade", "enabled", nil),
        ] as [(String, String, String?)]
    )
    func `a service that a step switches off on purpose is a change`(script: String, state: String, change: String?) {
        let lines = ["before\tservice/ntp\trunning", "stopped\tservice/ntp\t\(state)"]
        let comparison = MachineComparison(lines: lines, scripts: [script])
        #expect(comparison.changes.first?.after == change)
        #expect(comparison.losses.isEmpty == (change != nil))
    }

    @Test(arguments: [("boot-1 b", "restarted"), ("boot-1 a", nil), ("boot-2 b", nil)] as [(String, String?)])
    func `a service has restarted if it has a new start in the same boot`(after: String, change: String?) {
        let comparison = MachineComparison(lines: ["before\tstart/ssh\tboot-1 a", "after\tstart/ssh\t\(after)"])
        #expect(comparison.changes.first?.after == change && comparison.losses.isEmpty)
    }

    @Test(arguments: [("0:0 775", false), ("0:0 777", false), ("0:0 755", true), ("7:0 775", true)])
    func `a hostPath keeps its owner and its permissions`(after: String, isLost: Bool) {
        let comparison = MachineComparison(lines: ["before\thostPath/srv\t0:0 775", "after\thostPath/srv\t\(after)"])
        #expect(comparison.losses.isEmpty != isLost)
    }

    @Test func `only a new problem of the next start counts`() {
        let lines = [
            "before\tnext-start/sshd\ta", "after\tnext-start/sshd\tb", "after\tnext-start/containerd/start\tc",
        ]
        #expect(MachineComparison(lines: lines).startProblems.map(\.code) == ["containerd/start"])
    }

    @Test func `the suspects are names without values, and firewall rules come first`() {
        let lines = [
            "after\tfile//etc/shadow\t77", "before\tsetting/net.a\t1", "after\tsetting/net.a\t0",
            "before\trule/-j ACCEPT\t",
        ]
        let expected = ["firewall rule -j ACCEPT (removed)", "sysctl net.a", "file /etc/shadow"]
        #expect(MachineComparison(lines: lines).suspects == expected)
    }

    @Test func `a loss keeps the first node cordoned and its old kernel the default, also in an abort`() throws {
        let machines = FakeInspector(losingAnswers: .max)
        let simulation = simulation(machines)
        let reason = try #require(try simulation.runProcess()?.whyHalted)
        #expect(
            reason.contains("the machine lost mount /data during maintenance")
                && reason.hasSuffix("possibly related changes made by the playbook: file /etc/fstab")
        )
        #expect(try simulation.runProcess(aborts: true) == .aborted)
        let changed = Set(simulation.state.hosts.filter { !$0.value.done.isEmpty }.keys)
        #expect(
            changed.count == 1 && simulation.cordoned == changed.union(simulation.externallyCordoned)
                && machines.kept == []
        )
    }

    @Test(arguments: ["lost", "lost/mount", "lost/mount/data", "lost/mount/dat"])
    func `a halted run goes on if a waiver names the loss or its kind`(code: String) throws {
        var simulation = simulation(FakeInspector(losingAnswers: .max))
        try #require(try simulation.runProcess()?.whyHalted != nil)
        simulation.outline.waivers = [try Waiver(text: "machine-check \(code) until 2999-01-01: not needed")]
        #expect((try simulation.runProcess() == .finished) == (code != "lost/mount/dat"))
        let waived = simulation.events.contains { if case .findingWaived = $0 { true } else { false } }
        #expect(waived == (code != "lost/mount/dat"))
    }

    @Test func `the versions are recorded when a step fails`() throws {
        let simulation = simulation(FakeInspector(losingAnswers: 0))
        simulation.change { $0.faults.stepFails = 100 }
        try #require(try simulation.runProcess()?.whyHalted != nil)
        let changes = simulation.events.flatMap { event -> [MachineChange] in
            if case .machineCompared(_, let changes, _) = event { changes } else { [] }
        }
        #expect(changes.map(\.text).contains("package tool: none -> 2"))
    }

    @Test func `a machine that is no Node is compared too`() throws {
        var simulation = simulation(FakeInspector(losingAnswers: .max))
        simulation.addTasks()
        let reason = try #require(try simulation.runProcess()?.whyHalted)
        #expect(
            reason.contains("etcd-1") && reason.contains("mount /data")
                && simulation.cordoned == simulation.externallyCordoned
        )
    }

    @Test func `a late mount halts nothing, and each kernel is kept wherever the process dies`() throws {
        let whole = simulation(FakeInspector(losingAnswers: 3))
        try #require(try whole.runProcess() == .finished)
        for point in TestThoroughness.instants(to: whole.crashPoints - 1, by: 7) {
            let machines = FakeInspector(losingAnswers: 3)
            let simulation = simulation(machines)
            if try simulation.runProcess(dyingAt: point) == nil { try simulation.finish() }
            #expect(machines.kept == Set(simulation.outline.waves.flatMap(\.nodes)), "\(point)")
        }
    }
}
