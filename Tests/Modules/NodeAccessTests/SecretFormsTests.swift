import Testing

@testable import NodeAccess

struct SecretFormsTests {
    /// Python and bash have printed these forms of the secret.
    @Test(arguments: [
        (#"Zq7\"x \u00fc/&9Wv"#, "•••"),
        (#"Zq7\\\"x \\u00fc/&9Wv"#, "•••"),
        (#"Zq7%22x%20%C3%BC/%269Wv"#, "•••"),
        (#"Zq7%22x+%C3%BC%2F%269Wv"#, "•••"),
        (#"WnE3Inggw7wvJjlXdg=="#, "•••"),
        (#"Zq7\"x\ ü/\&9Wv"#, "•••"),
        (#"b3BzOlpxNyJ4IMO8LyY5V3Y="#, "b3BzOl•••Y="),

    ])
    func `an encoded secret is masked`(printed: String, shown: String) {
        let bytes = Array(printed.utf8)
        #expect(SecretRedactor([#"Zq7"x ü/&9Wv"#]).text(of: bytes, in: bytes.indices) == shown)
    }
}
