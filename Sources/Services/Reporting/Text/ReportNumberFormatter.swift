import ClusterModel

/// Figures as people read them; the same in every form of a report.
package enum ReportNumberFormatter {
    static func duration(_ seconds: Double) -> String {
        DurationFormatter.text(.milliseconds(Int64((seconds * 1000).rounded())))
    }

    /// `61 %`, cut, or `0 %`: how much of the time somebody looked.
    static func coverage(_ share: Double?) -> String { "\(Int64(((share ?? 0) * 100 + 1e-6).rounded(.down))) %" }

    /// `53.4 %`, rounded up: what is spent or failed must not look like less.
    static func fraction(_ share: Double) -> String {
        let tenths = Int64((share * 1000 - 1e-6).rounded(.up))
        return tenths % 10 == 0 ? "\(tenths / 10) %" : "\(tenths / 10).\(tenths % 10) %"
    }

    /// `99.95 %`, up to five decimals, cut and not rounded: what falls short of a target must not look as if it met it.
    package static func percent(_ share: Double?) -> String {
        guard let share else { return "—" }
        // A share that stands for 99.95 % may lie a hair below it.
        let units = Int64((share * 10_000_000 + 1e-6).rounded(.down))
        let digits = String(units % 100_000)
        var decimals = String(repeating: "0", count: 5 - digits.count) + digits
        while decimals.hasSuffix("0") { decimals.removeLast() }
        return decimals.isEmpty ? "\(units / 100_000) %" : "\(units / 100_000).\(decimals) %"
    }

    /// `1`, `1.25`
    static func ratio(_ value: Double) -> String {
        let rounded = (value * 100).rounded() / 100
        return rounded == rounded.rounded() ? "\(Int(rounded))" : "\(rounded)"
    }

    /// `0.84 ms`, `12.3 ms`, `1.52 s`: three digits.
    static func latency(_ seconds: Double) -> String {
        let (value, unit) = seconds < 1 ? (seconds * 1000, "ms") : (seconds, "s")
        let decimals = value < 10 ? 100.0 : value < 100 ? 10 : 1
        let rounded = (value * decimals).rounded() / decimals
        return rounded == rounded.rounded() ? "\(Int(rounded)) \(unit)" : "\(rounded) \(unit)"
    }
}
