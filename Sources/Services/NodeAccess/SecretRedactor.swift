/// Replaces secrets in the output of scripts.
struct SecretRedactor: Sendable {
    private let secrets: [[UInt8]]
    let maxSecretBytes: Int

    init(_ secrets: [String]) {
        self.secrets = secrets.filter { !$0.isEmpty }.map { Array($0.utf8) }
        maxSecretBytes = self.secrets.map(\.count).max() ?? 0
    }

    /// Returns the bytes in `range` as text, with secrets masked. A secret is masked even if only a part of it lies in
    /// the range.
    func text(of bytes: [UInt8], in range: Range<Int>) -> String {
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
            for start in 0...(bytes.count - secret.count) where bytes[start...].starts(with: secret) {
                for index in start..<(start + secret.count) { marks[index] = true }
            }
        }
        return marks
    }
}
