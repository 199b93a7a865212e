import ClusterModel
import Execution
import Operations
import Reporting

extension UnattendedMaintenanceStatus {
    func lines(_ style: TextLayoutOptions, now: Instant) -> [String] {
        func moment(_ text: String?) -> String {
            text.flatMap { Instant(text: $0) }.map { style.clock.shortTime($0, now: now) } ?? "never"
        }
        var texts = entries.map {
            "\($0.name): last window \($0.outcome.text) (\(moment($0.at))): \($0.text). Last success: \(moment($0.lastSuccess))"
        }
        texts += problems.sorted { $0.key < $1.key }.map { "\($0.key): scheduled maintenance is blocked: \($0.value)" }
        if let pausedBy {
            texts.append(
                "paused by \(pausedBy): no maintenance will start until you run `evenkeel resume` or `evenkeel abort`"
            )
        }
        if undeliveredNotices > 0 {
            texts.append("hook delivery is still pending for \(undeliveredNotices.counted("notice"))")
        }
        let lastCheckText =
            lastCheck == nil
            ? ""
            : ", last active \(moment(lastCheck))\(isStale ? ", which is longer ago than expected; check that `evenkeel maintain` or `evenkeel agent` is still running" : "")"
        return ["Unattended maintenance\(lastCheckText)"]
            + texts.flatMap { TextWrapper.lines($0, width: style.textWidth, first: "    ", rest: "        ") }
    }

}
