import Config
import TestSupport
import Testing

@Suite struct PlaybookScriptTests {
    static let hostile = [
        "", " ", "'", "''", "'\\''", "\"", "\\", "\\\\'", "$(touch /tmp/x)", "`id`", "${HOME}", "$$", "!!", "a\nb",
        "\n", "\n\n", "ends in newline\n", "a\r\nb", "\t", "*", "~", "#", ";", "&", "|", "> /dev/null", "--", "-n",
        "%s", "}", "EOF", "'; exit 7; '", "\u{1}\u{7f}\u{80}\u{81}\u{88}", "\u{101}", "日本語 🚢", "e\u{301}",
        "\u{202e}abc", "\u{feff}x",
    ]

    private func run(
        _ script: String,
        _ environment: [String: String] = [:],
        shell: [String] = ["sh"]
    ) throws
        -> (text: String, errors: String, code: Int32)
    {
        let text = try RemoteScriptRenderer.render(script, environment: environment, timeout: .seconds(60))
        return try ShellSandbox().run(["PATH=/usr/bin:/bin"] + shell + ["-s"], input: text)
    }

    @Test(arguments: ShellSandbox.shells)
    func `hostile and random values arrive byte for byte`(shell: [String]) throws {
        var random = SplitMix(seed: 1)
        let values = Self.hostile + (0..<320).map { _ in random.text() }
        let names = Dictionary(uniqueKeysWithValues: values.enumerated().map { ("V\($0)", $1) })
        let result = try run("printenv" + values.indices.map { " V\($0)" }.joined(), names, shell: shell)
        #expect(Array(result.text.utf8) == values.flatMap { Array($0.utf8) + [0x0A] })
        #expect(result.errors.isEmpty && result.code == 0)
    }

    @Test(arguments: ShellSandbox.shells)
    func `a script arrives as it was written`(shell: [String]) throws {
        let script = """
            printf '%s\\n' "it's" 'a "b"' "$A" `echo c` $(echo d)
            cat <<'X'
            $A 'x' \\n
            X
            """
        #expect(try run(script, ["A": "$(id)"], shell: shell).text == "it's\na \"b\"\n$(id)\nc\nd\n$A 'x' \\n\n")
    }

    @Test(arguments: ShellSandbox.shells)
    func `a truncated script runs nothing`(shell: [String]) throws {
        let script = try RemoteScriptRenderer.render("echo ran", environment: ["A": "x'y"], timeout: .seconds(5))
        let text = ScriptMark(random: 7).enclosing(script)
        let ends = stride(from: 0, to: text.utf8.count - 1, by: 7).map { $0 } + [text.utf8.count - 2]
        for end in ends {
            let cut = String(decoding: Array(text.utf8.prefix(end)), as: UTF8.self)
            #expect(try ShellSandbox().run(shell + ["-s"], input: cut).text.isEmpty, "cut at \(end)")
        }
    }

    @Test(arguments: ShellSandbox.shells)
    func `a script stops at its first failing command, and its exit code is the shell's`(shell: [String]) throws {
        let result = try run("echo one\nfalse\necho two", shell: shell)
        #expect(result.text == "one\n" && result.code == 1)
        for code: Int32 in [0, 1, 3, 42, 255] { #expect(try run("exit \(code)", shell: shell).code == code) }
    }

    @Test func `a script reads nothing on its standard input`() throws {
        #expect(try run("cat; echo end").text == "end\n")
    }

    @Test func `a script has the sbin folders in its PATH`() throws {
        let folders = try run("printf '%s' \"$PATH\"").text.split(separator: ":").map(String.init)
        #expect(folders == ["/usr/bin", "/bin", "/usr/local/sbin", "/usr/local/bin", "/usr/sbin", "/sbin"])
    }

    @Test func `no value appears in the arguments of a process`() throws {
        let script = "tr '\\0' ' ' </proc/$$/cmdline; echo; tr '\\0' ' ' </proc/$PPID/cmdline"
        let result = try run(script, ["TOKEN": "hunter2"])
        #expect(result.text.contains("sh -ec tr"))
        #expect(!result.text.contains("hunter2"))
    }

    @Test func `invalid variable names, NUL characters and oversized texts are rejected`() {
        func refusal(_ script: String, _ environment: [String: String] = [:]) -> PlaybookScriptError? {
            do { _ = try RemoteScriptRenderer.render(script, environment: environment, timeout: .seconds(1)) } catch {
                return error
            }
            return nil
        }
        #expect(refusal("x", ["x": "v", "_A9": "v"]) == nil)
        for name in ["9A", "A-B", "A B", "", "Ä"] { #expect(refusal("x", [name: "v"]) == .badName(name)) }
        #expect(refusal("x", ["A": "a\0"]) == .containsNUL("variable A") && refusal("a\0") == .containsNUL("script"))
        let long = String(repeating: "x", count: RemoteScriptRenderer.maxTextBytes + 1)
        #expect(refusal("x", ["A": long]) == .tooLong("variable A", bytes: long.count))
        #expect(refusal(long) == .tooLong("script", bytes: long.count))
    }

    @Test func `a script and a value of the maximum length run`() throws {
        let long = String(repeating: "'", count: RemoteScriptRenderer.maxTextBytes)
        let script = "printf %s \"${#A}\" #" + String(repeating: "x", count: RemoteScriptRenderer.maxTextBytes - 20)
        #expect(try run(script, ["A": long]).text == "\(RemoteScriptRenderer.maxTextBytes)")
    }

    @Test func `sudo is invoked without a password prompt`() {
        #expect(RemoteScriptRenderer.shellCommand(.no) == ("sh -s", ""))
        #expect(RemoteScriptRenderer.shellCommand(.sudo) == ("sudo -n sh -s", ""))
    }
}

extension SplitMix {
    /// Random text of up to 60 scalars: mostly shell metacharacters, and otherwise any scalar except NUL.
    fileprivate mutating func text() -> String {
        let signs = Array("'\"\\$`(){}[]<>|&;#~*?!= \t\n\r%-aE0".unicodeScalars)
        var text = String.UnicodeScalarView()
        for _ in 0..<Int(next() % 60) {
            if next() % 4 > 0 {
                text.append(signs[Int(next() % UInt64(signs.count))])
            } else if let scalar = Unicode.Scalar(UInt32(next() % 0x10FFFF) + 1) {
                text.append(scalar)
            }
        }
        return String(text)
    }
}
