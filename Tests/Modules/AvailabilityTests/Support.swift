import Availability
import ClusterModel

typealias HealthStep = HealthTimeline.DataPoint

/// The start of an observation gap. The last known state is down.
func gapStart(_ second: Int64) -> HealthStep { step(second, 0, 1, observed: false) }

func step(_ second: Int64, _ healthy: Int, _ wanted: Int, observed: Bool = true) -> HealthStep {
    HealthStep(at: moment(second), healthy: healthy, wanted: wanted, observed: observed)
}

func span(_ start: Int64, _ end: Int64) -> TimeRange { TimeRange(from: moment(start), to: moment(end)) }

func outage(_ start: Int64, _ end: Int64, _ down: Int64, isOver: Bool = true) -> Outage {
    Outage(start: moment(start), end: moment(end), downtime: .seconds(down), isOver: isOver)
}

func moment(_ second: Int64) -> Instant { Instant(milliseconds: second * 1000) }
