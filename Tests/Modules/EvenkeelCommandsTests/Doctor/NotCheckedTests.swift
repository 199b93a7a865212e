import BackendAPI
import ClusterModel
import PlanModel
import Planning
import Testing

@testable import EvenkeelCommands
@testable import Operations

/// Checks that `plan upgrade` and `doctor` report what they could not check, instead of treating it as fine.
struct NotCheckedTests {
    private static let now = Instant(milliseconds: 1_795_000_000_000)

    private func cluster(at version: String = "1.34.3", notes: [SnapshotWarning] = []) -> Cluster {
        var cluster = Cluster(
            nodes: [Node(name: "w-1", allocatable: .zero, kubeletVersion: Version(version))],
            notes: notes
        )
        cluster.upgradeCheckData.inspectedNodes = ["w-1"]
        return cluster
    }

    private func findings(_ rule: Finding.Rule, _ cluster: Cluster, to target: String = "1.35.1") throws -> [String] {
        let campaign = PlanRequest(purpose: .upgrade(to: try #require(Version(target))))
        return Planner(cluster: cluster, policy: MaintenancePolicy(), request: campaign, createdAt: Self.now).plan()
            .findings.filter { $0.rule == rule }.map { "\($0.severity): \($0.message)" }
    }

    private func diagnosis(_ cluster: Cluster, _ report: HealthReport = HealthReport()) -> ClusterDiagnosis {
        ClusterDiagnosis(of: cluster, report, at: Self.now)
    }

    private func expectMissed(_ message: String, in cluster: Cluster) throws {
        #expect(try findings(.notChecked, cluster) == ["warning: \(message)"])
        let found = diagnosis(cluster)
        #expect(found.findings.map { "\($0.severity): \($0.message)" } == ["warning: \(message)"])
        #expect(
            found.notes.last == "readiness for 1.35 was not fully checked; readiness for 1.36 was not fully checked"
        )
        #expect(found.nextReleases.map(\.fullyChecked) == [false, false])
    }

    @Test func `an API that the cluster does not serve is not reported as unchecked`() throws {
        #expect(try findings(.notChecked, cluster(notes: [.notServed(kind: "csinodes")])).isEmpty)
        let text = diagnosis(cluster(notes: [.notServed(kind: "csinodes")])).text
        #expect(text.hasSuffix("ready for 1.35; ready for 1.36\nNo problems found."))
    }

    @Test func `forbidden lists are reported with the check that needs them`() throws {
        let kinds = ["validatingwebhookconfigurations", "mutatingwebhookconfigurations"]
        try expectMissed(
            "could not check admission webhooks: no permission to list \(kinds[1]), \(kinds[0])",
            in: cluster(notes: kinds.map { .notPermitted(kind: $0) })
        )
    }

    private struct HealthSourceWithoutMetrics: ClusterHealthSource {
        func healthReport() -> HealthReport { HealthReport() }
        func deprecatedAPIs() throws -> [DeprecatedAPI] { throw ClusterAPIError.unreachable("503") }
    }

    @Test func `unavailable metrics are reported with the reason`() async throws {
        var cluster = cluster()
        cluster.upgradeCheckData.merge(try await HealthSourceWithoutMetrics().preUpgradeFacts())
        try expectMissed("could not check whether clients use removed APIs: 503", in: cluster)
    }

    @Test func `an add-on release that is not in the table is reported as unchecked`() throws {
        var cluster = cluster()
        cluster.upgradeCheckData.addOns = [RunningAddOn(name: "Cilium", release: Version("1.99.0"))]
        try expectMissed(
            "could not check the add-on Cilium 1.99.0: this version of Evenkeel has no compatibility data for that release",
            in: cluster
        )
    }

    @Test func `an unreachable node is reported as unchecked`() throws {
        var machines = PreUpgradeNodeConfigs()
        machines.add(ClusterAPIError.unreachable("no route"), of: "w-1")
        var cluster = cluster()
        cluster.upgradeCheckData.merge(machines.evidence)
        let message = "warning: could not check the kubelet's arguments on w-1: no route"
        #expect(try findings(.notChecked, cluster) == [message])
        #expect(
            diagnosis(cluster).notes.last
                == "readiness for 1.35 was not fully checked; readiness for 1.36 was not fully checked"
        )
    }

    @Test func `the doctor does not say ready if a part of the health report is missing`() {
        var report = HealthReport()
        report.skippedChecks = ["the deprecated APIs in use: 503"]
        let text = diagnosis(cluster(), report).text
        #expect(
            text.contains("readiness for 1.35 was not fully checked") && text.hasSuffix("0 broken, 1 warning, 0 notes.")
        )
    }

    @Test(arguments: [("1.20.5", "1.21.0", true), ("1.23.5", "1.24.0", false)])
    func `feature gates are not checked for releases before the first one of the table`(
        version: String,
        target: String,
        isMissed: Bool
    ) throws {
        var cluster = cluster(at: version)
        #expect(try findings(.notChecked, cluster, to: target).isEmpty)
        cluster.upgradeCheckData.arguments = KubernetesComponentSetting.parse(
            ["--feature-gates=BlockVolume=true"],
            of: "kube-apiserver"
        )
        #expect(try findings(.notChecked, cluster, to: target).contains { $0.contains("feature gates") } == isMissed)
    }

    @Test func `releases after the last one of the table are not checked`() throws {
        let message =
            "could not check for removals in newer Kubernetes releases: "
            + "this version of Evenkeel has data only for releases up to 1.37"
        #expect(try findings(.notChecked, cluster(at: "1.40.2"), to: "1.41.0") == ["warning: \(message)"])
        #expect(try findings(.notChecked, cluster(at: "1.36.2"), to: "1.37.0").isEmpty)
        #expect(try findings(.notChecked, cluster(at: "1.41.0"), to: "1.41.1").isEmpty)
        #expect(diagnosis(cluster(at: "1.38.0")).findings.map(\.message) == [message])
        #expect(
            diagnosis(cluster(at: "1.36.0")).notes.last == "ready for 1.37; readiness for 1.38 was not fully checked"
        )
    }

    @Test func `an outdated add-on counts against both next releases, and is reported once`() throws {
        var cluster = cluster()
        cluster.upgradeCheckData.addOns = [RunningAddOn(name: "Cilium", release: Version("1.15.7"))]
        let message = "Cilium 1.15.7 supports Kubernetes only up to 1.29"
        let summary = "add-ons recognized from their images: Cilium 1.15.7; other images were not checked"
        #expect(try findings(.addOn, cluster) == ["warning: \(message)", "note: \(summary)"])
        let found = diagnosis(cluster)
        #expect(found.findings.map(\.message) == [message])
        #expect(
            found.notes == [
                summary,
                "1 thing has to change before you upgrade to 1.35; 1 thing has to change before you upgrade to 1.36",
            ]
        )
    }
}
