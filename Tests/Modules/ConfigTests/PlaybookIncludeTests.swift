import BuiltInPlaybooks
import Config
import Foundation
import TestSupport
import Testing

@Suite struct PlaybookIncludeTests {
    private func resolve(_ text: String, _ files: [String: String] = [:]) throws -> (playbook: Playbook, text: String) {
        let resolved = try Playbook.resolve(file: "site/p.yaml", text: text) { files[$0] }
        return (resolved.playbook, resolved.text.text)
    }

    private func errorMessage(_ text: String, _ files: [String: String] = [:]) -> String {
        do { return "no complaint about \(try resolve(text, files).playbook.name)" } catch { return "\(error)" }
    }

    private static let base = """
        description: the base
        requires: {purpose: upgrade, programs: [curl]}
        include: f.sh
        needsPatch: true
        inputs: {A: {default: base}, B: {}}
        steps: [{name: first, run: greet}]
        """

    @Test func `the steps of an included playbook come first, and the including file overrides its keys`() throws {
        let own =
            "name: p\ninclude: lib/base.yaml\nrequires: {programs: a|b}\ninputs: {A: {default: own}}\nsteps: [{name: second, run: x}]"
        let playbook = try resolve(own, ["lib/base.yaml": Self.base, "lib/f.sh": "greet() { :; }\r\n"]).playbook
        #expect(playbook.steps(for: .worker).map(\.name) == ["first", "second"])
        #expect(try playbook.resolveInputs(provided: [:]) == ["A": "own", "B": ""])
        #expect(playbook.requires.lines == ["purpose: upgrade", "programs: a|b"])
        #expect(playbook.name == "p" && playbook.description == "the base" && playbook.needsPatch)
        #expect(playbook.functions.map(\.text) == ["greet() { :; }\n"])
    }

    @Test func `included steps are inserted at the position of the include`() throws {
        let own = "name: p\nsteps: [{name: a, run: x}, {include: s.yaml}, {name: d, run: x}]"
        let steps = "include: f.sh\ninputs: {N: {}}\nsteps: [{name: b, run: x}, {name: c, run: x}]"
        let playbook = try resolve(own, ["s.yaml": steps, "f.sh": "f() { :; }"]).playbook
        #expect(playbook.steps(for: .worker).map(\.name) == ["a", "b", "c", "d"])
        #expect(playbook.inputs.map(\.name) == ["N"] && playbook.functions.map(\.file) == ["f.sh"])
    }

    @Test(arguments: [
        "name: p\ninclude: lib/base.yaml", "{name: p, include: [lib/base.yaml]}\n...\n",
        "name: p\r\ninclude: lib/base.yaml\r\n",
    ])
    func `the resolved text loads as the same playbook without the included files`(own: String) throws {
        let resolved = try resolve(own, ["lib/base.yaml": Self.base, "lib/f.sh": "greet() {\n\techo 안녕 \n}"])
        #expect(resolved.text.hasPrefix(own))
        #expect(try Playbook.load(file: "site/p.yaml", text: resolved.text) == resolved.playbook)
    }

    @Test func `a playbook without includes keeps its text, and so its digest`() throws {
        let own = "# a comment\nname: p\nsteps: [{name: a, run: x}]\n"
        #expect(try resolve(own).text == own)
    }

    @Test func `the resolved text keeps the library version that it was resolved with`() throws {
        let own = "name: p\ninclude: library/files.sh\nsteps: [{name: a, run: x}]"
        #expect(try resolve(own).playbook.functions.map(\.text) == [BuiltInPlaybooks.text(of: "library/files.sh")])
        let saved = try resolve(own, ["library/files.sh": "older() { :; }"]).text
        #expect(try Playbook.load(file: "p.yaml", text: saved).functions.map(\.text) == ["older() { :; }"])
    }

    @Test func `a built-in playbook takes no file from the user's folder`() throws {
        let playbook = try resolve("name: p\ninclude: os-patch", ["library/files.sh": "other() { :; }"]).playbook
        #expect(
            !playbook.functions.isEmpty
                && playbook.functions.allSatisfy { $0.text == BuiltInPlaybooks.text(of: $0.file) }
        )
    }

    @Test(
        arguments: [
            (
                "include: library/fils.sh", [:],
                "site/p.yaml:2:10: include: `library/fils.sh` was not found in the playbook's directory or among the built-in files (did you mean `library/files.sh`?)"
            ),
            (
                "include: a.yaml", ["a.yaml": "include: b.yaml", "b.yaml": "include: a.yaml"],
                "site/b.yaml:1:10: include: `a.yaml` includes itself"
            ),
            (
                "include: a.yaml", ["a.yaml": "steps:\n- {name: a, rnu: x}"],
                "site/a.yaml:2:13: steps[0].rnu: unknown key"
            ),
            (
                "steps: [{include: a.yaml}]", ["a.yaml": "needed: x\nsteps: [{name: a, run: x}]"],
                "may contain only `steps`"
            ),
            ("steps: [{include: a.yaml, run: x}]", [:], "`include` cannot be combined with other keys"),
            (
                "include: a.yaml\nsteps: [{name: a, run: y}]", ["a.yaml": "steps: [{name: a, run: x}]"],
                "nodes is already named `a`"
            ),
            ("include: f.sh", ["f.sh": "f() { :; }"], "`steps` is missing"),
            ("include: os-patch\nrequires: {distributions: [k3z]}", [:], "did you mean `k3s`?"),
            ("include: os-patch\npreflight: [{name: a, run: x, reboot: true}]", [:], "unknown key `reboot`"),
            (
                "steps: [{name: a, upload: {folder: a, file: b, to: /c}}]", [:],
                "`file` cannot be combined with `folder`"
            ),
        ] as [(String, [String: String], String)]
    )
    func `an error names the file that contains the mistake`(keys: String, files: [String: String], expected: String) {
        let text = errorMessage("name: p\n\(keys)", files)
        #expect(text.contains(expected), "\(text)")
    }

    @Test func `exponentially growing includes are rejected early`() {
        let files =
            (0..<30).map { ("\($0).yaml", "include: [\($0 + 1).yaml, \($0 + 1).yaml]") } + [
                ("30.yaml", Self.base), ("f.sh", ":"),
            ]
        #expect(
            errorMessage("name: p\ninclude: 0.yaml", Dictionary(uniqueKeysWithValues: files)).contains(
                "more than 100 included files"
            )
        )
    }

    @Test func `the built-in playbooks equal the files in the playbooks folder`() throws {
        let all = try FileManager.default.subpathsOfDirectory(atPath: Project.file("playbooks").path)
        let files = all.filter { !["library", "README.md"].contains($0) }.sorted()
        #expect(files == BuiltInPlaybooks.paths)
        for path in files {
            #expect(try Project.text(of: "playbooks/\(path)") == BuiltInPlaybooks.text(of: path), "\(path)")
        }
    }

    @Test(
        arguments: [
            ("Ubuntu 24.04.1 LTS", .debian), ("Rocky Linux 9.4 (Blue Onyx)", .rhel), ("Fedora CoreOS 40", .coreos),
            ("Red Hat Enterprise Linux CoreOS 416", .coreos), ("SUSE Linux Enterprise Server 15 SP6", .suse),
            ("SUSE Linux Enterprise Micro 5.5", .microos), ("Talos (v1.9.0)", .talos), ("openEuler 22.03", nil),
            ("", nil),
        ] as [(String, OSFamily?)]
    )
    func `the OS family is derived from the OS image that the kubelet reports`(name: String, family: OSFamily?) {
        #expect(OSFamily(prettyName: name) == family)
    }

    @Test func `a file of functions brings those that it needs, each once and before itself`() throws {
        let files = [
            "lib/a.sh": "# evenkeel include=b.sh, grub.sh\r\na() { :; }",
            "lib/b.sh": "# evenkeel include=a.sh\nb() { :; }",
        ]
        let own = "name: p\ninclude: [lib/a.sh, library/reboot.sh]\nsteps: [{name: s, run: a}]"
        let (playbook, stored) = try resolve(own, files)
        #expect(playbook.functions.map(\.file) == ["lib/b.sh", "lib/reboot.sh", "lib/grub.sh", "lib/a.sh"])
        #expect(try resolve(stored).playbook.functions == playbook.functions)
        #expect(errorMessage(own, ["lib/a.sh": "# evenkeel include=c.sh"]).contains("c.sh"))
    }

    @Test(arguments: BuiltInPlaybooks.paths.filter { $0.hasSuffix(".sh") })
    func `a built-in file declares each file whose functions it calls`(path: String) throws {
        func functions(in texts: [String]) -> Set<Substring> {
            Set(
                texts.flatMap { $0.split(separator: "\n") }.filter { $0.first?.isLetter == true && $0.contains("() ") }
                    .map { $0.prefix { $0 != "(" } }
            )
        }
        let own = "name: p\ninclude: [library/preflight.sh, \(path)]\nsteps: [{name: s, run: x}]"
        let loaded = functions(in: try resolve(own).playbook.functions.map(\.text))
        let all = functions(in: BuiltInPlaybooks.paths.filter { $0.hasSuffix(".sh") }.compactMap(BuiltInPlaybooks.text))
        let code = try #require(BuiltInPlaybooks.text(of: path)).split(separator: "\n").filter {
            !$0.drop { $0 == " " }.hasPrefix("#")
        }
        // A word that touches one of these signs is a variable, a path or a part of a pattern.
        let words = code.flatMap { $0.split { !$0.isLetter && !$0.isNumber && !"_$={/|`".contains($0) } }
        #expect(all.subtracting(loaded).intersection(words) == [])
    }
}
