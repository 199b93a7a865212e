import ClusterModel
import Foundation
import Simulation
import TestSupport
import Testing

extension RunFeatureTests {
    /// Checks with the built program that runs behave as their plans state.
    struct PlanGuaranteeTests {
        @Test func `the canary command of the first upgrade gives a plan on the demo's cluster`() async throws {
            let page = try MarkdownPage(path: "docs/upgrading.md")
            let code = page.lines.filter { $0.kind == .code }.map {
                (place: "\(page.path):\($0.number)", text: $0.text)
            }
            let command = try #require(CommandLineText.all(in: code).first { $0.text.contains("--canary") })
            let line = command.words.dropFirst().filter { $0 != "--ssh" }.joined(separator: " ")
            let playbooks = Project.file("playbooks").path
            let cluster = FakeKubernetes.demo(seed: 1, startingAt: SSHClusterFixture.now).withVersionOfGuides()
            try await APIOnlyFixture.with(cluster: cluster) { site in
                try FileManager.default.createSymbolicLink(
                    atPath: site.scratch.path("playbooks"),
                    withDestinationPath: playbooks
                )
                for line in [line] + (2...4).map({ "plan maintenance --canary 1:10m --max-out \($0)" }) {
                    try await site.run(line).prints("All 12 nodes", "canary, observed for 10 min").omits(
                        "failed verification"
                    )
                }
            }
        }

        /// - Parameter annotation: the annotation that another user sets on the node after planning.
        @Test(arguments: ["example.com/note", Node.cordonOwnerAnnotation, KeepNodeInServiceAnnotation.annotation])
        func `a run accepts the planning user's cordon, but no later cordon or hold of another user`(
            annotation: String
        ) async throws {
            try await SSHClusterFixture.with { site in
                try await site.run("cordon worker-1")
                try await site.plan()
                let value =
                    annotation == KeepNodeInServiceAnnotation.annotation
                    ? "2099-01-01T00:00Z month-end run" : "lee@bastion"
                await site.annotate("worker-1", FakeAPIJSONValue([annotation: value]))
                let isOwn = annotation == "example.com/note"
                try await site.run("verify plan.json", exits: isOwn ? 0 : 1)
                try await site.run("run plan.json", exits: nil)
                #expect(
                    site.maintainedNodes
                        == (isOwn ? SSHClusterFixture.workers : Array(SSHClusterFixture.workers.dropFirst()))
                )
                #expect(await site.cordoned() == ["worker-1"])
            }
        }

        @Test(arguments: [false, true])
        func `an abort says that maintain will try the same playbook again, unless it is paused`(
            isPaused: Bool
        ) async throws {
            try await SSHClusterFixture.planned(script: "exit 1") { site in
                try site.configure("maintenance: [{name: patch, playbook: count.yaml, paused: \(isPaused)}]")
                try await site.run("run plan.json", exits: 4)
                let result = try await site.run("abort", exits: nil).says("was aborted")
                let isMentioned =
                    result.errors.contains("will retry \u{201C}patch\u{201D}")
                    && result.errors.contains("`paused: true`")
                #expect(isMentioned != isPaused)
            }
        }
    }
}
