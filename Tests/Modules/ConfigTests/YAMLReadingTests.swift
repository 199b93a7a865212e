import Config
import Testing

/// Tests the forms of YAML and of values that people write in settings and playbooks.
struct YAMLReadingTests {
    @Test(arguments: [
        (
            "gates:\n  - &gate {name: a, command: x, timeout: 1m}\n  - {<<: *gate, name: b}",
            "gates: [{name: a, command: x, timeout: 1m}, {name: b, command: x, timeout: 1m}]"
        ),
        ("x-a: &a {user: a}\nssh: {user: own, <<: *a}", "ssh: {user: own}"),
        ("x-a: &a {user: a}\nx-b: &b {user: b, port: 2}\nssh: {<<: [*a, *b]}", "ssh: {user: a, port: 2}"),
        ("x-a: &a {user: a}\nx-b: &b {<<: *a, port: 2}\nssh: *b", "ssh: {user: a, port: 2}"),
        ("x-a: &a {user: a}\nx-b: &a {user: b}\nssh: {<<: *a}", "ssh: {user: b}"),
        ("---\ncluster: a\n---\n", "cluster: a"),
        ("ssh: {acceptNewHostKeys: yes, agent: Off}", "ssh: {acceptNewHostKeys: true, agent: false}"),
        ("policy: {canary: {soak: 1d}}", "policy: {canary: {soak: 24h}}"),
        ("hooks: {on: halted, command: x}", "hooks: [{on: [halted], command: x}]"),
        ("windows: Saturday, Sun 1:00 - 5:00", "windows: ['Sat,Sun 01:00-05:00']"),
        ("maintenance: [{playbook: p, skip: 2027-01-02}]", "maintenance: [{playbook: p, skip: [2027-01-02]}]"),
    ])
    func `settings with one meaning are read as their plain form`(typed: String, plain: String) throws {
        #expect(try load(typed) == load(plain))
        #expect(try load(plain) != load(""))
    }

    @Test func `an input of a maintenance may be empty`() throws {
        let settings = try load("maintenance: [{playbook: p, inputs: {EXTRA: \"\"}}]")
        #expect(settings.maintenance.first?.inputs == ["EXTRA": ""])
    }

    @Test func `a step takes the keys of a merged step`() throws {
        let text = "name: p\nsteps:\n  - &long {name: a, run: x, retries: 2}\n  - <<: *long\n    name: b\n"
        let steps = try Playbook.load(file: "p.yaml", text: text).steps(for: .worker)
        #expect(steps.map(\.name) == ["a", "b"] && steps.map(\.retries) == [2, 2])
    }

    private static let doubling = (1...40).map { "\nx-\($0): &a\($0) [*a\($0 - 1), *a\($0 - 1)]" }.joined()
    private static let chain = (1...1001).map { "\nx-\($0): &a\($0) [*a\($0 - 1)]" }.joined()

    @Test(arguments: [
        ("*a40 : x", "42:1"), ("? *a40", "42:3"), ("? [a, {b: *a40}]\n: x", "42:11"),
        ("x-a: [{b: [c], d: *a0, *a40 : x}]", "42:24"), ("---\n*a40 : x", "43:1"),
    ])
    func `an alias in a key is refused before it is expanded`(key: String, position: String) {
        let text = "x-0: &a0 [x]\(Self.doubling)\n\(key)"
        let error = #expect(throws: YAMLValidationError.self) { try load(text) }
        let message = "e.yaml:\(position): an alias cannot be used in a key"
        #expect(error?.description.contains(message) == true, "\(error?.description ?? "")")
    }

    @Test(arguments: [
        "|\n  case $1 in\n  *a) b && c ;;\n  esac\n  *a : x\n  ? *a", "{'*a : x': \"? *a\"}", "b # *a : x",
        "[*a, {b: *a, c: [*a, *a], d: , e: *a}, *a]", "{*a : x}",
    ])
    func `a star in a text, an alias in a value and an alias of a text are accepted`(value: String) throws {
        #expect(try load("x-a: &a a\nx-b: \(value)\ncluster: *a") == load("cluster: a"))
    }

    @Test(arguments: [
        ("ssh:\n  <<: text", "e.yaml:2:3: `<<` needs a mapping"),
        ("ssh: {'<<': {user: a}}", "e.yaml:1:7: ssh.<<: unknown key"),
        ("x-a: &a {prot: 2}\nssh: {<<: *a}", "e.yaml:1:10: ssh.prot: unknown key `prot` (did you mean `port`?)"),
        ("x-0: &a0 [x]" + doubling, "the document is too large once its anchors are expanded"),
        ("x-0: &a0 [x]" + chain + "\n#" + String(repeating: " ", count: 50_000), "nested more than 1000 levels deep"),
        ("cluster: " + String(repeating: "[", count: 1100), "the document is nested more than 1000 levels deep"),
        ("cluster: a\nca:\u{A0}b\nssh: {}", "e.yaml:2:4: not valid YAML: found a non-breaking space"),
        ("policy: {skip: 'a, b'}", "e.yaml:1:16: policy.skip: expected a list"),
        ("maintenance: [{playbook: p, skip: [2027-02-30]}]", "e.yaml:1:36: maintenance[0].skip[0]: invalid date"),
        ("maintenance: [{playbook: p, selector: a=w-*}]", "e.yaml:1:39: maintenance[0].selector: `a=w-*` is not"),
    ])
    func `settings that cannot be meant are refused with their line`(text: String, message: String) {
        let error = #expect(throws: YAMLValidationError.self) { try load(text) }
        #expect(error?.description.contains(message) == true, "\(error?.description ?? "")")
    }
}
