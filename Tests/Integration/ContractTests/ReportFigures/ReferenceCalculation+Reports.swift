import ClusterModel
import PlanModel
import Planning
import Rollout

/// The expected figures of the run report and the period report, by JSON path. In a path, an array element's name
/// replaces its index.
extension ReferenceCalculation {
    var runFigures: [String: Double] {
        var all = FiguresByPath()
        let sums = apps.map { ($0, self.sums(app: $0, from: run.from, to: run.to)) }
        for (app, sums) in sums {
            all["workloads.shop/\(app)"] = [
                "secondsBelowBudget": seconds(sums.below), "secondsDown": seconds(sums.down),
                "secondsUnobserved": seconds(sums.unobserved), "outages": Double(sums.outages.count),
            ]
        }
        for (name, passage) in nodeTimelines {
            all["nodes.\(name)"] = passage.figures
            for (step, times) in Dictionary(grouping: passage.steps, by: \.name) {
                all["nodes.\(name).steps.\(step)"] = [
                    "attempts": Double(times.reduce(0) { $0 + $1.report.attempts }),
                    "seconds": seconds(times.reduce(0) { $0 + $1.to - $1.from }),
                ]
            }
        }
        let total = AvailabilitySums.total(sums.map(\.1))
        all["totals"] = [
            "nodes": Double(nodeTimelines.count), "returned": Double(returned), "failed": Double(failed),
            "waves": Double(Set(finishedWaves).count), "evictions": Double(evictions),
            "secondsBelowBudget": seconds(total.below), "secondsDown": seconds(total.down),
            "duration": seconds(run.to - run.from),
        ]
        all[""] = ["evictions": Double(evictions), "refusals": Double(count("evictionRefused"))]
        all["", "mttr"] = total.meanTimeToRepair
        all["", "movesPerPod"] = movesPerPod
        all["", "nodeMeanTimeOut"] = meanTimeOut
        addRebalance(&all)
        return all.values
    }

    /// Counts the moved pods independently. The node utilization is copied from the run, which is its only source.
    private func addRebalance(_ all: inout FiguresByPath) {
        let sums = simulation.events.compactMap { if case .rebalanced(let sum) = $0.event { sum } else { nil } }
        guard let sum = sums.first else { return }
        let moved = simulation.events.count { if case .relocated(_, hasLeft: true) = $0.event { true } else { false } }
        all["rebalance"] = ["pods": Double(moved)]
        for (name, fullness) in [("before", sum.before), ("after", sum.after)] {
            all["rebalance.\(name)"] = ["most": Double(fullness.highest), "least": Double(fullness.lowest)]
        }
    }

    /// Returns the figures of a period report with an objective of 99.95% over `window`.
    func periodFigures(from start: Int64, to end: Int64) -> [String: Double] {
        var all = FiguresByPath()
        let sums = apps(from: start, to: end).map { ($0, presentSums(app: $0, from: start, to: end)) }
        for (app, sums) in sums { add(sums, to: "workloads.shop/\(app)", &all) }
        all["totals"] = AvailabilitySums.total(sums.map(\.1)).figures
        addNodes(from: start, to: end, &all)
        addObservation(from: start, to: end, &all)
        addObjective(from: min(start, end - window), to: end, &all)
        if hasRun(from: start, to: end) { addRun(&all) }
        addSteps(from: start, to: end, &all)
        all["period"] = ["seconds": seconds(end - start)]
        return all.values
    }

    /// Returns the observed time in which at least one app was down.
    func secondsWithAnyAppDown(from start: Int64, to end: Int64) -> Double {
        let seen = slices.filter { $0.from >= start && $0.to <= end && $0.isObserved }
        let down = seen.filter { $0.state.apps.values.contains { $0.healthy == 0 && $0.wanted > 0 } }
        return seconds(down.reduce(0) { $0 + $1.length })
    }

    // MARK: Of a period

    private func add(_ sums: AvailabilitySums, to path: String, _ all: inout FiguresByPath) {
        all["\(path).figures"] = sums.figures
        for (index, outage) in sums.outages.enumerated() {
            all["\(path).outages.\(index)"] = ["seconds": seconds(outage.length)]
        }
    }

    private func addNodes(from start: Int64, to end: Int64, _ all: inout FiguresByPath) {
        var zones: [String: [(sums: AvailabilitySums, out: Int64)]] = [:]
        var (services, failed) = (0, 0)
        for node in nodes(from: start, to: end) {
            let sums = presentSums(node: node, from: start, to: end)
            let begun = (nodeTimelines[node]?.cordonPeriods ?? []).filter {
                $0.isMaintenance && start <= $0.from && $0.from < end
            }
            let out = slices.filter { $0.from >= start && $0.to <= end && $0.out.contains(node) }
                .reduce(0) { $0 + $1.length }
            add(sums, to: "nodes.\(node)", &all)
            all["nodes.\(node)"] = [
                "secondsOutOfService": seconds(out), "services": Double(begun.count),
                "failed": Double(begun.count(where: \.hasFailed)),
            ]
            services += begun.count
            failed += begun.count(where: \.hasFailed)
            zones[simulation.zone(of: node), default: []].append((sums, out))
        }
        all["changes"] = ["services": Double(services), "failed": Double(failed)]
        all["changes", "failureRate"] = share(Int64(failed), of: Int64(services))
        for (zone, members) in zones {
            all["zones.\(zone).figures"] = AvailabilitySums.total(members.map(\.sums)).figures
            all["zones.\(zone)"] = [
                "nodes": Double(members.count), "secondsOutOfService": seconds(members.reduce(0) { $0 + $1.out }),
            ]
        }
    }

    private func addObservation(from start: Int64, to end: Int64, _ all: inout FiguresByPath) {
        let seen = slices.filter { $0.from >= start && $0.to <= end && $0.isObserved }.reduce(0) { $0 + $1.length }
        all["observation"] = ["secondsObserved": seconds(seen), "secondsUnobserved": seconds(end - start - seen)]
    }

    /// Returns the total availability sums of the apps while they existed, and the total of that time.
    private func objectiveTotals(
        _ apps: [String],
        from start: Int64,
        to end: Int64
    ) -> (total: AvailabilitySums, time: Int64) {
        let times = apps.map { presence(of: $0, from: start, to: end) }
        let total = AvailabilitySums.total(zip(apps, times).map { sums(app: $0, from: $1.from, to: $1.to) })
        return (total, times.reduce(0) { $0 + $1.to - $1.from })
    }

    /// Adds the figures of the objective from `start` to `end`. The burn rate covers only the last `window`.
    private func addObjective(from start: Int64, to end: Int64, _ all: inout FiguresByPath) {
        let path = "objectives.shop/*"
        let members = apps(from: start, to: end)
        let (total, whole) = objectiveTotals(members, from: start, to: end)
        func budget(_ spent: Int64, _ counted: Int64, of time: Int64) -> [String: Double] {
            let allowed = seconds(time) * 0.0005
            var budget = [
                "secondsAllowed": allowed, "secondsSpent": seconds(spent), "secondsLeft": allowed - seconds(spent),
            ]
            budget["spentShare"] = allowed > 0 ? seconds(spent) / allowed : nil
            budget["availability"] = share(counted - spent, of: counted)
            return budget
        }
        let counted = budget(total.down, total.observed, of: whole)
        all["\(path).counted"] = counted
        all["\(path).withPlanned"] = counted
        all["\(path).withoutPlanned"] = budget(
            total.down - total.downPlanned,
            total.observed - total.downPlanned,
            of: whole - total.downPlanned
        )
        all[path] = [
            "target": 0.9995, "windowSeconds": seconds(window), "secondsUnobserved": seconds(total.unobserved),
        ]
        all[path, "availability"] = share(total.observed - total.down, of: total.observed)
        all[path, "coverage"] = share(total.observed, of: total.possible)
        let latest = objectiveTotals(members, from: end - window, to: end)
        guard let rate = budget(latest.total.down, latest.total.observed, of: latest.time)["spentShare"],
            latest.total.observed > 0
        else { return }
        all["\(path).burnRates.0"] = ["seconds": seconds(window), "rate": rate]
        all["\(path).burnRates.0", "coverage"] = share(latest.total.observed, of: latest.total.possible)
    }

    private func addRun(_ all: inout FiguresByPath) {
        let path = "runs.\(VirtualTimeRun.run)"
        all[path] = [
            "seconds": seconds(run.to - run.from), "nodes": Double(nodeTimelines.count), "returned": Double(returned),
            "failed": Double(failed), "evictions": Double(evictions), "refusals": Double(count("evictionRefused")),
            "retries": 0, "secondsWaiting": seconds(waiting),
        ]
        all[path, "nodeMeanTimeOut"] = meanTimeOut
        all[path, "movesPerPod"] = movesPerPod
        for (name, passage) in nodeTimelines { all["\(path).services.\(name)"] = passage.figures }
    }

    private func addSteps(from start: Int64, to end: Int64, _ all: inout FiguresByPath) {
        let steps = nodeTimelines.values.flatMap(\.steps).filter { start <= $0.to && $0.to < end }
        let lengths = steps.map { $0.to - $0.from }.sorted()
        guard let longest = lengths.last, hasRun(from: start, to: end) else { return }
        all["steps.service"] = [
            "count": Double(steps.count), "failed": 0, "retries": 0,
            "secondsMedian": seconds(lengths[(lengths.count - 1) / 2]), "secondsLongest": seconds(longest),
        ]
        all["steps.service", "secondsMean"] = mean(lengths)
    }

    // MARK: Of the run

    /// True if the run overlaps this period, even for an instant.
    private func hasRun(from start: Int64, to end: Int64) -> Bool {
        run.from < end && max(run.to, run.from + 1) > start
    }

    private var returned: Int { nodeTimelines.values.count { $0.isReturned && !$0.hasFailed } }
    private var failed: Int { nodeTimelines.values.count(where: \.hasFailed) }
    private var meanTimeOut: Double? { mean(nodeTimelines.values.filter { !$0.cordonPeriods.isEmpty }.map(\.out)) }

    private var evictions: Int {
        Set(simulation.events.compactMap { if case .evictionAdmitted(_, _, let uid) = $0.event { uid } else { nil } })
            .count
    }

    private var finishedWaves: [Int] {
        simulation.events.compactMap { if case .waveFinished(let wave) = $0.event { wave } else { nil } }
    }

    private var movesPerPod: Double? {
        let pods = Set(simulation.plan.waves.flatMap { $0.moves.map(\.pod) }).count
        let isFinished =
            simulation.events.last { ["halted", "finished", "resumed"].contains($0.event.enumCaseName) }?.event
            == .finished
        return pods > 0 && isFinished ? Double(evictions) / Double(pods) : nil
    }

    /// The total milliseconds between waves: from the end of a wave, or a later resume, to the start of the next.
    private var waiting: Int64 {
        let marks = simulation.events.filter {
            ["waveFinished", "waveAdmitted", "resumed"].contains($0.event.enumCaseName)
        }
        return marks.indices.dropFirst().reduce(0) { sum, index in
            guard marks[index].event.enumCaseName == "waveAdmitted",
                marks[index - 1].event.enumCaseName != "waveAdmitted"
            else {
                return sum
            }
            let wasBetween =
                marks[..<index].last { $0.event.enumCaseName != "resumed" }?.event.enumCaseName == "waveFinished"
            return sum + (wasBetween ? marks[index].at.milliseconds - marks[index - 1].at.milliseconds : 0)
        }
    }

    private func count(_ word: String) -> Int { simulation.events.count { $0.event.enumCaseName == word } }
}

/// Report figures, by JSON path.
struct FiguresByPath {
    private(set) var values: [String: Double] = [:]

    subscript(path: String) -> [String: Double] {
        get { [:] }
        set { for (key, value) in newValue { self[path, key] = value } }
    }

    subscript(path: String, key: String) -> Double? {
        get { values[path.isEmpty ? key : "\(path).\(key)"] }
        set { values[path.isEmpty ? key : "\(path).\(key)"] = newValue }
    }
}
