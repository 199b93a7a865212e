// Loads random and mutated text as playbooks and as settings. Errors are fine, but crashes and hangs are not.
import Config
import TestSupport
import Testing

@Suite struct PlaybookFuzzTests {
    private static let tokens = [
        "name", "steps", "stages", "roles", "inputs", "run", "check", "upload", "file", "to", "mode", "sha256",
        "timeout", "nodes", "worker", "true", ":", ": ", "- ", "\n", "\n  ", "\n    ", "{", "}", "[", "]", "|", ">",
        "&a", "*a", "<<", "!!int", "'", "\"", "#", "${", "}", "%", "@", "`", "\t", "\0", "ü", "日本", "5m", "0755", "---",
        "...", "?", ",",
    ]

    private func tryBoth(_ text: String) {
        // Loading may succeed or fail. It must end, and an error must name the file.
        expectNamed("p.yaml") { _ = try Playbook.load(file: "p.yaml", text: text) }
        expectNamed("e.yaml") { _ = try Settings.load(file: "e.yaml", text: text) }
    }

    private func expectNamed(_ file: String, _ load: () throws -> Void) {
        do { try load() } catch { #expect("\(error)".contains(file), "\(error)") }
    }

    @Test(arguments: 0..<300)
    func `random text is read or refused`(seed: Int) {
        var generator = SplitMix(seed: UInt64(seed))
        let count = Int.random(in: 1..<120, using: &generator)
        tryBoth((0..<count).compactMap { _ in Self.tokens.randomElement(using: &generator) }.joined())
    }

    @Test(arguments: 0..<TestThoroughness.cases(100, of: 300))
    func `a good playbook with some bytes changed is read or refused`(seed: Int) throws {
        var generator = SplitMix(seed: UInt64(seed) &+ 1_000)
        let files = ["playbooks/kubeadm-upgrade.yaml", "docs/evenkeel.example.yaml"]
        var bytes = Array(try Project.text(of: files[seed % files.count]).utf8)
        for _ in 0..<Int.random(in: 1..<8, using: &generator) {
            let offset = Int.random(in: bytes.indices, using: &generator)
            switch Int.random(in: 0..<3, using: &generator) {
            case 0: bytes[offset] = UInt8.random(in: 0...255, using: &generator)
            case 1: bytes.remove(at: offset)
            default: bytes.insert(contentsOf: Array(Self.tokens[offset % Self.tokens.count].utf8), at: offset)
            }
        }
        tryBoth(String(decoding: bytes, as: UTF8.self))
    }

    @Test func `deep nesting and an alias bomb do not hang the parser`() {
        tryBoth("name: a\nsteps: " + String(repeating: "[", count: 3_000))
        let bomb = (1..<30).map { "a\($0): &a\($0) [*a\($0 - 1),*a\($0 - 1)]" }.joined(separator: "\n")
        tryBoth("a0: &a0 [x]\n" + bomb)
    }
}
