// Tests the parsing of a playbook's uploads, and variable expansion in their paths.
import Config
import Testing

@Suite struct PlaybookUploadTests {
    private static let digest = String(repeating: "0123456789abcDEF", count: 4)

    @Test func `an upload has a file, a target, a digest and a mode with a default, and a step may have several`()
        throws
    {
        let text = """
            name: a
            inputs: {DIR: {}}
            steps:
              - {name: s, upload: {file: a.deb, to: '${DIR}/a.deb', sha256: \(Self.digest), mode: 0755}}
              - {name: t, upload: [{file: /a, to: /b}, {file: c, to: /d, mode: '600'}], run: x, undo: y}
            """
        let steps = try Playbook.load(file: "p.yaml", text: text).steps(for: .worker)
        let full = PlaybookUpload(file: "a.deb", target: "${DIR}/a.deb", sha256: Self.digest.lowercased(), mode: 0o755)
        try #require(steps.first == PlaybookStep(name: "s", uploads: [full]) && steps.count == 2)
        #expect(steps[1].uploads.map(\.mode) == [0o644, 0o600] && steps[1].uploads.map(\.file.text) == ["/a", "c"])
        #expect(steps[1].scripts.map(\.kind) == [.run, .undo])
    }

    @Test(arguments: [
        ("", ""), ("plain", "plain"), ("${A}", "one"), ("x${A}y${B}z", "xoneytwo ${A}z"), ("${NONE}", ""), ("$A", "$A"),
        ("${", "${"), ("${A", "${A"), ("$${A}", "$one"),
    ])
    func `variables are replaced once, and only where they are written in full`(text: String, expected: String) {
        #expect(PlaybookPathTemplate(text).expanded(with: ["A": "one", "B": "two ${A}"]) == expected)
    }
}
