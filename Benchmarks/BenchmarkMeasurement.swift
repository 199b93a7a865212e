import Foundation
import Reporting

/// The time and memory that one benchmark task used.
struct BenchmarkMeasurement {
    var name: String
    /// The number of items that the task processed.
    var count: Int
    /// User and system time of the whole process (getrusage).
    var cpuSeconds: Double
    var wallSeconds: Double
    /// The highest resident size during the work, in MiB.
    var peakMemory: Double
    /// The cost of the same task in a baseline implementation, for comparison.
    var beside: Baseline?

    struct Baseline {
        var name: String
        var cpuSeconds: Double
        var wallSeconds: Double
    }

    /// Runs `work` once and measures it.
    static func measuring(
        _ name: String,
        count: Int,
        _ work: () async throws -> Void
    ) async throws -> BenchmarkMeasurement {
        ProcessResourceUsage.resetPeakMemory()
        let clock = ContinuousClock()
        let (start, cpu) = (clock.now, ProcessResourceUsage.cpuSeconds)
        try await work()
        return BenchmarkMeasurement(
            name: name,
            count: count,
            cpuSeconds: ProcessResourceUsage.cpuSeconds - cpu,
            wallSeconds: start.duration(to: clock.now) / .seconds(1),
            peakMemory: ProcessResourceUsage.peakMemory
        )
    }

    func withBaseline(_ other: BenchmarkMeasurement) -> BenchmarkMeasurement {
        var figure = self
        figure.beside = Baseline(name: other.name, cpuSeconds: other.cpuSeconds, wallSeconds: other.wallSeconds)
        return figure
    }

    static func table(of figures: [BenchmarkMeasurement]) -> String {
        var table = TextTable([
            .left("WHAT"), .right("COUNT"), .right("CPU S"), .right("WALL S"), .right("PER S"), .right("PEAK MIB"),
            .right("CPU RATIO"), .right("WALL RATIO"), .left("BESIDE"),
        ])
        for figure in figures {
            let peer = figure.beside
            let cells = [
                figure.name, "\(figure.count)", decimal(figure.cpuSeconds), decimal(figure.wallSeconds),
                "\(Int(Double(figure.count) / max(figure.wallSeconds, 1e-9)))", decimal(figure.peakMemory),
                peer.map { decimal(figure.cpuSeconds / max($0.cpuSeconds, 1e-9)) } ?? "",
                peer.map { decimal(figure.wallSeconds / max($0.wallSeconds, 1e-9)) } ?? "", peer?.name ?? "",
            ]
            table.add(cells.map { TextTable.Cell($0) })
        }
        return table.render(color: false)
    }

    private static func decimal(_ value: Double) -> String { String(format: "%.2f", value) }
}

/// The CPU and memory usage of this process, as reported by the kernel.
enum ProcessResourceUsage {
    static var cpuSeconds: Double {
        var usage = rusage()
        getrusage(RUSAGE_SELF.rawValue, &usage)
        let seconds = { (time: timeval) in Double(time.tv_sec) + Double(time.tv_usec) / 1e6 }
        return seconds(usage.ru_utime) + seconds(usage.ru_stime)
    }

    /// Resets the peak to the current size by writing 5 to `clear_refs`; see proc(5). On other systems, the peak covers
    /// the whole process so far.
    static func resetPeakMemory() {
        try? Data("5".utf8).write(to: URL(fileURLWithPath: "/proc/self/clear_refs"))
    }

    /// The peak resident memory, in MiB.
    static var peakMemory: Double {
        let status = (try? String(contentsOfFile: "/proc/self/status", encoding: .utf8)) ?? ""
        if let line = status.split(separator: "\n").first(where: { $0.hasPrefix("VmHWM:") }),
            let kibibytes = line.split(separator: " ").compactMap({ Double($0) }).first
        {
            return kibibytes / 1024
        }
        var usage = rusage()
        getrusage(RUSAGE_SELF.rawValue, &usage)
        return Double(usage.ru_maxrss) / 1024
    }
}
