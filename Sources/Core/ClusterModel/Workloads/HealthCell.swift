/// One value about health in the table that `kubectl get` prints, such as `HEALTH green`.
package struct HealthCell: Hashable, Sendable {
    /// The object of the row, as `KIND NAMESPACE/NAME`.
    package var object: String
    package var column: String
    package var value: String

    /// Nil if the column is not about health.
    package init?(object: String, column: String, value: String) {
        let name = column.lowercased().filter(\.isLetter)
        func mentions(_ word: String) -> Bool { name.indices.contains { name[$0...].hasPrefix(word) } }
        guard Self.healthWords.contains(where: mentions), !Self.negatedWords.contains(where: mentions) else {
            return nil
        }
        (self.object, self.column, self.value) = (object, column.uppercased(), value)
    }

    private static let healthWords = ["health", "status", "state", "phase", "ready", "available", "robustness", "sync"]
    /// In a column with one of these words, a higher number is worse.
    private static let negatedWords = ["unhealthy", "unready", "unavailable", "notready", "outofsync", "lastsync"]
    private static let goodValues: Set<String> = [
        "green", "healthy", "health_ok", "ok", "ready", "running", "true", "online", "synced",
    ]
    /// The words with which owners say that copies of their data are missing.
    static let badValues = [
        "red", "yellow", "degraded", "faulted", "failed", "unhealthy", "rebuilding", "recovering", "health_warn",
        "health_err",
    ]
    /// Longhorn attaches and detaches a volume with its pod, and does not know the robustness of a detached one.
    private static let neutralValues: [String: Set<String>] = [
        "STATE": ["attached", "detached"], "ROBUSTNESS": ["unknown"],
    ]

    /// Identifies the cell among those of all objects.
    package var key: String { "\(object) \(column)" }

    /// True if the value gives no reason to wait, whatever the cell showed before.
    package var isGood: Bool { isHealthy || Self.neutralValues[column]?.contains(value.lowercased()) == true }

    package var isHealthy: Bool { Self.goodValues.contains(value.lowercased()) }

    package var isBad: Bool { Self.isBad(value) }

    package static func isBad(_ value: String) -> Bool { badValues.contains(value.lowercased()) }

    package var text: String { "\(object) shows \(column) \u{201C}\(value)\u{201D}" }

    /// True if the value is good, the same as before, or a count that is at least as high as before.
    ///
    /// - Parameter before: the earlier value. Nil if it was good, or if the object is new.
    package func isAsGood(as before: String?) -> Bool {
        if isGood || value == before { return true }
        guard let count = Self.count(in: value) else { return false }
        return count >= before.flatMap(Self.count) ?? 0
    }

    /// Reads the first number of `3` or `2/3`.
    private static func count(in value: String) -> Int? { Int(value.prefix { $0 != "/" }) }
}
