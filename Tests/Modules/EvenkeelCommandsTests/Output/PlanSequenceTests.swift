import ClusterModel
import Config
import Execution
import Foundation
import PlanModel
import Planning
import Reporting
import Testing

@testable import EvenkeelCommands
@testable import Operations

/// Tests how a plan shows the work between its waves.
struct PlanSequenceTests {
    private static let playbook = """
        name: site
        inputs: {SNAPSHOT_DIR: {default: none}}
        stages: [{roles: [etcd, firstControlPlane, controlPlane, worker], steps: [{name: upgrade, run: "true"}]}]
        once:
          - {name: upgrade Cilium, when: beforeFirstNode, minors: ["1.34"], on: operator, run: "true"}
          - {name: renew the proxy, when: afterControlPlane, minors: each, run: "true", timeout: 20s}
        """
    private static let etcd = NonNodeControlPlaneMachine(name: "etcd-1", address: "10.0.0.5", role: .etcd)

    /// Returns a plan from 1.32 to 1.34 for one control-plane node, one worker and one machine.
    private static func upgrade() throws -> Plan {
        let versions = try ["1.33.4", "1.34.3"].map { try #require(Version($0)) }
        var nodes = ["cp-1", "w-1"].map { Node(name: $0, allocatable: .zero, kubeletVersion: Version("1.32.3")) }
        nodes[0].labels = ["node-role.kubernetes.io/control-plane": ""]
        var cluster = Cluster(nodes: nodes)
        cluster.upgradeCheckData.addOns = [RunningAddOn(name: "Cilium", release: Version("1.18.2"))]
        var request = PlanRequest(purpose: .upgrade(to: versions[1]), intermediateVersions: [versions[0]])
        request.skipsMinors = true
        var plan = Planner(
            cluster: cluster,
            policy: MaintenancePolicy(),
            request: request,
            playbook: PlaybookStoredInPlan(file: "site.yaml", text: playbook),
            createdAt: Instant(milliseconds: 1_782_896_400_000)
        ).plan()
        plan.request.machines = [etcd]
        try plan.addTasks(of: Playbook.load(file: "site.yaml", text: playbook), in: cluster)
        return plan
    }

    /// Returns the output for the plan after it was saved and read again, with single spaces.
    private static func lines(_ plan: Plan) throws -> [String] {
        let saved = try ParsedPlanWithRawJSON(text: plan.text(), named: "plan.json").plan
        let next = NextCommandHint.run(file: "plan.json", options: [])
        let text = PlanTextRenderer(plan: saved, notes: PlanNotes(), next: next, style: TextLayoutOptions(width: 200))
            .text
        return text.split(separator: "\n").map { $0.split(separator: " ").joined(separator: " ") }
    }

    @Test func `steps, machines and due add-ons stand among the waves where they will run`() throws {
        let lines = try Self.lines(Self.upgrade())
        let rows = lines.drop { !$0.hasPrefix("WAVE") }.dropFirst().prefix(9)
        let expected = [
            "- v1.33.4 machine etcd-1 (etcd)", "1 v1.33.4 cp-1",
            "- v1.33.4 run-once step: renew the proxy (on the first control-plane node)",
            "- v1.34.3 add-on due: Cilium 1.19 or 1.20",
            "- v1.34.3 run-once step: upgrade Cilium (on the operator's host)",
            "- v1.34.3 machine etcd-1 (etcd)", "2 v1.34.3 cp-1",
            "- v1.34.3 run-once step: renew the proxy (on the first control-plane node)", "3 v1.34.3 w-1",
        ]
        #expect(zip(rows, expected).count { $0.hasPrefix($1) } == expected.count, "\(lines)")
        #expect(lines.first == "OK All 2 nodes and 1 machine can be upgraded to v1.34.3.")
        #expect(lines.contains { $0.contains("up to 1.33: the add-on must be upgraded before 1.34") }, "\(lines)")
        let warning = "with access to the operator's keys (steps: \u{201C}upgrade Cilium\u{201D})."
        #expect(lines.joined(separator: " ").contains(warning), "\(lines)")
    }

    @Test func `a plan with only a machine is no empty plan`() throws {
        var plan = try Self.upgrade()
        (plan.request.purpose, plan.waves, plan.findings, plan.estimate) = (.maintenance, [], [], nil)
        plan.tasks = [BetweenWavesTask(name: Self.etcd.name, point: .beforeFirstNode, machine: Self.etcd)]
        let lines = try Self.lines(plan)
        #expect(
            lines.starts(with: ["OK etcd-1 can be maintained.", "No drains needed. Nothing has been changed yet."])
        )
        #expect(lines.contains("machine etcd-1 (etcd)") && lines.last == "evenkeel run plan.json", "\(lines)")
    }

    @Test func `a blocked machine is not counted as a node`() throws {
        var plan = try Self.upgrade()
        plan.request.otherMachines = [NonNodeControlPlaneMachine(name: "etcd-2", address: "10.0.0.6", role: .etcd)]
        plan.findings = [
            Finding(rule: .machineUnknown, severity: .obstacle, node: "etcd-2", message: "no", fix: "look")
        ]
        #expect(
            try Self.lines(plan).first == "PARTLY 2 nodes and 1 machine can be upgraded to v1.34.3. Blocked: 1 machine."
        )
    }

    @Test func `the explanation of a machine says when it goes`() throws {
        let explanation = try #require(PlanExplainer(try Self.upgrade(), on: Cluster(nodes: [])).explain("etcd-1"))
        let text = WaveAssignmentExplanationRenderer(explanation).text(TextLayoutOptions())
        #expect(text.hasPrefix("etcd-1 is an external host, so it is not in a wave"), "\(text)")
    }

    @Test func `a long table hides waves, but no work between them`() throws {
        var plan = try Self.upgrade()
        let version = plan.waves.last?.version
        plan.waves += (4...40).map {
            Wave(number: $0, rounds: 1, nodes: ["a\($0)", "b\($0)"], moves: [], version: version)
        }
        let lines = try Self.lines(plan)
        #expect(lines.count { $0.hasPrefix("- v1.") } == 6)
        #expect(lines.contains { $0.contains("in waves 6 to 39") }, "\(lines)")
    }

    @Test func `the change request has the same order, also in Korean`() throws {
        let content = PlanFileContent(plan: try Self.upgrade(), notes: PlanNotes())
        let english = ChangeRequestDocument(content, file: nil).markdown
        #expect(english.contains("machine etcd-1 (etcd), for v1.33.4 → wave 1: cp-1"), "\(english)")
        #expect(english.contains("## What runs on the operator's host"))
        let korean = ChangeRequestDocument(content, file: nil, language: .ko).markdown
        for words in ["1 machine", "machine etcd-1", "→ run-once step", "add-on due", "operator's"] {
            #expect(english.contains(words) && !korean.contains(words), "\(words)")
        }
    }

    @Test func `a machine takes as long as a node, and a step no longer than its timeout`() throws {
        let (estimates, playbook) = (WaveDurationEstimates(), try Playbook.load(file: "site.yaml", text: Self.playbook))
        let durations = try Self.upgrade().tasks.prefix(2).map { estimates.duration(of: $0, in: playbook) }
        #expect(durations == [estimates.maintenance, EstimatedDurationRange(low: 0, high: 20)])
    }
}
