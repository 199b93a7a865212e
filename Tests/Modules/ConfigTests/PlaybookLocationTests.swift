import ClusterModel
import Config
import Testing

/// Tests the keys that say where and how often a step runs.
struct PlaybookLocationTests {
    private func playbook(_ text: String) throws -> Playbook {
        try Playbook.load(file: "p.yaml", text: "name: a\n\(text)")
    }

    @Test(arguments: [
        ("steps: [{name: s, run: x}]", true),
        ("steps: [{name: s, on: operator, run: x}]", false),
        ("needed: x\nsteps: [{name: s, on: operator, run: x}]", false),
        ("preflight: [{name: c, run: x}]\nsteps: [{name: s, on: operator, run: x}]", true),
        ("once: [{name: c, when: afterLastNode, run: x}]\nsteps: [{name: s, on: operator, run: x}]", true),
    ])
    func `a playbook needs SSH if anything runs on a node`(text: String, needsSSH: Bool) throws {
        #expect(try playbook(text).needsSSH == needsSSH)
    }

    @Test func `a minor keeps its digits, although YAML could read it as a number`() throws {
        let text = "steps: [{name: s, run: x}]\nonce: [{name: c, when: afterLastNode, minors: [1.30, v1.34], run: x}]"
        let minors = try #require(try playbook(text).onceSteps.first?.minors)
        #expect(
            ["1.3.0", "1.30.2", "1.33.0", "1.34"].map { minors.contains(Version($0)) } == [false, true, false, true]
        )
        #expect(!minors.contains(nil))
    }

    @Test func `a machine that is no Node gets only the stages that name its role`() throws {
        let plain = try playbook("prepare: [{name: p, run: x}]\nsteps: [{name: s, run: x}]")
        #expect(plain.roles == PlaybookNodeRole.ofNodes && plain.steps(for: .etcd).isEmpty)
        let staged = try playbook("prepare: [{name: p, run: x}]\nstages: [{roles: [etcd], steps: [{name: s, run: x}]}]")
        #expect(staged.roles == PlaybookNodeRole.ofNodes + [.etcd])
        #expect(staged.preparations(for: .etcd).map(\.name) == ["p"])
    }
}
