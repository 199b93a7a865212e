import BackendAPI
import ClusterModel
import NodeAccess

/// Checks the disks, clocks, certificates and etcd members that the nodes report over SSH.
extension ClusterDiagnosis {
    mutating func addMachineFindings(from machines: MachineHealthReport, _ now: Instant) {
        if !machines.facts.isEmpty { notes.append("\(Self.count(machines.facts.count, "machine")) checked over SSH") }
        for (node, facts) in machines.facts.sorted(by: { $0.key < $1.key }) {
            checkDisks(node, facts)
            checkClock(node, facts)
            checkSelfUpdates(node, facts)
            checkCertificates(node, facts, now)
        }
        checkEtcd(
            machines.etcd.sorted { $0.key < $1.key }.map { ($0.key, $0.value) },
            reachable: machines.reachableMembers
        )
        for text in machines.failedChecks {
            add("not-looked-at", .warning, "", text, "resolve the cause and try again, or do this check manually")
        }
        sort()
    }

    /// Reports a node whose disks are nearly full. Uses the kubelet's default thresholds: the kubelet removes images
    /// below 15 % free space, and evicts pods below 10 %.
    private mutating func checkDisks(_ node: String, _ facts: NodeFacts) {
        for disk in facts.disks where disk.totalBytes > 0 {
            let percent = disk.freeBytes * 100 / disk.totalBytes
            let isShort = disk.freeBytes < 3 << 30
            guard percent < 15 || isShort else { continue }
            let size = "\(Self.sizeText(disk.freeBytes)) of \(Self.sizeText(disk.totalBytes)) free on \(disk.path)"
            let meaning =
                percent < 10
                ? "the kubelet evicts pods when less than 10 % is free"
                : percent < 15
                    ? "the kubelet removes unused images when less than 15 % is free"
                    : "there may not be enough space for new images"
            add(
                "disk-space",
                percent < 10 ? .broken : .warning,
                node,
                "\(size) (\(percent) %): \(meaning)",
                "free up space before pods move to this node: remove old images (crictl rmi --prune), logs and old packages"
            )
        }
    }

    private mutating func checkClock(_ node: String, _ facts: NodeFacts) {
        // The network round trip makes the measured clock skew imprecise. Subtract the possible error, so that only a
        // skew that surely exists is reported.
        let skewMilliseconds = abs(facts.clockSkewMilliseconds) - facts.clockUncertaintyMilliseconds
        guard skewMilliseconds > 1000 else { return }
        let direction = facts.clockSkewMilliseconds > 0 ? "ahead of" : "behind"
        let message = "the machine's clock is about \(skewMilliseconds) ms \(direction) the local clock"
        add("clock", skewMilliseconds > 30_000 ? .broken : .warning, node, message, "synchronize both clocks with NTP")
    }

    private mutating func checkSelfUpdates(_ node: String, _ facts: NodeFacts) {
        for (verb, programs) in [("patches", facts.patchedBy), ("reboots", facts.rebootedBy)] {
            for program in programs ?? [] {
                let message = "\(program) \(verb) the machine automatically, without draining or verifying the node"
                add(
                    "self-update",
                    .warning,
                    node,
                    message,
                    "disable automatic patching and reboots, and use `evenkeel maintain` instead"
                )
            }
        }
    }

    private mutating func checkCertificates(_ node: String, _ facts: NodeFacts, _ now: Instant) {
        for certificate in facts.certificates {
            let days = certificate.expires.since(now).components.seconds / 86_400
            guard days < 30 else { continue }
            add(
                "certificate",
                days < 3 ? .broken : .warning,
                node,
                "\(certificate.path) expires at \(certificate.expires), in \(Self.count(days, "day"))",
                CertificateRenewalInstructions.fix(forFile: certificate.path)
            )
        }
    }

    // MARK: etcd

    /// The default quota of etcd is 2 GiB. Above it, etcd accepts no more writes.
    private static let defaultEtcdQuota: Int64 = 2 << 30

    private mutating func checkEtcd(_ reports: [(node: String, report: EtcdStatusReport)], reachable: Set<String>) {
        guard let first = reports.first(where: { !$0.report.members.isEmpty })?.report else { return }
        let members = first.members.filter { !$0.isLearner }
        let answering = Set(reports.map(\.report.id))
        notes.append(
            "etcd \(first.version): \(Self.count(members.count, "member")), "
                + "\(Self.sizeText(UInt64(max(0, first.databaseBytes)))) database"
        )
        for member in first.members where !answering.contains(member.id) {
            if reachable.contains(member.id) {
                let address = member.addresses.first ?? member.name
                let fix = "if this member runs on an external host, list the host under `machines` in the config"
                add(
                    "etcd-member",
                    .note,
                    member.name,
                    "this etcd member responds at \(address), but was not checked over SSH",
                    fix
                )
                continue
            }
            add(
                "etcd-member",
                .broken,
                "\(member.name) (\(member.id))",
                "this etcd member is not responding (the etcd cluster has \(members.count) members and needs "
                    + "\(members.count / 2 + 1) for quorum)",
                "start the member or, if its machine is permanently gone, drain the node with --powered-off and "
                    + "--remove-etcd-member (or: etcdctl member remove \(member.id))"
            )
        }
        for learner in first.members where learner.isLearner {
            let fix = "wait for the member to catch up, then run: etcdctl member promote \(learner.id)"
            add("etcd-member", .warning, learner.name, "this etcd member is still a non-voting learner", fix)
        }
        if members.count > 1, members.count.isMultiple(of: 2) {
            let message = """
                a cluster of \(members.count) members tolerates no more failures than a cluster of \
                \(members.count - 1)
                """
            add("etcd-members", .warning, "etcd", message, "add or remove a member, so that the count is odd")
        }
        checkEtcdLeaders(reports)
        for alarm in Set(reports.flatMap(\.report.alarms)).sorted(by: { ($0.member, $0.name) < ($1.member, $1.name) }) {
            let fix =
                alarm.name == "NOSPACE"
                ? "compact and defragment every member, then run `etcdctl alarm disarm`"
                : "check the affected member's log, then run `etcdctl alarm disarm`"
            add("etcd-alarm", .broken, alarm.member, "the etcd member with this ID raised the \(alarm.name) alarm", fix)
        }
        for (node, report) in reports { checkEtcdDatabase(node, report) }
    }

    private mutating func checkEtcdLeaders(_ reports: [(node: String, report: EtcdStatusReport)]) {
        for (node, report) in reports where report.leader.isEmpty {
            let fix = "make sure a majority of members are running and can reach each other on port 2380"
            add("etcd-leader", .broken, node, "the etcd member on this machine has no leader", fix)
        }
        let leaders = Set(reports.map(\.report.leader)).subtracting([""]).sorted()
        if leaders.count > 1 {
            let message = "the members report different leaders: \(leaders.joined(separator: ", "))"
            add(
                "etcd-leader",
                .warning,
                "etcd",
                message,
                "rerun the check; if the leaders still differ, check connectivity between the members"
            )
        }
        let versions = Set(reports.map(\.report.version)).sorted()
        if versions.count > 1 {
            let message = "the members run different versions: \(versions.joined(separator: ", "))"
            add(
                "etcd-version",
                .warning,
                "etcd",
                message,
                "upgrade all members to the same version before the next Kubernetes upgrade"
            )
        }
    }

    private mutating func checkEtcdDatabase(_ node: String, _ report: EtcdStatusReport) {
        let (size, used) = (report.databaseBytes, report.usedBytes)
        let text = "\(Self.sizeText(UInt64(max(0, size)))) (\(Self.sizeText(UInt64(max(0, used)))) in use)"
        if size > Self.defaultEtcdQuota / 4 * 3 {
            let message =
                "the etcd database size is \(text); etcd rejects writes once it reaches the quota (2 GiB by default)"
            add(
                "etcd-size",
                size > Self.defaultEtcdQuota / 20 * 19 ? .broken : .warning,
                node,
                message,
                Self.defragmentFix
            )
        } else if size > 256 << 20, used < size / 2 {
            add("etcd-size", .note, node, "the etcd database is fragmented, with a size of \(text)", Self.defragmentFix)
        }
    }

    private static let defragmentFix = "defragment one member at a time, the leader last: etcdctl defrag"

    static func sizeText(_ bytes: UInt64) -> String {
        if bytes < 1 << 30 { return "\(bytes >> 20) MiB" }
        let tenths = bytes / 107_374_182
        return "\(tenths / 10).\(tenths % 10) GiB"
    }
}
