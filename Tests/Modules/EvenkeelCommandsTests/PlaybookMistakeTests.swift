import ClusterModel
import Config
import PlanModel
import Testing

@testable import EvenkeelCommands
@testable import Operations

/// Tests the warnings about a playbook that would run, and do something else than its author meant.
struct PlaybookMistakeTests {
    private func playbook(running script: String, more: String = "") throws -> Playbook {
        try Playbook.load(file: "p.yaml", text: "name: p\n\(more)steps:\n  - name: a\n    run: |\n      \(script)\n")
    }

    @Test(arguments: [
        ("install kubelet=$TARGET_VERSION", false, true), ("install kubelet=$TARGET_VERSION", true, false),
        ("install updates", true, true), ("install updates", false, false),
        ("install ${TARGET_VERSION:-updates}", false, false),
    ])
    func `the use of the target version shows a playbook for another kind of plan`(
        script: String,
        isUpgrade: Bool,
        warns: Bool
    ) throws {
        let request = PlanRequest(
            purpose: isUpgrade ? .upgrade(to: Version(major: 1, minor: 36, patch: 2)) : .maintenance
        )
        let check = PlaybookRequirementCheck(request, in: Cluster(nodes: []))
        #expect((check.purposeWarning(for: try playbook(running: script)) != nil) == warns)
        let declared = try playbook(running: script, more: "requires: {purpose: [upgrade, maintenance]}\n")
        #expect(check.purposeWarning(for: declared) == nil)
    }

    @Test(arguments: [(#"echo "{{ NODE }}""#, 1), ("kubectl get pods -o go-template='{{range .items}}{{end}}'", 0)])
    func `a variable in Ansible's syntax gets a warning`(script: String, count: Int) throws {
        #expect(ShellScriptLinter(of: try playbook(running: script)).warnings(in: script).count == count)
    }
}
