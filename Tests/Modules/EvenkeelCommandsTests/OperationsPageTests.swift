import Foundation
import TestSupport
import Testing

/// Checks that every procedure in `docs/operations.md` and `docs/troubleshooting.md` has a test.
struct OperationsPageTests {
    /// Maps a heading to the start of its test's name, where the two differ. Long procedures and clock jumps are tested
    /// in virtual time.
    private static let virtual = [
        "FAILED while being prepared: …": "a node that cannot be prepared does not hold the others up",
        "… must finish before the other nodes can start, but it …":
            "the run halts if the node that must go first fails or is skipped",
        "the node is Ready, but still not operational … after maintenance (…)":
            "a node is back once its agents, devices and drivers are",
        "no pod has started on the node in the … since maintenance ended": "the probe pod keeps the node cordoned",
        "…; the check … passed before maintenance": "a node whose probe pod has lost a connection",
        "… would receive evicted pods, but cannot start a probe pod (…)":
            "a node that could start no pod before the run",
        "the machine lost … during maintenance": "a loss keeps the first node cordoned",
        "…; Evenkeel's test pod did not have this problem before maintenance":
            "each user of a pod must be able to read its files",
        "maintenance left a latent problem (…)":
            "a setting that breaks the next start of sshd is a new problem",
        "new SSH logins fail: …": "a refused new login is an error",
        "likely cause: step …": "the command of the halt returns the failed node to service",
        "cannot record the state of … before running the playbook": "a bad step harms one node",
        "… is failing (…), although it worked before maintenance": "a probe that fails after a step fails the node",
        "… is failing after the node was uncordoned: …": "without the right to create pods, the first pod finds it",
        "the node returned to service, but has been NotReady for …": "a maintained node that stays NotReady fails",
        "the maintenance window has closed: …":
            "with the pause policy, nodes in maintenance stop after their step until the next window",
        "the canary wave did not stay healthy: …": "a degraded workload after the canary delays the next wave",
        "gate “…”: …": "a gate that stays closed halts the run before any cordon",
        "… is its workload's last healthy pod, and a replacement might not start, because …":
            "a node whose last pod would not come back is passed over",
        "the kubelet still reports version …": "still reports kubelet …",
        "wave N was still not safe to start after …": "wave N could not be proven safe within …",
        "the drain timed out after …": "not drained within …",
        "… the policy does not allow automatic replanning when the cluster changes":
            "… the policy is to halt on drift",
        "The run is on another computer": "status, logs and report show a run that only the cluster has",
        "The clock was changed": "a run survives a clock jump, and journal timestamps never go back",
    ]

    @Test func `every reason and every recipe of the pages has its test`() throws {
        let names =
            try MarkdownPage(path: "docs/troubleshooting.md").headings(below: "When a run halts")
            + MarkdownPage(path: "docs/operations.md").headings(below: "Recover from a failure")
        #expect(names.count > 16)
        let tests = try Self.sources("Tests")
        for name in names {
            let hasTest = tests.contains("func `\(Self.virtual[name] ?? name)")
            #expect(hasTest, "no test covers “\(name)”")
        }
    }

    @Test func `every message of the page is one that the program prints`() throws {
        let page = try MarkdownPage(path: "docs/troubleshooting.md")
        // Join string literals that continue on the next source line.
        let sources = try Self.sources("Sources").replacing(/"\s*\+ "|\\\n\s*/, with: "")
        let messages = page.lines.compactMap { $0.text.prefixMatch(of: /\| `([^`]+)` \|/)?.1 }
        #expect(messages.count > 12)
        for message in messages {
            for part in message.split(separator: "…").filter({ $0.contains(where: \.isLetter) }) {
                #expect(sources.contains(part), "“\(message)” is printed nowhere: “\(part)”")
            }
        }
    }

    /// Returns the text of all Swift files below a folder of the project.
    private static func sources(_ path: String) throws -> String {
        let folder = Project.file(path)
        let files = FileManager.default.enumerator(at: folder, includingPropertiesForKeys: nil)
        let sources = (files?.compactMap { $0 as? URL } ?? []).filter { $0.pathExtension == "swift" }
        return try sources.map { try String(contentsOf: $0, encoding: .utf8) }.joined(separator: "\n")
    }
}
