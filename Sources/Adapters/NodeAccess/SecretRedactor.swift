import Support

/// Removes secrets and colour codes from the output of scripts.
struct SecretRedactor: Sendable {
    private let secrets: [[UInt8]]
    let maxSecretBytes: Int

    init(_ secrets: [String]) {
        self.secrets = Set(secrets.filter { !$0.isEmpty }.flatMap(SecretForms.all)).map { Array($0.utf8) }
        maxSecretBytes = self.secrets.map(\.count).max() ?? 0
    }

    /// For output that is masked line by line: each line of a secret counts as a secret of its own.
    init(linesOf secrets: [String]) {
        self.init(secrets.flatMap { $0.split(whereSeparator: \.isNewline).map(String.init) })
    }

    /// Returns the bytes in `range` as text, with secrets masked. A secret is masked even if only a part of it lies in
    /// the range.
    func text(of bytes: [UInt8], in range: Range<Int>) -> String {
        let text = masked(bytes, in: range)
        guard text.utf8.contains(0x1B) else { return text }
        // A colour code can stand in the middle of a secret, as in the output of `grep --color`.
        let plain = Array(TerminalSafeText.withoutEscapeSequences(text).utf8)
        return masked(plain, in: plain.indices)
    }

    private func masked(_ bytes: [UInt8], in range: Range<Int>) -> String {
        if secrets.isEmpty { return String(decoding: bytes[range], as: UTF8.self) }
        let isSecret = secretPositions(bytes)
        var shown: [UInt8] = []
        for index in range {
            if !isSecret[index] {
                shown.append(bytes[index])
            } else if index == range.lowerBound || !isSecret[index - 1] {
                shown.append(contentsOf: "•••".utf8)
            }
        }
        return String(decoding: shown, as: UTF8.self)
    }

    private func secretPositions(_ bytes: [UInt8]) -> [Bool] {
        var marks = [Bool](repeating: false, count: bytes.count)
        for secret in secrets where secret.count <= bytes.count {
            for start in 0...(bytes.count - secret.count)
            where bytes[start] == secret[0] && bytes[start...].starts(with: secret) {
                for index in start..<(start + secret.count) { marks[index] = true }
            }
        }
        return marks
    }
}
