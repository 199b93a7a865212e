import ClusterModel
import PlanModel

extension PreflightContext {
    /// True if the pod can stay Pending until its node is back.
    func mayWaitForNode(_ pod: Int, for node: Int) -> Bool {
        indexed.mayWaitForNode(pod, for: node, isUncordoned: assumesUncordon(node))
    }

    /// True if the checks ignore another user's or tool's cordon on this node. That cordon must be removed before the
    /// run anyway, unless the user has accepted it.
    private func assumesUncordon(_ node: Int) -> Bool {
        indexed.node(node).staysCordoned && waivers.matchingWaiver(for: .externalCordon, [nodeName(node)]) == nil
    }

    /// Explains why the pod fits on no other node, even if these nodes are empty. Nil if the pod could fit on one.
    func permanentReason(for pod: Int, on node: Int) -> UnschedulableReason? {
        let others = indexed.nodeFilters.nodes(for: pod).lazy.filter { $0 != node }
        if others.isEmpty {
            let spec = indexed.pod(pod)
            if let (why, fix) = VolumePinningDiagnosis(indexed, spec, on: node).explanation {
                return UnschedulableReason(rule: .volume, why: "has no node left to move to, because \(why)", fix: fix)
            }
            if let (why, fix) = reasonIfAllNodesAreDeleted(except: node) {
                return UnschedulableReason(
                    rule: .pinnedPod,
                    why: "has no node left to move to, because \(why)",
                    fix: fix
                )
            }
            return NodeIneligibilitySummary(
                cluster,
                spec,
                indexed.nodeFilters.requirements(of: pod),
                on: node,
                nodeReturnsToService: indexed.letsPodsWait
            )
            .reason
        }
        return others.contains { indexed.fitsWhenEmpty($0, pod) } ? nil : tooLargeReason(pod, Array(others))
    }

    private func tooLargeReason(_ pod: Int, _ others: [Int]) -> UnschedulableReason {
        let shortfall = ResourceShortfall.smallest(for: pod, on: others, indexed) {
            indexed.capacity[$0, $1] - indexed.nodeBoundLoad[$0, $1]
        }
        if let driver = shortfall.flatMap({ indexed.missingDriver($0.resource, on: others) }) {
            return UnschedulableReason(
                rule: .volume,
                why: "cannot run on any other node, because none of them has the volume driver \(driver) registered",
                fix: "run the driver on another node as well"
            )
        }
        return UnschedulableReason(
            rule: .noCapacity,
            why: "does not fit on any other node, even an empty one"
                + (shortfall.map { ": \($0.text(indexed))" } ?? ""),
            fix: "add a node that is large enough, or lower \(wording.requests)"
        )
    }

    /// Explains that a pod cannot move because all other schedulable nodes are being deleted. Nil if that is not so.
    private func reasonIfAllNodesAreDeleted(
        except drainedNode: Int
    ) -> (why: LocalizableMessage, fix: LocalizableMessage)? {
        let schedulable = indexed.isSchedulable.indices.filter { $0 != drainedNode && indexed.isSchedulable[$0] }
        let affected = schedulable.compactMap { node in
            externalMaintenance[nodeName(node)].map { (name: nodeName(node), maintenance: $0) }
        }
        guard let first = affected.first, affected.count == schedulable.count,
            affected.allSatisfy({ $0.maintenance.state == .deleting })
        else {
            return nil
        }
        let others: LocalizableMessage =
            affected.count == 1 ? "" : ", and the remaining \(affected.count - 1, "node") will be deleted too"
        return (
            "\(first.maintenance.description(on: first.name))\(others)",
            "add a node or wait for new nodes to join, then plan again"
        )
    }

    /// Explains why the pod cannot return to its own node, even after the drain. `why` follows the node's name, as in
    /// `node-1, which stays cordoned`.
    func reasonNotToReturn(_ pod: Int, to node: Int) -> (why: LocalizableMessage, fix: LocalizableMessage?)? {
        if !indexed.letsPodsWait { return nil }
        if let reason = indexed.podsThatCannotWait[indexed.pod(pod).id] { return explain(reason) }
        let fits = indexed.fitsWhenEmpty(node, pod)
        var reason = mismatch(of: pod, with: node)
        if reason == nil, let (why, fix) = misschedulingReason(pod) { reason = (": \(why)", fix) }
        if let (why, fix) = reason {
            // Suggest `fix` only if it is enough. The pod must also fit on its node, and its PDB must let it stay
            // Pending.
            return (why: why, fix: fits && budgetsAllowWaiting(of: pod, on: node) ? fix : nil)
        }
        if !fits { return (why: ", because its replacement pod requests more resources than that node has", fix: nil) }
        let pending = indexed.pendingPods(aheadOf: pod, on: node)
        guard let first = pending.first, !indexed.fitsWhenEmpty(node, pending + [pod]) else { return nil }
        return (
            why: ", because \(indexed.pod(first).id) is Pending and would take its place",
            fix: "make room elsewhere for the \(wording.pod)s that are already pending"
        )
    }

    private func explain(_ reason: ReasonPodCannotWait) -> (why: LocalizableMessage, fix: LocalizableMessage?) {
        switch reason {
        case .answersNodeWebhook:
            let replica: LocalizableMessage = "add a second webhook replica on another node, if two can run at once"
            return (
                ", because it is the only backend of a webhook that is needed to uncordon the node",
                cluster.onlyNode == nil ? replica : SingleNodeClusterCheck.webhookFix
            )
        case .answersOwnWebhook:
            return (
                ", because it serves the webhook that must admit its own replacement",
                "exclude the pod's namespace from the webhook"
            )
        case .runsEvenkeel:
            return (
                ", because it runs Evenkeel, which must stay up to uncordon the node",
                "run Evenkeel from outside the cluster for this node"
            )
        case .migratesLive:
            return (
                ", because KubeVirt keeps the virtual machine running until it can be live-migrated",
                "stop the virtual machine during maintenance"
            )
        case .mayMigrateLive:
            return (
                """
                , because Evenkeel assumes evictionStrategy LiveMigrate, which keeps the virtual machine running \
                until it can be migrated
                """,
                "stop the virtual machine during maintenance; if it uses another evictionStrategy, waive this obstacle"
            )
        }
    }

    /// Explains why the pod's own node no longer accepts the pod. The text is appended to the node's name: `node-1,
    /// which stays cordoned`.
    private func mismatch(of pod: Int, with node: Int) -> (LocalizableMessage, LocalizableMessage?)? {
        let home = indexed.node(node)
        if home.staysCordoned, !assumesUncordon(node) {
            return (", which stays \(wording.cordoned)", "return \(home.name) to service first")
        }
        switch indexed.nodeFilters.requirements(of: pod).mismatch(with: home, afterMaintenance: true) {
        case .taint(let taint):
            return (
                ", because it does not tolerate that node's taint \(taint.text)", "remove the taint from \(home.name)"
            )
        case .nodeSelector(let key, let value):
            let isFixedLabel = key == "kubernetes.io/hostname" || UserDefinedNodeMetadata.isMachineSpecific(label: key)
            let label = "\(key)=\(value)"
            return (
                ", because that node lacks the label \(label)", isFixedLabel ? nil : "label \(home.name) with \(label)"
            )
        case .nodeAffinity: return (", because that node is \(wording.excludedNodesText)", nil)
        case .topologyKey(let key):
            return (", because that node lacks the topology spread label \(key)", "label \(home.name) with \(key)")
        case .features, .images, .volume, nil: return nil
        }
    }

    /// Explains why the replacement pod might be scheduled to a node that cannot run the pod's images.
    func misschedulingReason(_ pod: Int) -> (LocalizableMessage, LocalizableMessage)? {
        guard let misschedulingNode = indexed.nodeFilters.misschedulingNode(for: pod) else { return nil }
        let (needs, node) = (
            indexed.nodeFilters.requirements(of: pod).images.unmet(by: indexed.node(misschedulingNode)),
            nodeName(misschedulingNode)
        )
        let label =
            needs.system.map { "kubernetes.io/os=\($0)" }
            ?? needs.windowsBuild.map { "\(Node.windowsBuildLabel)=\($0)" }
        let fix: LocalizableMessage =
            label.map { "set the nodeSelector \($0) in the pod template, or taint \(node)" }
            ?? "load \(needs.text) on \(node)"
            // Do not suggest pulling an image whose name starts with `localhost/`, because no registry has such an
            // image.
            + (needs.neverPulled.contains { $0.hasPrefix("localhost/") }
                ? "" : ", or set imagePullPolicy: IfNotPresent")
        return (
            """
            the scheduler may wrongly place its replacement on \(node), where it would fail to start because it needs \
            \(needs.text)
            """, fix
        )
    }

    /// Builds the blocking finding for a pod that fits on no other node.
    ///
    /// - Parameters:
    ///   - searchFailed: True if the node could not be planned, even with the findings that the user has accepted.
    ///   - mayReturn: True if pod affinity and topology spread let the pod return to its own node.
    func obstacle(
        forUnschedulable pod: Int,
        on node: Int,
        _ reason: UnschedulableReason,
        searchFailed: Bool = false,
        mayReturn: Bool = true
    ) -> DrainObstacle {
        let id = indexed.pod(pod).id
        // A pod may stay Pending only if it can return to this node. The pod's original node must accept it too.
        // Evenkeel later checks the user's permission against the original node.
        let mayReturn =
            mayReturn && indexed.fitsWhenEmpty(node, pod) && indexed.podsThatCannotWait[id]?.isWaivable != false
            && [node, indexed.initialNode[pod] ?? node].allSatisfy {
                indexed.nodeFilters.admits(pod, onReturnOf: indexed.node($0))
            }
        let waiverHelps =
            indexed.evictionResult[pod] == .mayWaitForNode ? !searchFailed : budgetsAllowWaiting(of: pod, on: node)
        return DrainObstacle(
            node: node,
            rule: reason.rule,
            pod: id,
            subjects: mayReturn && waiverHelps ? nil : [],
            message: "\(id) on \(nodeName(node)) \(reason.why)",
            fix: reason.fix,
            unschedulablePod: pod
        )
    }

    /// True if the drain can finish while this pod stays Pending. A Pending pod uses up one of the disruptions that its
    /// PDB allows.
    private func budgetsAllowWaiting(of pod: Int, on node: Int) -> Bool {
        var areEnough = true
        ledger.forEachLimit(of: pod) { limit in
            if ledger.perNodeLimits.contains(limit) || ledger.limits[limit].toleratesNodeOutage { return }
            var evictions = 0
            for other in indexed.evictablePods[node] {
                ledger.forEachLimit(of: other) { evictions += $0 == limit ? 1 : 0 }
            }
            // Treat a limit of zero as one. A separate finding reports a limit of zero.
            if evictions > max(1, ledger.allowedOnNode(limit)) { areEnough = false }
        }
        return areEnough
    }
}
