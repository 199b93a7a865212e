import Foundation
import Testing

extension Conformance {
    /// Runs a whole maintenance with the real program, and checks it with an independent observer.
    @Suite(.resetsLab) struct FullRunTests {
        /// The maximum difference between the report and the observed times, in seconds.
        private static let tolerance = 1.0
        private static let maxOut = 2

        @Test func `a run maintains every node once, violates no PDB, and reports the real downtime`()
            async throws
        {
            let lab = try LabCluster.required()
            try await TestTempFolder.with { scratch in
                let driver = try MaintenanceDriver(lab, scratch)
                let seen = try await IndependentClusterObserver.watching(lab) { observer in
                    try await driver.planAndRun()
                    try await observer.waitUntilWorkloadsReady()
                }
                let end = ContinuousClock.now
                let report = try await driver.report()

                #expect(seen.interruptions.isEmpty)
                #expect(seen.violations.isEmpty)
                try expectEveryNodeMaintained(lab, driver, seen)
                try await expectNothingLeft(in: lab)
                expectAgreement(of: report, with: seen, until: end)
                #expect((report.integer("evictions") ?? report.objects("evictions").count) == seen.ended.count)
                #expect(Set(report.objects("nodes").compactMap { $0.string("node") }) == Set(lab.nodes))
            }
        }

        private func expectEveryNodeMaintained(
            _ lab: LabCluster,
            _ driver: MaintenanceDriver,
            _ seen: ClusterRecording
        ) throws {
            for node in lab.nodes {
                #expect(seen.cordons(of: node) == [false, true, false], "\(node)")
                #expect(try driver.marks(of: node).count == 1, "\(node)")
            }
            #expect(seen.maxCordoned <= Self.maxOut)
        }

        private func expectNothingLeft(in lab: LabCluster) async throws {
            for node in try await lab.request("GET", "/api/v1/nodes").objects("items").compactMap(ObservedNode.init) {
                #expect(!node.cordoned, "\(node.name)")
                #expect(!node.annotations.contains { $0.contains("evenkeel") }, "\(node.name): \(node.annotations)")
            }
        }

        private func expectAgreement(
            of report: JSONObject,
            with seen: ClusterRecording,
            until end: ContinuousClock.Instant
        ) {
            let rows = report.objects("workloads").map { ($0.string("workload") ?? "", $0) }
            let reported = Dictionary(rows) { first, _ in first }
            for workload in seen.replicas.keys.sorted() {
                let down = seen.time(workload, below: 1, .untilTerminating, until: end).seconds
                let below = seen.time(workload, below: seen.desired(workload) ?? 0, .untilTerminating, until: end)
                    .seconds
                // A workload that is missing from the report counts as having had no downtime.
                let reportedDown = reported[workload]?.number("secondsDown") ?? 0
                let reportedBelow = reported[workload]?.number("secondsBelowBudget") ?? 0
                #expect(abs(reportedDown - down) <= Self.tolerance, "\(workload): \(reportedDown) s, seen \(down) s")
                #expect(
                    abs(reportedBelow - below) <= Self.tolerance,
                    "\(workload): \(reportedBelow) s, seen \(below) s"
                )
            }
            // This single-replica workload must have had downtime. Without any downtime, the comparison would prove
            // nothing.
            #expect(seen.time("shop/solo", below: 1, .untilTerminating, until: end) > .zero)
        }

        /// Runs `plan`, `run` and `report`, and keeps the files that they share.
        private struct MaintenanceDriver {
            private let evenkeel: EvenkeelExecutable
            private let lab: LabCluster
            private let scratch: TestTempFolder
            private let marks: String
            private let playbook: String
            private let settings: String

            init(_ lab: LabCluster, _ scratch: TestTempFolder) throws {
                self.lab = lab
                self.scratch = scratch
                evenkeel = try EvenkeelExecutable()
                marks = scratch.path("marks")
                try FileManager.default.createDirectory(atPath: marks, withIntermediateDirectories: true)
                playbook = try lab.writePlaybook(in: scratch, marks: marks)
                settings = try lab.writeSettings(in: scratch)
            }

            func planAndRun() async throws {
                let plan = try await evenkeel.run(
                    "plan",
                    "maintenance",
                    "--no-start-first",
                    "--playbook",
                    playbook,
                    "--kubeconfig",
                    lab.kubeconfig("admin"),
                    "--max-out",
                    "\(maxOut)",
                    "--output",
                    "json"
                )
                try #require(plan.status == 0, "plan: \(plan.errors)\(plan.output)")
                let planned = try #require(JSONObject(text: plan.output), "plan printed no JSON")
                #expect(planned.object("totals").integer("nodes") == lab.nodes.count)
                let file = try scratch.write("plan.json", plan.output)
                let run = try await evenkeel.run(
                    "run",
                    file,
                    "--kubeconfig",
                    lab.kubeconfig("admin"),
                    "--config",
                    settings,
                    "--state-dir",
                    scratch.path("state")
                )
                try #require(run.status == 0, "run: \(run.errors)\(run.output)")
            }

            func report() async throws -> JSONObject { try await evenkeel.report(in: scratch.path("state")) }

            func marks(of node: String) throws -> [Substring] {
                try String(contentsOfFile: marks + "/" + node, encoding: .utf8).split(separator: "\n")
            }
        }
    }
}

extension Duration {
    fileprivate var seconds: Double { self / .seconds(1) }
}
