// Measures and prints the resource usage of SSH clients.
import Foundation

/// The SSH operation that is measured.
enum MeasuredSSHOperation: String {
    case first = "first connection, 1 command"
    case reused = "commands, reused"
    case push = "upload"

    /// The unit of work for which CPU seconds are reported.
    var unit: String { self == .push ? "GB" : "1,000" }
}

/// A row of the result table.
struct SSHBenchmarkRow {
    var who: String
    var work: MeasuredSSHOperation
    var count: Int
    /// The number of failed targets. 1 if the client reports only that it failed.
    var failed: Int
    var cost: SSHResourceUsage.UsageDelta
    var units: Double
    var peak: Double?

    private var perUnit: Double { cost.cpu / units }

    static func showHeader() {
        print(
            line(
                "who",
                "what",
                "targets",
                "failed",
                "CPU s",
                "CPU s per unit",
                "wall s",
                "peak RSS",
                "servers' CPU s",
                ""
            )
        )
    }

    func show(besides rows: [MeasuredSSHOperation: SSHBenchmarkRow]) {
        let ratio = rows[work].map { String(format: "%.2f times %@", perUnit / $0.perUnit, $0.who) }
        print(
            Self.line(
                who,
                work.rawValue,
                "\(count)",
                "\(failed)",
                Self.decimal(cost.cpu),
                "\(Self.decimal(perUnit)) per \(work.unit)",
                Self.decimal(cost.wall),
                peak.map { String(format: "%.1f MiB", $0) } ?? "-",
                cost.servers.map(Self.decimal) ?? "-",
                ratio ?? ""
            )
        )
        // Flush, so that each line shows up at once when the output is piped.
        fflush(nil)
    }

    private static func decimal(_ value: Double) -> String { String(format: "%.2f", value) }

    private static func line(_ cells: String...) -> String {
        let widths = [20, 28, 8, 7, 8, 17, 8, 10, 15, 0]
        return zip(cells, widths).map { $0.padding(toLength: max($0.count, $1), withPad: " ", startingAt: 0) }
            .joined(separator: " ").trimmingCharacters(in: .whitespaces)
    }
}

/// The resources that a client and its servers have used so far.
struct SSHResourceUsage {
    /// The difference between two usage samples.
    struct UsageDelta {
        var cpu: Double
        var wall: Double
        /// CPU seconds of the servers, in steps of 0.01 s. Nil if the benchmark did not start the servers.
        var servers: Double?

        static func - (left: UsageDelta, right: UsageDelta) -> UsageDelta {
            UsageDelta(
                cpu: left.cpu - right.cpu,
                wall: left.wall - right.wall,
                servers: zip(left.servers, right.servers)
            )
        }

        private static func zip(_ left: Double?, _ right: Double?) -> Double? {
            guard let left, let right else { return nil }
            return left - right
        }
    }

    private let cost: UsageDelta
    let peakMebibytes: Double

    /// Returns the usage of this process.
    static func own(_ site: SSHBenchmarkTargets) -> SSHResourceUsage { SSHResourceUsage(RUSAGE_SELF.rawValue, site) }

    /// Returns the usage of the child processes that have ended.
    static func children(_ site: SSHBenchmarkTargets) -> SSHResourceUsage {
        SSHResourceUsage(RUSAGE_CHILDREN.rawValue, site)
    }

    private init(_ who: Int32, _ site: SSHBenchmarkTargets) {
        var usage = rusage()
        getrusage(__rusage_who_t(who), &usage)
        let seconds = { (time: timeval) in Double(time.tv_sec) + Double(time.tv_usec) / 1e6 }
        cost = UsageDelta(
            cpu: seconds(usage.ru_utime) + seconds(usage.ru_stime),
            wall: ProcessInfo.processInfo.systemUptime,
            servers: site.serverID.flatMap(Self.cpuSecondsWithChildren)
        )
        peakMebibytes = Double(usage.ru_maxrss) / 1_024
    }

    /// Returns the CPU seconds of a process and its ended children: fields 14 to 17 of proc_pid_stat(5).
    private static func cpuSecondsWithChildren(_ id: Int32) -> Double? {
        guard let text = try? String(contentsOfFile: "/proc/\(id)/stat", encoding: .utf8),
            let end = text.lastIndex(of: ")")
        else { return nil }
        let fields = text[end...].split(separator: " ").dropFirst().compactMap { Double($0) }
        // Field 3, the state, is not a number and was dropped above.
        guard fields.count > 13 else { return nil }
        return fields[10..<14].reduce(0, +) / Double(sysconf(Int32(_SC_CLK_TCK)))
    }

    static func - (left: SSHResourceUsage, right: SSHResourceUsage) -> UsageDelta { left.cost - right.cost }
}
