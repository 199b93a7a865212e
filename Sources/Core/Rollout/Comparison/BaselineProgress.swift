/// How far this process has come with the baseline.
struct BaselineProgress: Sendable {
    private(set) var isRecorded = false
    /// The nodes that the baseline still lacks. Empty until they are chosen.
    private(set) var nodesToMeasure: [String] = []

    mutating func plan(_ nodes: [String]) { nodesToMeasure = nodes }

    mutating func recordMeasurement(of node: String) { nodesToMeasure.removeAll { $0 == node } }

    mutating func finish() { isRecorded = true }
}
