package import ClusterModel

/// Tells which nodes reboot by kexec.
///
/// The first node of a group tries kexec, and the second boots through its firmware. Until both have passed, GRUB's
/// default stays the old kernel. After any failure, the rest of the group uses the firmware.
package struct KexecProof: Sendable {
    /// A node's part in the proof. The journal stores it. A node that only relies on the proof has none.
    package enum Step: Hashable, Sendable, Codable {
        case kexecBegan
        case defaultChanged
        case firmwareBegan
        case gaveUp(reason: LocalizableMessage)

        fileprivate var isKexec: Bool { self == .kexecBegan || self == .defaultChanged }
    }

    private var groups: [[String]] = []
    private var groupOfNode: [String: Int] = [:]
    private var steps: [String: Step] = [:]

    mutating func setGroups(_ groups: [[String]]) {
        self.groups = groups
        groupOfNode = Dictionary(groups.indices.flatMap { index in groups[index].map { ($0, index) } }) { $1 }
    }

    package mutating func record(_ step: Step, of node: String) { steps[node] = step }

    package func keepsOldDefault(_ node: String) -> Bool { steps[node] == .kexecBegan }

    /// Decides about the reboot that comes next. `step` must be recorded before it.
    package func nextBoot(of node: String, in run: RunView) -> (usesKexec: Bool, step: Step?) {
        guard let group = groupOfNode[node] else { return (false, nil) }
        let peers = steps.filter { groupOfNode[$0.key] == group }
        let isRefused = peers.contains { peer, step in
            if case .gaveUp = step { true } else { run.nodes[peer]?.hasFailed == true }
        }
        if let own = steps[node] { return own.isKexec && isRefused ? (false, .firmwareBegan) : (own.isKexec, nil) }
        let (kexec, firmware) = (peers.filter(\.value.isKexec).keys, peers.filter { !$0.value.isKexec }.keys)
        let hasFirmwareBegun = firmware.contains {
            Self.hasPassed($0, in: run) || run.recorded.isUnfinished($0) && run.nodes[$0]?.hasFailed == false
        }
        let byFirmware: (Bool, Step?) = (false, hasFirmwareBegun ? nil : .firmwareBegan)
        if isRefused { return byFirmware }
        if kexec.isEmpty {
            let hasPeerLeft = groups[group].contains {
                $0 != node && run.recorded.isUnfinished($0) && run.nodes[$0]?.lastReboot == nil
                    && run.nodes[$0]?.hasFailed == false
            }
            return hasFirmwareBegun || hasPeerLeft ? (true, .kexecBegan) : byFirmware
        }
        guard kexec.contains(where: { Self.hasPassed($0, in: run) }), hasFirmwareBegun else { return byFirmware }
        return (true, isProvenByFirmware(node, in: run) ? nil : .kexecBegan)
    }

    /// The nodes in service that run the new kernel, and still have the old one as their default.
    package func nodesWithOldDefault(in run: RunView) -> [String] {
        steps.filter { $0.value == .kexecBegan && run.isBackInService($0.key) }.keys.sorted()
    }

    fileprivate func isProvenByFirmware(_ node: String, in run: RunView) -> Bool {
        steps.contains {
            groupOfNode[$0.key] == groupOfNode[node] && !$0.value.isKexec && Self.hasPassed($0.key, in: run)
        }
    }

    private static func hasPassed(_ node: String, in run: RunView) -> Bool {
        run.isBackInService(node) && run.nodes[node]?.hasFailed == false
    }
}

/// Makes the new kernel the default on the nodes that have waited for a boot through the firmware.
struct ChangeDefaultKernels: BackgroundRule {
    func decide(in run: inout RunView) -> Decision {
        guard run.session.waveStart.awaitedWindowStart == nil, run.cluster != nil else { return .idle }
        let proof = run.recorded.kexec
        let due = proof.nodesWithOldDefault(in: run).filter { proof.isProvenByFirmware($0, in: run) }
        return Decision(effects: due.map { .changeDefaultKernel(node: $0) })
    }
}

struct WaitForDefaultKernels: RunRule {
    func decide(in run: inout RunView) -> Decision? {
        guard run.session.inFlight.contains(where: { if case .changeDefaultKernel = $0 { true } else { false } }) else {
            return nil
        }
        let reason: LocalizableMessage = "waiting for the new kernel to become the default"
        return .wait(Wait(reason, since: run.startOfWait(for: reason), deadline: nil))
    }
}
