import ClusterModel
import PlanModel
import Planning
import Support
import Testing

@testable import EvenkeelCommands
@testable import Operations

/// Checks that a playbook that installs packages requires a patch number for every version on the upgrade path.
struct MissingPatchVersionTests {
    private func plan(to target: String, through versions: [String]) throws -> Plan {
        var plan = SinglePassWavePlanner(
            cluster: Cluster(nodes: []),
            policy: MaintenancePolicy(),
            request: PlanRequest(purpose: .upgrade(to: try #require(Version(target)))),
            createdAt: Instant(milliseconds: 0)
        ).plan()
        plan.waves = versions.map { Wave(number: 1, rounds: 1, nodes: [], moves: [], version: Version($0)) }
        return plan
    }

    /// Each case has the target version, the versions of the waves, and the end of the expected message.
    static let upgradePaths: [(target: String, versions: [String], end: String)] = [
        (
            "1.36", ["1.34", "1.34", "1.35", "1.36"],
            "v1.36, v1.34, v1.35 without a patch version: specify one, as in --to 1.36.1 --through 1.34.1 --through 1.35.1"
        ),
        (
            "1.36.2", ["1.34.8", "1.35", "1.36.2"],
            "v1.35 without a patch version: specify one, as in --to 1.36.2 --through 1.34.8 --through 1.35.1"
        ),
    ]

    private func check(_ plan: Plan) async throws {
        try await ScratchFolder.with { scratch in
            let file = try scratch.write("name: up\nneedsPatch: true\nsteps: [{name: a, run: b}]\n", to: "up.yaml")
            try ChosenPlaybook(file: file, inputs: []).checkVersions(of: plan)
        }
    }

    @Test(arguments: upgradePaths)
    func `all missing patches are asked for at once`(target: String, versions: [String], end: String) async {
        let error = await #expect(throws: UserError.self) { try await check(plan(to: target, through: versions)) }
        #expect(error?.description.hasSuffix(end) == true)
    }

    @Test func `an upgrade path with all patch numbers is accepted`() async throws {
        try await check(plan(to: "1.36.2", through: ["1.35.6", "1.36.2"]))
    }
}
