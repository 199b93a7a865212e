import BackendAPI
import ClusterModel
import Config
import PlanModel
import Reporting
import Simulation
import TestSupport
import Testing

@testable import Operations

struct ComparisonCoverageTests {
    /// Also checks that each finding is a note, and has Korean.
    private func messages(
        _ gap: ComparisonGap? = nil,
        step: String = "",
        change: (inout Settings) -> Void = { _ in }
    ) throws -> [String] {
        var settings = Settings.default
        change(&settings)
        let text = "name: update\nsteps:\n  - name: work\n    run: date\n    \(step)\n"
        let playbook = try Playbook.load(file: "update.yaml", text: text)
        let coverage = ComparisonCoverage(settings: settings, playbook: playbook, gap: gap)
        #expect(coverage.findings(on: []).isEmpty)
        let findings = coverage.findings(on: [Node(name: "w1", allocatable: .zero)])
        for finding in findings {
            #expect(finding.rule == .notChecked && finding.severity == .note)
            #expect(ReportLanguage.ko.text(finding.problem) != finding.message)
            #expect(ReportLanguage.ko.text(finding.advice) != finding.fix)
        }
        return findings.map(\.message)
    }

    @Test func `a plan whose run compares everything has no note`() throws {
        #expect(try messages().isEmpty)
    }

    @Test func `a refused probe pod is named with the server's reason, beside another gap`() throws {
        let found = try messages(.probePodRefused(reason: "no quota")) { $0.policy.checkConnections = false }
        let expected = [
            "pod startup and pod connectivity checks will be skipped, because the probe pod was rejected: no quota",
            "connectivity checks are disabled, because policy.checkConnections is false",
        ]
        #expect(found == expected)
    }

    @Test func `a playbook that does not log in leaves out machines and connections`() throws {
        let found = try messages(.noProbePod, step: "on: operator")
        #expect(
            found == [
                "machine and connectivity checks will be skipped, because the playbook does not log in to the nodes"
            ]
        )
    }

    @Test func `connections from pods need sudo or a login as root`() throws {
        let expected = ["checks of pod connectivity and active connections will be skipped, because they require root"]
        let withoutSudo = try messages(nil, change: { $0.ssh.become = .none })
        let withoutBecome = try messages(step: "become: false")
        let asRoot = try messages(
            nil,
            change: { settings in
                settings.ssh.become = .none
                settings.ssh.user = "root"
            }
        )
        #expect(withoutSudo == expected)
        #expect(withoutBecome == expected)
        #expect(asRoot.isEmpty)
    }

    @Test func `other orchestrators say which connections they leave out`() throws {
        let (docker, ecs) = (try messages(.noProbePod), try messages(.noConnections))
        #expect(docker == ["connectivity checks will cover hosts, but not containers"])
        #expect(ecs == ["connectivity checks are not supported on this kind of cluster"])
    }

    @Test func `a user who may not create pods sees a note without --verbose, and the plan is still OK`() async throws {
        var cluster = SSHClusterFixture.cluster()
        cluster.faults.forbidsPodCreation = true
        try await APIOnlyFixture.with(cluster: cluster) { site in
            let plan = try await site.run("plan maintenance --selector role!=bystander")
            plan.prints("OK  All 4").prints("you do not have permission to create the probe pod")
        }
    }
}
