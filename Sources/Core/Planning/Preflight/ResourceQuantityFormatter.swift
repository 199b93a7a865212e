import ClusterModel
import PlanModel

/// Formats resource amounts and time estimates for display.
enum ResourceQuantityFormatter {
    static func text(_ amount: Int64, of resource: String) -> String {
        switch resource {
        case "cpu": "\(decimal(amount, unit: 1000)) cores"
        case "memory", "ephemeral-storage": "\(bytes(amount)) of \(resource)"
        case "pods": amount == 1 ? "1 pod" : "\(amount) pods"
        case _ where resource.hasPrefix(Volume.capacityKeyPrefix): "\(bytes(amount)) of \(resource)"
        case _ where amount == 1 && resource.hasPrefix("volumes "): "1 volume\(resource.dropFirst("volumes".count))"
        default: "\(amount) \(resource)"
        }
    }

    /// Formats a time range, such as `2 min to 12 min 30 s`.
    static func text(_ time: EstimatedDurationRange) -> String {
        let (low, high) = (duration(time.low), duration(time.high))
        return low == high ? low : "\(low) to \(high)"
    }

    static func duration(_ seconds: Double) -> String {
        DurationFormatter.text(.seconds(seconds.rounded()))
    }

    private static func bytes(_ amount: Int64) -> String {
        if amount >= 1 << 30 { return "\(decimal(amount, unit: 1 << 30)) GiB" }
        if amount >= 1 << 20 { return "\(decimal(amount, unit: 1 << 20)) MiB" }
        return "\(amount) bytes"
    }

    /// Formats with at most two decimals. Rounds up, so that a small shortage is never shown as 0.
    private static func decimal(_ amount: Int64, unit: Int64) -> String {
        let whole = amount / unit
        let hundredths = (amount % unit * 100 + unit - 1) / unit
        if hundredths == 0 { return "\(whole)" }
        if hundredths == 100 { return "\(whole + 1)" }
        if hundredths % 10 == 0 { return "\(whole).\(hundredths / 10)" }
        return hundredths < 10 ? "\(whole).0\(hundredths)" : "\(whole).\(hundredths)"
    }
}
