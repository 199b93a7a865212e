import ClusterModel
import Rollout

/// The answer of HAProxy to `show stat` (management.txt, section 9.1).
struct HAProxyServerTable {
    /// The values of each row by the name of their column. The key is `BACKEND/SERVER`.
    private let rows: [String: [Substring: Substring]]

    /// With `fall 1`, the status does not show that the first check is still to come. So a server must stay UP for this
    /// many seconds. HAProxy checks every 2 seconds by default.
    private static let secondsUntilChecked = 10
    /// An empty result belongs to a server that follows the checks of another one, or that has only an agent.
    private static let checksWithoutFailure: Set<Substring> = [
        "L4OK", "L6OK", "L7OK", "L7OKC", "PROCOK", "INI", "UNK", "",
    ]

    /// Returns nil if the lines have no table.
    init?(_ lines: [Substring]) {
        guard let start = lines.firstIndex(where: { $0.hasPrefix("# pxname,svname,") }) else { return nil }
        let columns = lines[start].dropFirst(2).split(separator: ",", omittingEmptySubsequences: false)
        var rows: [String: [Substring: Substring]] = [:]
        for line in lines[(start + 1)...] {
            let values = Self.values(in: line)
            guard values.count > 2 else { continue }
            rows["\(values[0])/\(values[1])"] = Dictionary(zip(columns, values)) { first, _ in first }
        }
        self.rows = rows
    }

    /// HAProxy puts a value in quotes if it has a comma, as the text of a failed check can.
    private static func values(in line: Substring) -> [Substring] {
        var isQuoted = false
        return line.split(omittingEmptySubsequences: false) { character in
            if character == "\"" { isQuoted.toggle() }
            return character == "," && !isQuoted
        }
    }

    /// Returns nil if HAProxy has no such server.
    ///
    /// A backup server works when it is UP, because it gets the users as soon as the other servers have left.
    func answer(for server: String) -> ServiceObservation.Answer? {
        guard let row = rows[server], let status = row["status"] else { return nil }
        // A star marks a check that is in progress. The result behind it is that of the check before.
        let check = row["check_status", default: ""].drop { $0 == "*" || $0 == " " }
        let shown = check.isEmpty ? String(status) : "\(status) (\(check))"
        let failure = ServiceObservation.Answer.fails("HAProxy reports \(shown)")
        let unfinished = ServiceObservation.Answer.noData(
            "HAProxy is still running its health checks and currently reports \(shown)"
        )
        if !Self.checksWithoutFailure.contains(check) { return failure }
        // The status is `DOWN 1/2` while the checks pass, until the server has risen.
        if status.hasPrefix("DOWN") { return status.contains("/") || check == "INI" ? unfinished : failure }
        // A server without checks never gets a result, so it counts as working while it gets users.
        guard status.hasPrefix("UP") || status == "no check" else { return failure }
        if row["weight"] == "0" { return .fails("the server's weight in HAProxy is 0") }
        // Right after `state ready`, the status is `UP 1/3`, with the result of a check from before the maintenance.
        if status.contains("/") || check == "INI" || check == "UNK" { return unfinished }
        let secondsUp = row["lastchg"].flatMap { Int($0) } ?? .max
        return row["check_fall"] == "1" && secondsUp < Self.secondsUntilChecked ? unfinished : .works
    }
}
