import Availability
import ClusterModel

/// The figures of one or more workloads in a period, as an objective counts them.
struct CountedTime {
    var tally = AvailabilityTotals()
    /// How long the workloads existed. The allowed downtime is a share of this time.
    var lifetime = Duration.zero
    /// The observed and the possible time before any exclusion, because a note does not change what was observed.
    private var original = AvailabilityTotals()

    var coverage: Double? { original.coverage }

    init() {}

    init(_ tally: AvailabilityTotals, lifetime: Duration) {
        (self.tally, self.lifetime, original) = (tally, lifetime, tally)
    }

    static func + (left: CountedTime, right: CountedTime) -> CountedTime {
        var sum = CountedTime(left.tally + right.tally, lifetime: left.lifetime + right.lifetime)
        sum.original = left.original + right.original
        return sum
    }
}
