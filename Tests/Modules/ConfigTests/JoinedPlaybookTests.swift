import Config
import Testing

/// Tests playbooks that include several others with steps.
struct JoinedPlaybookTests {
    private static let files = [
        "a.yaml": "{needed: ask-a, rebootTimeout: 30m, steps: [{name: a, run: x}]}",
        "b.yaml": "{needed: ask-b, rebootTimeout: 15m, steps: [{name: b, run: x}]}",
        "always.yaml": "steps: [{name: always, run: x}]",
        "servers.yaml": "stages: [{roles: [firstControlPlane, controlPlane], steps: [{name: servers, run: x}]}]",
        "question.yaml": "{needed: ask-all, stages: [{roles: [worker], preflight: [{name: q, run: x}]}]}",
        "left.yaml": "{nodes: [w-1, w-2], requires: {systems: [debian, rhel]}, steps: [{name: l, run: x}]}",
        "right.yaml": "{nodes: [w-2, w-3], requires: {systems: [rhel, suse]}, steps: [{name: r, run: x}]}",
        "far.yaml": "{nodes: [w-9], steps: [{name: f, run: x}]}",
        "talos.yaml": "{requires: {systems: talos}, steps: [{name: t, run: x}]}",
        "one.yaml": "{inputs: {A: {default: one}}, steps: [{name: one, run: x}]}",
        "two.yaml": "{inputs: {A: {default: two}}, steps: [{name: two, run: x}]}",
        "a-and-b.yaml": "include: [a.yaml, b.yaml]",
        "light.yaml": "{inPlace: files-l, steps: [{name: light, run: x}]}",
        "lighter.yaml": "{inPlace: files-r, steps: [{name: lighter, run: x}]}",
    ]

    private func playbook(_ keys: String) throws -> Playbook {
        try Playbook.resolve(file: "p.yaml", text: "name: p\n\(keys)") { Self.files[$0] }.playbook
    }

    @Test(arguments: [
        ("include: [a.yaml, b.yaml]", ["ask-a", "ask-b"]),
        ("include: [a-and-b.yaml]", ["ask-a", "ask-b"]),
        ("include: [always.yaml, a.yaml]", []),
        ("include: [a.yaml, always.yaml]", []),
        ("include: [always.yaml, a-and-b.yaml]", []),
        ("include: [servers.yaml, a.yaml]", ["ask-a"]),
    ])
    func `a worker needs a joined playbook if it needs any part that has steps for it`(
        keys: String,
        asked: [String]
    ) throws {
        #expect(try playbook(keys).needed.scripts(for: .worker) == asked)
    }

    @Test(arguments: [
        ("include: [a.yaml, always.yaml]\nneeded: own", "own"),
        ("include: [a.yaml]\nsteps: [{name: more, run: x}]", "ask-a"),
        ("include: [question.yaml, always.yaml]", "ask-all"),
        ("include: [a.yaml, b.yaml, question.yaml]", "ask-all"),
    ])
    func `a script that is written for the whole playbook decides alone`(keys: String, script: String) throws {
        #expect(try playbook(keys).needed.scripts(for: .controlPlane) == [script])
    }

    @Test(arguments: [
        "include: [a.yaml, b.yaml]", "include: [a-and-b.yaml]", "include: [a.yaml, always.yaml]\nneeded: own",
        "include: [a.yaml]\nsteps: [{name: upgrade, run: x}]",
    ])
    func `in an upgrade, no script of a joined playbook skips a node`(keys: String) throws {
        #expect(try playbook(keys).needed.scripts(for: .worker, isUpgrade: true) == [])
    }

    @Test(arguments: [
        ("include: [light.yaml]", "files-l"), ("include: [light.yaml, lighter.yaml]", "files-l\nfiles-r"),
        ("include: [light.yaml, a.yaml]", nil), ("include: [a.yaml, light.yaml]", nil),
        ("include: [light.yaml]\nsteps: [{name: more, run: x}]", nil),
        ("include: [light.yaml, a.yaml]\ninPlace: own", "own"),
    ])
    func `a playbook works in place only if the files of all its steps are named`(keys: String, script: String?) throws
    {
        #expect(try playbook(keys).inPlace == script)
    }

    @Test func `an upgrade with one part asks its script`() throws {
        #expect(try playbook("include: [a.yaml]").needed.scripts(for: .worker, isUpgrade: true) == ["ask-a"])
    }

    @Test func `the limits of all parts apply, and each of their names is checked`() throws {
        let joined = try playbook("include: [left.yaml, right.yaml]")
        #expect(joined.nodes?.map(\.name) == ["w-2"] && joined.requires.systems == [.rhel])
        #expect(joined.unknownNodes(in: ["w-2", "w-3"]).count == 1)
        #expect(try playbook("include: [left.yaml]\nnodes: [w-2, w-3]").nodes?.map(\.name) == ["w-2"])
    }

    @Test(arguments: [
        ("[left.yaml, far.yaml]", "`nodes`"), ("[left.yaml, talos.yaml]", "requires.systems"),
        ("[one.yaml, two.yaml]", "inputs.A"),
    ])
    func `parts that contradict each other are refused, but open in a stored plan`(parts: String, key: String) throws {
        let error = #expect(throws: YAMLValidationError.self) { try playbook("include: \(parts)") }
        #expect(error?.description.contains(key) == true)
        let files = Self.files.map { "\n--- # included file: \($0.key)\n\($0.value)" }.joined()
        _ = try Playbook.load(file: "p.yaml", text: "name: p\ninclude: \(parts)" + files)
    }

    @Test func `the including file decides between two defaults`() throws {
        #expect(
            try playbook("include: [one.yaml, two.yaml]\ninputs: {A: {default: own}}").inputs.map(\.default) == ["own"]
        )
    }

    @Test func `the longest time for a reboot counts`() throws {
        #expect(try playbook("include: [a.yaml, b.yaml]").rebootTimeout == .seconds(1800))
    }

    @Test(arguments: ["[kubeadm-upgrade, os-patch]", "[os-patch, kubeadm-upgrade]"])
    func `the built-in upgrade and patch make an upgrade, which asks only the machines that are no nodes`(
        parts: String
    ) throws {
        let joined = try playbook("include: \(parts)")
        #expect(joined.requires.purposes == [.upgrade])
        #expect(!joined.needed.canSkipNodes)
        #expect(joined.needed.scripts(for: .etcd, isUpgrade: true).count == 1)
    }
}
