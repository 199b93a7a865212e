import Foundation

/// The forms in which programs print a secret.
enum SecretForms {
    /// A shorter part of base64 would also mask other text.
    private static let minBase64Length = 6

    static func all(of secret: String) -> [String] {
        // Ansible's JSON can hold the JSON that a command has printed.
        let json = jsonForms(of: secret)
        return [secret] + json + json.flatMap(jsonForms) + shellForms(of: secret) + urlForms(of: secret)
            + base64Forms(of: secret)
    }

    private static let shortEscapes: [Unicode.Scalar: String] = [
        "\\": #"\\"#, "\n": #"\n"#, "\r": #"\r"#, "\t": #"\t"#,
    ]

    /// Encoders differ: Python also escapes all that is not ASCII, Go the characters of HTML, and PHP the slash.
    private static func jsonForms(of text: String) -> [String] {
        let choices: [(Unicode.Scalar) -> Bool] = [{ _ in false }, { !$0.isASCII }, "<>&".unicodeScalars.contains]
        let forms = choices.map { isEscaped in
            text.unicodeScalars.map { scalar -> String in
                if let short = scalar == "\"" ? #"\""# : shortEscapes[scalar] { return short }
                guard scalar.value < 0x20 || isEscaped(scalar) else { return String(scalar) }
                return scalar.utf16.map { String(format: #"\u%04x"#, $0) }.joined()
            }.joined()
        }
        return Array(Set(forms + forms.map { $0.replacing("/", with: #"\/"#) }))
    }

    /// The forms of `set -x` in bash and BusyBox, of `printf %q`, of `export -p`, and of YAML in single quotes.
    private static func shellForms(of text: String) -> [String] {
        func escaping(_ special: String) -> String {
            text.unicodeScalars.map { special.unicodeScalars.contains($0) ? "\\\($0)" : "\($0)" }.joined()
        }
        let dollarQuoted = text.unicodeScalars.map { $0 == "'" ? #"\'"# : shortEscapes[$0] ?? String($0) }.joined()
        let octal = dollarQuoted.utf8.map { $0 < 0x80 ? String(Unicode.Scalar($0)) : "\\\(String($0, radix: 8))" }
            .joined()
        let betweenApostrophes = text.unicodeScalars.split(separator: "'", omittingEmptySubsequences: false)
            .map { String($0) }
        return [#"'\''"#, #"'"'"'"#, "''"].map { betweenApostrophes.joined(separator: $0) }
            + [dollarQuoted, octal, escaping(#" !"$&'()*,;<>?[\]^`{|}"#), escaping(#""$\`"#)]
    }

    private static func urlForms(of text: String) -> [String] {
        var forms: [String] = []
        for kept in ["-._~", "-._~/", "-._~!*'()", "-._*"] {
            for format in ["%%%02X", "%%%02x"] {
                let form = text.utf8.map { byte -> String in
                    let character = Character(Unicode.Scalar(byte))
                    let isKept =
                        character.isASCII && (character.isLetter || character.isNumber || kept.contains(character))
                    return isKept ? String(character) : String(format: format, byte)
                }.joined()
                forms += [form, form.replacing("%20", with: "+")]
            }
        }
        return forms
    }

    /// Within a longer text, such as `user:secret`, the letters depend on the secret's offset.
    private static func base64Forms(of text: String) -> [String] {
        let bytes = Array(text.utf8)
        var forms = [bytes, bytes + [0x0A]].map { Data($0).base64EncodedString() }
        for offset in 0..<3 {
            let letters = Data(Array(repeating: 0, count: offset) + bytes).base64EncodedString()
            forms.append(String(letters.prefix((offset + bytes.count) * 8 / 6).dropFirst((offset * 8 + 5) / 6)))
        }
        // The program `base64` breaks its lines after 76 letters.
        forms += forms.prefix(2).flatMap { form in
            stride(from: 0, to: form.count, by: 76).map { String(form.dropFirst($0).prefix(76)) }
        }
        return (forms + forms.map { $0.replacing("+", with: "-").replacing("/", with: "_") }).filter {
            $0.count >= minBase64Length
        }
    }
}
