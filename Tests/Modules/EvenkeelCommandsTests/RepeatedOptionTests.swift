import ArgumentParser
import Testing

@testable import EvenkeelCommands

struct RepeatedOptionTests {
    private static func paths(below path: [String] = []) -> [[String]] {
        let children = TypedCommand(path).subcommands
        return children.isEmpty ? [path] : children.flatMap { paths(below: path + [$0]) }
    }

    private static func value(_ word: String, of option: String) -> String {
        switch option {
        case "--waive": "bare-pod shop/\(word) until 2099-01-01: test"
        case "--pool": "pool=\(word)=1"
        case "--query": "shop/\(word)=up"
        default: "shop/\(word)"
        }
    }

    private func conflicts(_ arguments: [String]) -> [String] {
        RepeatedOptions.conflicts(in: NormalizedArguments(arguments).arguments)
    }

    @Test(arguments: paths()) func `a repeated option keeps all its values, or is refused`(path: [String]) throws {
        let declared = TypedCommand(path).declaredArguments
        #expect(
            Set(TypedCommand(path).options().filter { $0.hasPrefix("--") }).subtracting(declared.compactMap(\.name))
                .isSubset(of: ["--debug", "--log-file", "--version", "--help"])
        )
        let options = declared.filter { $0.kind == "option" }
        func twice(_ name: String, _ words: [String] = ["alpha", "omega"]) -> [String] {
            [name, Self.value(words[0], of: name), "\(name)=\(Self.value(words[1], of: name))"]
        }
        let refused = conflicts(path + options.compactMap(\.name).flatMap { twice($0) }).map {
            String($0.prefix { $0 != " " })
        }
        for name in options.compactMap(\.name) where !refused.contains(name) {
            var arguments =
                path
                + declared.filter { $0.kind == "positional" && (!$0.isOptional || path == ["run"]) }.map { _ in "x" }
            arguments += options.filter { !$0.isOptional }.compactMap(\.name).flatMap { [$0, "x"] }
            let isFault = ["--break", "--repair"].contains(name)
            let words = isFault ? ["hang", "down"] : ["alpha", "omega"]
            arguments += isFault ? words.flatMap { [name, $0] } : twice(name)
            if name == "--query" { arguments += ["--prometheus", "http://localhost"] }
            if path == ["drain"] { arguments.append("--dry-run") }
            if path == ["exec"] { arguments += ["--", "true"] }
            var parsed = ""
            dump(try Evenkeel.parseAsRoot(arguments), to: &parsed)
            // The flags of the policy describe themselves by their declarations, and not by their values.
            if name == "--pool" {
                parsed = "\(try PolicyFlagParser<PlanCommandPolicyFlags>.parse(twice(name)).arguments)"
            }
            #expect(words.allSatisfy { parsed.contains($0) }, "\(name)")
        }
    }

    @Test(arguments: [
        ("plan maintenance -l a=b --selector c=d", "--selector was specified 2 times"),
        ("status --state-dir a --state-dir=b", "--state-dir was specified 2 times"),
        ("--context a doctor --context b", "--context was specified 2 times"),
        ("history -o json -o text", "--output was specified 2 times"),
        ("--log-file a --log-file b", "--log-file was specified 2 times"),
        ("run p --input A=1 --input B=1 --input A=2", "--input sets A more than once"),
        ("history note x --excluded --no-excluded", "--excluded and --no-excluded cannot be used together"),
    ])
    func `a value is also missed under another spelling`(line: String, conflict: String) {
        #expect(conflicts(line.unwrapped).map { $0.prefix { $0 != ":" } } == [conflict[...]])
    }

    @Test(arguments: ["status -o json -o json", "run --quiet p --quiet", "exec --port 1 -- nc --port 2"])
    func `nothing is refused if no value is lost`(line: String) { #expect(conflicts(line.unwrapped) == []) }

    @Test func `a second value ends the command before it does anything`() async throws {
        try await SmallShopSnapshot.with { scratch in
            try await scratch.run(
                "plan maintenance --snapshot shop.json --max-out 1 --max-out 3 --save p.json",
                exits: 64
            )
            .complains("--max-out was specified 2 times")
            #expect(!scratch.has("p.json"))
        }
    }
}
