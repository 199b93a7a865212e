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
        case .target(let pod, let node, let violation, _): "pod \(pod) cannot move to node \(node), \(violation)"
        case .capacity(let node, let shortage, _):
            "node \(node) has \(shortage.free) \(shortage.resource) free, but the pods that would move to it request \(shortage.requested)"
        case .budget(let budget, let evictions, let allowed, let rounds, let isDefault, _):
            "\(isDefault ? "the policy's default budget for" : "PDB") \(budget) limits evictions to \(allowed) per "
                + "round, but the wave evicts \(evictions) of its pods in \(rounds.counted("round"))"
        case .rounds(let claimed, let needed, _):
            """
            the wave allows \(claimed.counted("round")) of pod evictions, but draining one of its nodes takes \
            \(needed); plan again
            """
        }
    }
}

extension PlanViolation.NodeViolation: CustomStringConvertible {
    package var description: String {
        switch self {
        case .unknown: "is not in the cluster"
        case .needsDrain: "is planned for an in-place update, but must be drained"
        case .inPlaceUnproven:
            """
            would be updated without a drain, but another node of the same node type must first be drained and \
            updated to show that this is safe
            """
        case .notChosen: "is in the wave, but does not match the plan's node selection"
        case .repeated: "has already been maintained"
        case .notReady: "is not Ready"
        case .externalCordon(nil): "was cordoned by someone else"
        case .externalCordon(let run?): "was cordoned by \(run)"
        case .externalMaintenance(let work): "is busy: \(work.description(on: "it"))"
        case .stuckPod(let pod): "cannot be fully drained: \(pod) is stuck Terminating"
        case .noReplacement:
            "cannot be the replacement node, because it is either missing from the cluster or set to replace itself"
        case .replacementNotReady: "is the replacement node, but is not Ready"
        case .replacementCordoned: "is the replacement node, but is cordoned"
        case .replacementTaintEvicts(let pod):
            "is the replacement node, and the taints it would inherit from the old node would evict \(pod)"
        case .takesData(let data): "cannot be removed safely: \(data.consequence(ofRemoving: "it"))"
        case .belowTargetVersion(let version, let wanted): "would remain at \(version), but the plan targets \(wanted)"
        }
    }
}

extension PlanViolation.WaveViolation: CustomStringConvertible {
    package var description: String {
        switch self {
        case .empty: "the wave has no nodes"
        case .numberOutOfOrder(let previous): "the wave is out of order (it is listed after wave \(previous))"
        case .tooManyNodes(let count, let limit):
            "\(count.counted("node")) would be unavailable at once, but the policy allows \(limit)"
        case .severalZones(let zones):
            "the wave spans several zones (\(zones.map { $0.isEmpty ? "none" : $0 }.joined(separator: ", "))), but "
                + "the policy allows only one zone at a time"
        case .tooManyInZone(let zone, let count, let limit):
            "\(count.counted("node")) in zone \(zone) would be unavailable at once, but the policy allows \(limit)"
        case .tooManyInPool(let pool, let count, let limit):
            """
            \(count.counted("node")) in pool \(pool.text) would be unavailable at once, but the policy allows \(limit)
            """
        case .tooManyOfService(let service, let count, let limit):
            "\(count.counted("node")) hosting \(service) would be unavailable at once, but that service tolerates at most \(limit)"
        case .noCanary: "the first wave with workers is not a canary, but the policy requires one"
        case .needlessCanary: "the wave is a canary, but the policy specifies none"
        case .canaryTooBig(let count, let limit):
            "the canary wave has \(count.counted("node")), but the policy allows only \(limit)"
        case .noVersion(let wanted): "the wave specifies no version, but the plan is an upgrade to \(wanted)"
        case .needlessVersion(let version): "the wave specifies version \(version), but the plan is not an upgrade"
        case .notOnUpgradePath(let version, let wanted): "version \(version) is not on the upgrade path to \(wanted)"
        }
    }
}

extension PlanViolation.ControlPlaneViolation: CustomStringConvertible {
    package var description: String {
        switch self {
        case .several(let nodes):
            """
            several control-plane nodes (\(nodes.joined(separator: ", "))) would be unavailable at once, but only one \
            may be down at a time
            """
        case .withWorkers(let node): "control-plane node \(node) must not be in the same wave as workers"
        case .afterWorkers(let node): "control-plane node \(node) must come before the workers"
        case .quorum(let store, let ready, let needed, let members, let unavailable):
            "only \(ready) of \(members) \(store) members would remain in service (quorum requires \(needed))"
                + (unavailable.isEmpty ? "" : "; already out of service: \(unavailable.joined(separator: ", "))")
        case .noServer(let node): "no API server would be available while \(node) is down"
        case .leaderFirst(let leader, let node):
            "control-plane node \(leader) is the leader, so it must come after \(node)"
        }
    }
}

extension PlanViolation.VersionSkewViolation: CustomStringConvertible {
    package var description: String {
        switch self {
        case .unknownVersion: "reports no kubelet version, so version skew cannot be checked"
        case .unknownServerVersion: "cannot be checked for version skew: no control-plane node reports a version"
        case .downgrade(let from, let to): "would be downgraded from \(from) to \(to)"
        case .otherDistribution(let from, let to):
            "runs \(from), but the target version \(to) is for a different Kubernetes distribution"
        case .tooFar(let from, let to):
            "is at \(from) and cannot go directly to \(to), because the control plane upgrades one minor version at a time"
        case .newerThanServer(let target, let server):
            "would be upgraded to \(target) while an API server is still at \(server)"
        case .newerThanEmulated(let target, let emulated):
            "would be upgraded to \(target) while the API server emulates \(emulated)"
        case .tooOld(let kubelet, let server, let limit):
            "is at \(kubelet), more than \(limit.counted("minor")) behind an API server at \(server)"
        }
    }
}

extension PlanViolation.PodMoveViolation: CustomStringConvertible {
    package var description: String {
        switch self {
        case .unknownPod: "is not in the cluster"
        case .missing(let node): "is on node \(node) but has no planned move"
        case .repeated: "has more than one planned move"
        case .notEvicted: "has a planned move, but the wave does not evict it"
        case .wrongOrigin(let claimed, let actual): "is on node \(actual), but the plan expects it on \(claimed)"
        case .bare(let node): "on node \(node) has no controller, so it would not be recreated"
        case .twoBudgets(let budgets):
            "is covered by multiple PDBs (\(budgets.map(\.description).joined(separator: ", "))), so the API server "
                + "refuses to evict it"
        case .notRecreated(let node): "has no controller and would not be recreated on node \(node)"
        case .doNotEvict: "has an annotation that forbids eviction"
        case .imageUnavailable(let image): "cannot be evicted: no other node can pull its image \(image)"
        case .losesVolume(let claim): "cannot be evicted: the volume of its PVC \(claim) is being deleted"
        case .losesData(let loss): "cannot be removed safely: \(loss.consequence(for: "it"))"
        case .losesQuorum: "cannot be evicted: too few healthy members would remain for a quorum"
        case .lastHealthyReplica: "cannot be evicted: it is the only healthy replica"
        case .batchPod: "belongs to a Job or similar workload, and the policy forbids evicting such pods"
        case .exceedsBackoffLimit(let limit):
            "cannot be evicted: its Job would exceed the backoffLimit of \(limit) and fail permanently"
        case .waitsDuringEviction(let other):
            """
            would stay Pending until its node returns, and \(other) (in the same PDB or workload) would be evicted \
            during that time
            """
        case .leavesBeforeUser(let user): "would be evicted before \(user), which depends on it"
        case .waitsNeedlessly(let node): "is planned to stay Pending until its node returns, but could run on \(node)"
        case .mayNotRestart(.unknownField(let field)):
            "uses the field \(field), whose effect on scheduling is unknown"
        case .mayNotRestart(.gate(let gate)): "would be recreated with scheduling gate \(gate) and stay Pending"
        case .mayNotRestart(.devices(let reason)): "requests devices whose availability cannot be determined: \(reason)"
        case .mayNotRestart(.scheduler(let name)):
            "uses the scheduler \(name), whose placement decisions cannot be predicted"
        case .mayNotRestart(.group(let group)):
            "belongs to the pod group \(group), whose pods all stop if one is evicted"
        case .mayNotRestart(.lessMemory): "would be recreated with less memory"
        case .mayNotRestart(.otherImage(_, let next)): "would be recreated with image \(next)"
        case .mayNotRestart(.revision(let workload)):
            "could change version if evicted, because \(workload) would recreate it from a different revision"
        case .mayNotRestart(.forbidden(let why, _)): "must not be moved now: \(why)"
        case .mayNotRestart(.immovable(let why, _)): "cannot be moved now: \(why)"
        }
    }
}

extension PlanViolation.DestinationNodeViolation: CustomStringConvertible {
    package var description: String {
        switch self {
        case .unknown: "which is not in the cluster"
        case .inWave: "which is drained in the same wave"
        case .notReady: "which is not Ready"
        case .unschedulable: "which is cordoned"
        case .taint(let taint): "which has the untolerated taint \(taint.key)=\(taint.value):\(taint.effect.rawValue)"
        case .nodeSelector: "which does not match the pod's node selector"
        case .nodeAffinity: "which does not match the pod's node affinity"
        case .removed: "which has been replaced"
        case .antiAffinity(to: let other, in: let domain):
            "because that would violate its anti-affinity to pod \(other) in \(domain)"
        case .existingAntiAffinity(of: let other, in: let domain):
            "because the anti-affinity of pod \(other) excludes it from \(domain)"
        case .affinityKey(let key): "which lacks the label \(key) required by the pod's affinity"
        case .affinity(let domain): "because no pod matching its pod affinity runs in \(domain) yet"
        case .spreadKey(let key): "which lacks the label \(key) required by the pod's topology spread constraint"
        case .spread(let domain, let pods, let minCount, let maxSkew):
            "because \(domain) would have \(pods.counted("pod")) and the emptiest topology domain only \(minCount), "
                + "which violates maxSkew \(maxSkew)"
        case .unknownVolume(let claim): "because the pod's PVC \(claim) does not exist"
        case .unboundVolume(let claim): "because the pod's PVC \(claim) is not bound"
        case .unreachableVolume(let claim): "which cannot reach the volume of PVC \(claim)"
        case .attachedVolume(let claim, let pod, let node):
            "because the volume of PVC \(claim) is attached to node \(node) for pod \(pod)"
        case .takenVolume(let claim, let pod): "because PVC \(claim) is ReadWriteOncePod and is in use by pod \(pod)"
        case .takenDisk(let disk, let pod): "where pod \(pod) already uses disk \(disk)"
        case .hostPort(let port, let pod):
            "where pod \(pod) already binds port \(port.port)/\(port.protocol) on \(port.address)"
        case .volumeLimit(let driver, let volumes, let limit):
            "where the volume attach limit for \(driver) is \(limit), but \(volumes) would be needed"
        case .missingFeature(let name): "which does not declare support for the required feature \(name)"
        case .unmetImageRequirements(let needs): "which does not meet the pod's image requirements (\(needs.text))"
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
