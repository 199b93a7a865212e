import ClusterModel
import Rollout

/// The expected figures of reports about one node or one app. Figures common to all reports come from the full report.
extension ReferenceCalculation {
    /// - Parameter node: a node in the run's plan.
    func figures(ofNode node: String, from start: Int64, to end: Int64) -> [String: Double] {
        var own = self
        own.nodeTimelines = nodeTimelines.filter { $0.key == node }
        var all = own.common(and: "nodes.\(node)", from: start, to: end)
        var total = AvailabilitySums()
        if nodes(from: start, to: end).contains(node) {
            total = presentSums(node: node, from: start, to: end)
            let zone = "zones.\(simulation.zone(of: node))"
            all["\(zone).figures"] = total.figures
            all[zone, "nodes"] = 1
            all[zone, "secondsOutOfService"] = all["nodes.\(node)", "secondsOutOfService"]
        }
        all["totals"] = total.figures
        countMoves(&all) { from, _ in from == node }
        return all.values
    }

    func figures(ofApp app: String, from start: Int64, to end: Int64) -> [String: Double] {
        var all = common(and: "workloads.shop/\(app)", from: start, to: end)
        let isThere = apps(from: start, to: end).contains(app)
        all["totals"] = (isThere ? presentSums(app: app, from: start, to: end) : AvailabilitySums()).figures
        countMoves(&all) { _, pod in pod.name.hasPrefix(app + "-") }
        return all.values
    }

    private func common(and path: String, from start: Int64, to end: Int64) -> FiguresByPath {
        let paths = ["changes", "observation", "period", "runs", "steps", path].map { $0 + "." }
        var all = FiguresByPath()
        all[""] = periodFigures(from: start, to: end).filter { figure in
            paths.contains { figure.key.hasPrefix($0) }
        }
        return all
    }

    /// Counts the matching evictions and refusals. Removes `movesPerPod`, which exists only for a whole run.
    private func countMoves(_ all: inout FiguresByPath, of isMeant: (_ node: String, _ pod: PodID) -> Bool) {
        let path = "runs.\(VirtualTimeRun.run)"
        guard all[path, "nodes"] != nil else { return }
        var uids: Set<String> = []
        var refusals = 0
        for entry in simulation.events {
            switch entry.event {
            case .evictionAdmitted(let node, let pod, let uid) where isMeant(node, pod): uids.insert(uid)
            case .evictionRefused(let node, let pod, _, _, _) where isMeant(node, pod): refusals += 1
            default: break
            }
        }
        all[path] = ["evictions": Double(uids.count), "refusals": Double(refusals)]
        all[path, "movesPerPod"] = nil
    }
}
