import Execution
import Foundation
import Orders
import Reporting

/// Upgrades what agents of earlier releases have sent. Those counted only Ready pods under the plain keys, and had what
/// clients saw under `felt`.
enum StoredSiteReports {
    private typealias Object = VersionedJSON.Object

    static func report(in text: SignedDocument) throws -> RemoteSiteReport {
        let json = try VersionedJSON.upgraded(text.payload, to: 2) { report in
            report.addMissing(["acceptedOrders": [Any]()])
            report.update("run") { run in
                run.addMissing(["nodesCordoned": 0])
                if run["state"] as? String == "brokenOff" { run["state"] = "crashed" }
            }
            report.update("service") { service in
                copy(["availability": "availability", "coverage": "coverage"], fromFeltOf: &service)
                service.update("objectives") { copy(["availability": "availability", "met": "kept"], fromFeltOf: &$0) }
            }
        }
        return try SignedDocument(payload: json).readUntrusted(RemoteSiteReport.self)
    }

    /// Release 1.1 has the figures inside one of its pages, but the evidence only as pages and a table.
    static func month(in text: SignedDocument) throws -> MonthlySiteReport {
        let json = try VersionedJSON.upgraded(text.payload, to: MonthlySiteReport.version) { month in
            if month["figures"] == nil, let pages = month["pages"] as? [String: [String: String]] {
                let figures = pages["en"]?["withAppendix"].flatMap(RenderedPageReader.figures(in:))
                month["figures"] = try figures.map { try JSONSerialization.jsonObject(with: $0) }
                let evidence = pages.compactMapValues { $0["evidence"] }
                month["renderedEvidence"] = ["pages": evidence, "table": month["evidenceTable"] ?? ""] as Object
            }
            (month["pages"], month["evidenceTable"]) = (nil, nil)
            month.update("figures", upgrade)
        }
        return try SignedDocument(payload: json).readUntrusted(MonthlySiteReport.self)
    }

    private static func upgrade(_ figures: inout Object) {
        figures.update("runs") { run in
            guard run["state"] as? String == "interrupted" else { return }
            run["state"] = run["reason"] as? String == "aborted" ? "aborted" : "paused"
        }
        figures.update("objectives") { objective in
            let keys = ["measured", "afterExclusions", "coverage", "byPods", "byProbes", "secondsSpentBefore"]
            copy(Dictionary(uniqueKeysWithValues: zip(keys, keys)), fromFeltOf: &objective)
            for key in ["burnRates", "spending"] { objective[key] = (objective["felt"] as? Object)?[key] ?? [Any]() }
            guard let outcome = (objective["afterExclusions"] ?? objective["measured"]) as? Object,
                let allowed = outcome["secondsAllowed"] as? Double, let spent = outcome["secondsSpent"] as? Double
            else { return }
            (objective["kept"], objective["availability"]) = (outcome["met"], outcome["availability"])
            objective["counted"] = ["secondsAllowed": allowed, "secondsSpent": spent, "secondsLeft": allowed - spent]
        }
        guard let felt = figures["felt"] as? Object, var workloads = figures["workloads"] as? [Object] else { return }
        figures.update("totals") { $0["mtbf"] = felt["mtbf"] }
        for seen in felt["workloads"] as? [Object] ?? [] {
            let known = workloads.firstIndex { known in
                ["workload", "kind"].allSatisfy { known[$0] as? String == seen[$0] as? String }
            }
            // A workload that only a probe names had no entry.
            if known == nil {
                workloads.append(seen.merging(["budgets": [Any](), "outages": [Any](), "figures": noFigures]) { $1 })
            }
            let shown = seen["figures"] as? Object ?? [:]
            workloads[known ?? workloads.count - 1].update("figures") { own in
                own.merge(shown) { $1 }
                (own["mttr"], own["known"]) = (shown["mttr"], shown["availability"] != nil)
            }
        }
        figures["workloads"] = workloads
    }

    private static var noFigures: Object {
        let keys = [
            "secondsObserved", "secondsUnobserved", "secondsDownPlanned", "secondsBelowBudgetPlanned", "outagesPlanned",
            "outagesUnplanned",
        ]
        return Dictionary(uniqueKeysWithValues: keys.map { ($0, 0) })
    }

    private static func copy(_ keys: [String: String], fromFeltOf object: inout Object) {
        guard let felt = object["felt"] as? Object else { return }
        for (old, new) in keys { object[new] = felt[old] }
    }
}
