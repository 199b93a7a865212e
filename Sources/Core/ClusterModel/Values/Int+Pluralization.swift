extension Int {
    /// The number followed by the noun in singular or plural: `1 pod`, `2 pods`.
    package func counted(_ noun: String) -> String { self == 1 ? "1 \(noun)" : "\(self) \(noun)s" }
}
