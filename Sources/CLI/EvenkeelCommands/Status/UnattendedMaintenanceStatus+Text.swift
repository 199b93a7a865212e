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
        texts += problems.sorted { $0.key < $1.key }.map { "\($0.key): its window is open, but \($0.value)" }
        if let pausedBy {
            texts.append("paused by \(pausedBy): nothing starts until `evenkeel resume` or `evenkeel abort`")
        }
        if undeliveredNotices > 0 {
            texts.append("\(undeliveredNotices.counted("notice")) could not be delivered to a hook yet")
        }
        let lastCheckText =
            lastCheck == nil ? "" : ", last check \(moment(lastCheck))\(isStale ? ": is the service running?" : "")"
        return ["Unattended maintenance\(lastCheckText)"]
            + texts.flatMap { TextWrapper.lines($0, width: style.textWidth, first: "    ", rest: "        ") }
    }

}
