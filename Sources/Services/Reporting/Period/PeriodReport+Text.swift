import Rollout

/// What every form of a report says in words: the terminal, the page and the spreadsheet.
extension PeriodReport {
    /// The run that the report is about; nil where it is about a time.
    var run: Run? { runs.first { $0.id == period.name } }

    /// Whom it is for, in one line; nil where nobody says so.
    var recipientText: String? {
        let parts = [customer, contract].compactMap(\.self)
        return parts.isEmpty ? nil : parts.joined(separator: ", ")
    }

    /// How many workloads nobody looked at. A kind without replicas has no time of its own: its budgets tell.
    var workloadsWithoutData: Int {
        workloads.map(\.figures).count { figures in
            let isSeenByBudgets = figures.coverage == nil && figures.secondsUnobserved < period.seconds
            return figures.secondsObserved == 0 && !isSeenByBudgets && !figures.wasAffected
        }
    }

    /// The outages of all workloads, the longest first, each with where it stands in the JSON.
    var outages: [(path: String, workload: String, outage: Outage)] {
        workloads.enumerated().flatMap { index, workload in
            workload.outages.enumerated().map { ("workloads.\(index).outages.\($0)", workload.workload, $1) }
        }.sorted { ($1.outage.seconds, $0.outage.from) < ($0.outage.seconds, $1.outage.from) }
    }
}

extension PeriodReport {
    /// Outages that had begun before the run cordoned its first node, and so are none of the run's.
    var preexistingOutages: [(path: String, workload: String, outage: Outage)] {
        let cordon = run?.maintenances.flatMap { $0.spans.map(\.from) }.min() ?? period.to
        return outages.filter { $0.outage.from <= cordon }
    }
}

extension PeriodReport.Objective {
    /// What came of the promise.
    var verdict: (word: String, style: TextStyle) {
        isMet.map { $0 ? ("kept", .good) : ("not kept", .bad) } ?? ("not known", .warning)
    }
}

extension PeriodReport.Outage {
    /// Why it was, as far as anybody knows; empty where nobody does.
    var reason: String {
        if let cause { return "a pod moved from \(cause.node), by \(cause.run)" }
        return nodesNotReady.map { "\($0.joined(separator: ", ")) was not Ready" } ?? ""
    }
}

extension PeriodReport.Run {
    /// `Upgrade to v1.36.2`
    var title: String { label ?? purposeTitle }

    /// The same, but "Maintenance" for a trial and a rollback too: scripts select rows of the CSV by it.
    var purposeTitle: String {
        purpose == "service" ? "Maintenance" : purpose.prefix(1).uppercased() + purpose.dropFirst()
    }

    /// As `evenkeel status` calls its state.
    var stateLabel: String {
        switch state {
        case .interrupted: reason == SingleRunReport.Run.State.aborted ? "aborted" : "paused"
        case .finished, .halted, .running, .crashed: state.rawValue
        }
    }

    /// All that it was about, also what it has left out.
    var totalNodeCount: Int { Set(skippedNodes.map(\.node)).subtracting(maintenances.map(\.node)).count + nodes }

    /// How it ended, and how far it came: `Upgrade to v1.36.2 halted: 6 of 11 nodes done`.
    var headline: String { "\(title) \(stateLabel): \(returned) of \(totalNodeCount) nodes done" }

    /// Nodes that it was at, or that had failed, when it stopped before its end; nil where there are none.
    var unfinishedNodesText: String? {
        if [.finished, .running].contains(state) { return nil }
        let open = maintenances.filter { ![.returned, .recovered, .skipped, .pending].contains($0.state) }.map(\.node)
        let rest = open.count > 3 ? " and \(open.count - 3) more" : ""
        return open.isEmpty ? nil : "not done: \(open.prefix(3).joined(separator: ", "))\(rest)"
    }

    var unprovenNodesText: String? {
        nodesUnproven.map { nodes in
            let rest = nodes.count > 5 ? " (+\(nodes.count - 5))" : ""
            return
                "not proven to run pods, as none has started there: \(nodes.prefix(5).joined(separator: ", "))\(rest)"
        }
    }

    /// A node's state. Nothing goes on any more once the run has ended.
    func nodeStateLabel(for service: PeriodReport.NodeMaintenance) -> String {
        let isInProgress = [.admitted, .draining, .inMaintenance, .verifying, .returning].contains(service.state)
        return isInProgress && state != .running ? "not done" : service.state.label
    }
}
