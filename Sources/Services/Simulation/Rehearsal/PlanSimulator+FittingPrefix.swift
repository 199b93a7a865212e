import Planning

/// The first waves of a plan, for a window that is too short for all of it.
package struct WavesFittingMaintenanceWindow: Sendable, Hashable, Encodable {
    /// The last wave.
    package var wave: Int
    package var nodes: Int
    /// The share of nights in which these waves are done in time.
    package var finishRate: Double

    private enum CodingKeys: String, CodingKey {
        case wave, nodes
        case finishRate = "fits"
    }
}

extension PlanSimulator {
    /// So many nights may come to their end too late.
    private static let maxLateFraction = 0.05

    /// The most waves that hardly ever take longer than the window; nil where that is not one, or all.
    ///
    /// - Parameters:
    ///   - window: seconds.
    ///   - count: how many nights are played for each part that is tried.
    package func fittingPrefix(within window: Double, runs count: Int) async -> WavesFittingMaintenanceWindow? {
        progress.begin("looking for the part that is done in time", of: 0)
        var (low, high) = (0, plan.waves.count)
        var best: WavesFittingMaintenanceWindow?
        while high - low > 1 {
            let middle = (low + high) / 2
            let wave = plan.waves[middle - 1].number
            let results = await simulateRuns(count, until: wave)
            let lengths = results.compactMap(\.duration)
            if Double(lengths.count { $0 > window }) > Double(count) * Self.maxLateFraction {
                high = middle
                continue
            }
            low = middle
            best = WavesFittingMaintenanceWindow(
                wave: wave,
                nodes: Set(plan.waves.prefix(middle).flatMap(\.nodes)).count,
                finishRate: Double(lengths.count { $0 <= window }) / Double(count)
            )
        }
        return best
    }

    /// Whether a window is too short for the whole plan in more than a few nights.
    package static func isWindowTooShort(_ window: Double, for results: [SimulatedRun]) -> Bool {
        Double(results.count { $0.duration ?? 0 > window }) > Double(results.count) * maxLateFraction
    }
}
