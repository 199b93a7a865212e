package import ClusterModel

/// Compares what a Node object offers before and after the node's steps.
package struct NodeOfferComparison: Sendable {
    package private(set) var changes: [MachineChange] = []
    package private(set) var losses: [MachineComparison.Loss] = []

    /// Returns the node's offer, as `NodeBaseline` stores it.
    ///
    /// - Parameters:
    ///   - facts: the result of `PodNetworkAPI.nodeFacts`.
    ///   - pods: the node's pods. What they request must still fit afterwards.
    package static func offer(of node: Node, facts: [String: String], pods: [Pod]) -> [String: String] {
        var offer = facts
        for (key, value) in node.labels { offer["label/\(key)"] = value }
        for taint in node.taints where isLasting(taint) { offer["taint/\(taint.key)"] = "" }
        let running = pods.filter { !$0.isFinished }
        offer["requested/pods"] = "\(running.count)"
        offer["requested/cpu"] = "\(running.map(\.requests).reduce(.zero, +).cpu)"
        offer["requested/memory"] = "\(running.map(\.requests).reduce(.zero, +).memory)"
        return offer
    }

    /// Other checks wait for the taints that Kubernetes and Evenkeel set for a while.
    private static func isLasting(_ taint: Taint) -> Bool {
        taint.effect != .preferNoSchedule && !taint.reflectsNodeState && !taint.key.hasPrefix("evenkeel.io/")
    }

    /// - Parameter podThatNeeds: returns a pod that may run on the first node, but not on the second.
    package init(
        before: [String: String],
        node: Node,
        facts: [String: String],
        podThatNeeds: (_ earlier: Node, _ present: Node) -> PodID?
    ) {
        let after = Self.offer(of: node, facts: facts, pods: [])
        for key in Set(before.keys).union(after.keys).sorted() where before[key] != after[key] {
            let (kind, name) = (key.prefix { $0 != "/" }, String(key.drop { $0 != "/" }.dropFirst()))
            let (old, new) = (before[key], after[key])
            var loss: String?
            switch kind {
            case "allocatable":
                guard let old = old.flatMap({ Int64($0) }) else { continue }
                let (new, needed) = (new.flatMap { Int64($0) } ?? 0, before["requested/\(name)"].flatMap { Int64($0) })
                // Each kernel leaves a slightly different amount of memory.
                guard new < old - old / 100 else { continue }
                if new < max(old / 2, needed ?? 0) { loss = "allocatable \(name) (was \(old), now \(new))" }
            case "condition":
                guard old == "False", new == "True" else { continue }
                loss = "its healthy status (the node now reports \(name))"
            case "address", "runtime-handler": if new == nil { loss = "\(kind) \(name)" }
            case "label", "taint":
                var earlier = node
                if kind == "label" { earlier.labels[name] = old } else { earlier.taints.removeAll { $0.key == name } }
                loss = podThatNeeds(earlier, node).map {
                    "the ability to run \($0), because the node's \(kind) `\(name)` changed"
                }
            default: continue
            }
            let (from, to) = (old.map { $0.isEmpty ? "present" : $0 }, new.map { $0.isEmpty ? "present" : $0 })
            changes.append(MachineChange(.node, name: key, before: from, after: to))
            if let loss { losses.append(MachineComparison.Loss(code: "lost/node/\(key)", text: loss)) }
        }
    }
}
