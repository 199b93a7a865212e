import ClusterModel

/// Collects what one run has changed on one machine.
///
/// Each comparison is with the state before the steps. So a change that a later comparison lacks has gone back, and the
/// record shows both ways.
package struct MachineRecord: Sendable {
    /// The changes of the machine's earlier turns. An upgrade takes a machine once for each version.
    private var finished: [MachineChange] = []
    private var earlier: [MachineChange] = []
    private var latest: [MachineChange]?
    /// False if the latest comparison has read only the versions, or has failed.
    private var isWhole = false
    private var hasNewState = false
    private var hasRunScriptSinceComparison = false
    /// True if an updated package has its old version again, although the run has run no script since.
    private(set) var isRolledBackByHand = false

    /// True if the machine has passed a comparison in which no package has changed.
    var hasSamePackages: Bool { isWhole && latest?.contains { $0.kind == .package } == false }

    /// Nil if the machine was not compared.
    package var changes: [MachineChange]? {
        guard let latest else { return nil }
        let gone = earlier.filter { old in
            !latest.contains { $0.kind == old.kind && $0.name == old.name && $0.before != $0.after }
        }
        let waysBack = gone.filter {
            (isWhole || ![.service, .node].contains($0.kind)) && $0 != .restart(of: $0.name ?? "")
        }
        .map { MachineChange($0.kind, name: $0.name, before: $0.after, after: $0.before) }
        return (finished + earlier.filter { !latest.contains($0) } + latest + waysBack).withoutRepeats
    }

    /// Takes the machine's events in order.
    mutating func apply(_ event: RunEvent) {
        switch event {
        case .machineRecorded: hasNewState = true
        // An undo is compared with the state from before the steps, also if the node has been in service since.
        case .undoing: (hasNewState, hasRunScriptSinceComparison) = (false, true)
        case .stepFinished(_, _, let report) where report.outcome == .done:
            (hasRunScriptSinceComparison, isRolledBackByHand) = (true, false)
        case .machineCompared(_, let new, let hasPassed):
            if hasNewState { self = MachineRecord(finished: changes ?? []) }
            // A comparison without a kernel version could not read the machine, so it cannot show that a change is gone.
            guard new.contains(where: { $0.kind == .kernel }) else {
                latest = ((latest ?? []) + new).withoutRepeats
                return
            }
            let changed = Set(new.compactMap(\.name))
            let gone = (latest ?? []).contains {
                $0.kind == .package && $0.before != nil && !changed.contains($0.name ?? "")
            }
            if gone, !hasRunScriptSinceComparison { isRolledBackByHand = true }
            hasRunScriptSinceComparison = false
            earlier = (earlier + (latest ?? []).filter { $0.kind != .reboot && $0.before != $0.after }).withoutRepeats
            (latest, isWhole) = (new, hasPassed)
        default: break
        }
    }
}

extension MachineRecord {
    fileprivate init(finished: [MachineChange]) {
        self.init()
        self.finished = finished
    }
}
