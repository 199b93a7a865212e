/// A range for a duration, from best case to worst case, in seconds.
package struct EstimatedDurationRange: Hashable, Sendable, Codable {
    package var low: Double
    package var high: Double

    package init(low: Double, high: Double) {
        self.low = low
        self.high = high
    }

    package static let zero = EstimatedDurationRange(low: 0, high: 0)

    package static func + (left: EstimatedDurationRange, right: EstimatedDurationRange) -> EstimatedDurationRange {
        EstimatedDurationRange(low: left.low + right.low, high: left.high + right.high)
    }

    package static func * (range: EstimatedDurationRange, count: Int) -> EstimatedDurationRange {
        EstimatedDurationRange(low: range.low * Double(count), high: range.high * Double(count))
    }
}
