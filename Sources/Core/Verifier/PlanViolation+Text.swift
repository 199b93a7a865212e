package import ClusterModel
import PlanModel

extension PlanViolation: CustomStringConvertible {
    package var description: String { "wave \(waveNumber): \(text)" }

    /// The description of the violation, without the wave number.
    package var text: String {
        switch self {
        case .node(let node, let violation, _): "node \(node) \(violation)"
        case .wave(let violation, _): "\(violation)"
        case .controlPlane(let violation, _): "\(violation)"
        case .skew(let node, let violation, _): "node \(node) \(violation)"
        case .move(let pod, let violation, _): "pod \(pod) \(violation)"
        case .target(let pod, let node, let violation, _): "pod \(pod) cannot go to node \(node), \(violation)"
        case .capacity(let node, let shortage, _):
            "node \(node) has \(shortage.free) \(shortage.resource) free, the pods moved there request \(shortage.requested)"
        case .budget(let budget, let evictions, let allowed, let rounds, let isDefault, _):
            "\(isDefault ? "the policy's default budget of" : "budget") \(budget) allows \(allowed) at once, "
                + "the wave evicts \(evictions) in \(rounds.counted("round"))"
        case .rounds(let claimed, let needed, _):
            "\(claimed.counted("round")) claimed, its neediest node needs \(needed)"
        }
    }
}

extension PlanViolation.NodeViolation: CustomStringConvertible {
    package var description: String {
        switch self {
        case .unknown: "is not in the cluster"
        case .needsDrain: "is planned in place, but has to be drained"
        case .inPlaceUnproven: "is planned in place before a drained node of its kind has proven that method"
        case .notChosen: "is not chosen by the campaign"
        case .repeated: "has been serviced before"
        case .notReady: "is not Ready"
        case .externalCordon(nil): "was cordoned by somebody else"
        case .externalCordon(let run?): "was cordoned by \(run)"
        case .externalMaintenance(let work): "is not free: \(work.description(on: "it"))"
        case .stuckPod(let pod): "would not get empty: \(pod) should have ended long ago"
        case .noReplacement: "is to take the replaced node's place and is not in the cluster beside it"
        case .replacementNotReady: "is to take the replaced node's place and is not Ready"
        case .replacementCordoned: "is to take the replaced node's place and is cordoned"
        case .replacementTaintEvicts(let pod): "is to take the replaced node's taints, which would drive off \(pod)"
        case .takesData(let data): "must stay: \(data.consequence(ofRemoving: "it"))"
        case .belowTargetVersion(let version, let wanted): "is left at \(version), the campaign wants \(wanted)"
        }
    }
}

extension PlanViolation.WaveViolation: CustomStringConvertible {
    package var description: String {
        switch self {
        case .empty: "no node in it"
        case .numberOutOfOrder(let previous): "it comes after wave \(previous)"
        case .tooManyNodes(let count, let limit): "\(count.counted("node")) out at once, the policy allows \(limit)"
        case .severalZones(let zones):
            "nodes of several zones (\(zones.map { $0.isEmpty ? "none" : $0 }.joined(separator: ", "))), "
                + "the policy allows one at a time"
        case .tooManyInZone(let zone, let count, let limit):
            "\(count.counted("node")) of zone \(zone) out at once, the policy allows \(limit)"
        case .tooManyInPool(let pool, let count, let limit):
            "\(count.counted("node")) of the pool \(pool.text) out at once, the policy allows \(limit)"
        case .tooManyOfService(let service, let count, let limit):
            "\(count.counted("node")) of \(service) out at once: its pods go down with them, and \(limit) may"
        case .noCanary: "the first wave with workers, but no canary as the policy wants it"
        case .needlessCanary: "a canary where the policy wants none"
        case .canaryTooBig(let count, let limit): "a canary of \(count.counted("node")), the policy allows \(limit)"
        case .noVersion(let wanted): "no version named on the way to \(wanted)"
        case .needlessVersion(let version): "version \(version) named, but the campaign upgrades nothing"
        case .notOnUpgradePath(let version, let wanted): "version \(version) is no minor on the way to \(wanted)"
        }
    }
}

extension PlanViolation.ControlPlaneViolation: CustomStringConvertible {
    package var description: String {
        switch self {
        case .several(let nodes): "control-plane nodes \(nodes.joined(separator: ", ")) out together, one may be"
        case .withWorkers(let node): "control-plane node \(node) shares the wave with workers"
        case .afterWorkers(let node): "control-plane node \(node) comes after workers"
        case .quorum(let store, let ready, let needed, let members, let unavailable):
            "\(ready) of \(members) members of \(store) stay in service, a majority is \(needed)"
                + (unavailable.isEmpty ? "" : "; already out of service: \(unavailable.joined(separator: ", "))")
        case .noServer(let node): "no node would serve the API while \(node) is out"
        case .leaderFirst(let leader, let node): "control-plane node \(leader) leads, and comes before \(node)"
        }
    }
}

extension PlanViolation.VersionSkewViolation: CustomStringConvertible {
    package var description: String {
        switch self {
        case .unknownVersion: "states no kubelet version, so the skew cannot be checked"
        case .unknownServerVersion: "cannot be checked for skew: no control-plane node states a version"
        case .downgrade(let from, let to): "would go down from \(from) to \(to)"
        case .otherDistribution(let from, let to): "is at \(from), and \(to) is a release of another distribution"
        case .tooFar(let from, let to): "is at \(from), the control plane goes up one minor at a time, not to \(to)"
        case .newerThanServer(let target, let server): "would get \(target) while an API server is at \(server)"
        case .newerThanEmulated(let target, let emulated):
            "would get \(target) while the API server behaves as \(emulated)"
        case .tooOld(let kubelet, let server, let limit):
            "is at \(kubelet), more than \(limit.counted("minor")) behind an API server at \(server)"
        }
    }
}

extension PlanViolation.PodMoveViolation: CustomStringConvertible {
    package var description: String {
        switch self {
        case .unknownPod: "is not in the cluster"
        case .missing(let node): "stands on node \(node) and has no move"
        case .repeated: "is moved twice"
        case .notEvicted: "is moved, but the wave does not evict it"
        case .wrongOrigin(let claimed, let actual): "stands on node \(actual), not \(claimed)"
        case .bare(let node): "on node \(node) has no controller: nobody would make it again"
        case .twoBudgets(let budgets):
            "is under the budgets \(budgets.map(\.description).joined(separator: ", ")): "
                + "the API server refuses to evict it"
        case .notRecreated(let node): "has no controller and would not come up on node \(node)"
        case .doNotEvict: "is not to be evicted, by its annotation"
        case .imageUnavailable(let image): "must stay: no other node can get its image \(image)"
        case .losesVolume(let claim): "must stay: the volume of its claim \(claim) is being deleted"
        case .losesData(let loss): "must stay: \(loss.consequence(for: "it"))"
        case .losesQuorum: "must stay: too few members would be healthy for a quorum"
        case .lastHealthyReplica: "must stay: it is the only healthy replica"
        case .batchPod: "is the work of a Job or the like, which is never to be evicted"
        case .exceedsBackoffLimit(let limit):
            "would end its Job for good, as one failure more than its backoffLimit of \(limit)"
        case .waitsDuringEviction(let other):
            "is to wait for its node, and \(other) under the same budget leaves meanwhile"
        case .leavesBeforeUser(let user): "leaves before \(user), which needs it"
        case .waitsNeedlessly(let node): "is to wait for its node, and could run on \(node)"
        case .mayNotRestart(.unknownField(let field)):
            "uses the field \(field), of which nobody here knows what it asks for"
        case .mayNotRestart(.gate(let gate)): "would be made anew with the scheduling gate \(gate), and stay Pending"
        case .mayNotRestart(.devices(let reason)): "claims devices that cannot be counted: \(reason)"
        case .mayNotRestart(.scheduler(let name)): "is placed by the scheduler \(name)"
        case .mayNotRestart(.group(let group)): "belongs to the group \(group)"
        case .mayNotRestart(.lessMemory): "comes back with less memory"
        case .mayNotRestart(.otherImage(_, let next)): "comes back with the image \(next)"
        case .mayNotRestart(.revision(let workload)): "comes back in another revision of \(workload)"
        case .mayNotRestart(.forbidden(let why, _)): "is not to be moved now: \(why)"
        case .mayNotRestart(.immovable(let why, _)): "cannot be moved now: \(why)"
        }
    }
}

extension PlanViolation.DestinationNodeViolation: CustomStringConvertible {
    package var description: String {
        switch self {
        case .unknown: "which is not in the cluster"
        case .inWave: "which is out in the same wave"
        case .notReady: "which is not Ready"
        case .unschedulable: "which is cordoned"
        case .taint(let taint): "whose taint \(taint.key)=\(taint.value):\(taint.effect.rawValue) it does not tolerate"
        case .nodeSelector: "which its node selector excludes"
        case .nodeAffinity: "which its node affinity excludes"
        case .removed: "which has been replaced"
        case .antiAffinity(to: let other, in: let domain): "its anti-affinity keeps it from pod \(other) in \(domain)"
        case .existingAntiAffinity(of: let other, in: let domain):
            "the anti-affinity of pod \(other) keeps it out of \(domain)"
        case .affinityKey(let key): "which lacks the label \(key) of its pod affinity"
        case .affinity(let domain): "no pod that its affinity demands stands in \(domain) before it"
        case .spreadKey(let key): "which lacks the label \(key) of its topology spread"
        case .spread(let domain, let pods, let minCount, let maxSkew):
            "\(domain) would have \(pods.counted("pod")) of its spread and the emptiest domain \(minCount), "
                + "more than \(maxSkew) apart"
        case .unknownVolume(let claim): "its volume claim \(claim) is not in the cluster"
        case .unboundVolume(let claim): "its volume claim \(claim) is not bound"
        case .unreachableVolume(let claim): "from where the volume of its claim \(claim) cannot be reached"
        case .attachedVolume(let claim, let pod, let node):
            "the volume of its claim \(claim) is attached to node \(node) for pod \(pod)"
        case .takenVolume(let claim, let pod): "its volume claim \(claim) is for one pod, and pod \(pod) uses it"
        case .takenDisk(let disk, let pod): "where pod \(pod) uses its disk \(disk)"
        case .hostPort(let port, let pod):
            "where pod \(pod) binds its port \(port.port)/\(port.protocol) on \(port.address) already"
        case .volumeLimit(let driver, let volumes, let limit):
            "to which \(driver) attaches at most \(limit) volumes, not \(volumes)"
        case .missingFeature(let name): "which does not declare the feature \(name)"
        case .unmetImageRequirements(let needs): "where it never starts without \(needs.text)"
        }
    }
}

extension PlanViolation.TopologyDomain: CustomStringConvertible {
    package var description: String { "\(key)=\(value)" }
}

extension LabelSelector {
    /// The selector in the syntax of `kubectl --selector`.
    package var text: String {
        let labels = matchLabels.sorted { $0.key < $1.key }.map { "\($0.key)=\($0.value)" }
        return (labels + matchExpressions.map(\.text)).joined(separator: ",")
    }
}

extension LabelSelector.Requirement {
    fileprivate var text: String {
        let list = "(\(values.joined(separator: ", ")))"
        switch self.operator {
        case .in where values.count == 1: return "\(key)=\(values[0])"
        case .in: return "\(key) in \(list)"
        case .notIn: return "\(key) notin \(list)"
        case .exists: return key
        case .doesNotExist: return "!\(key)"
        case .greaterThan: return "\(key) > \(values.first ?? "")"
        case .lessThan: return "\(key) < \(values.first ?? "")"
        }
    }
}
