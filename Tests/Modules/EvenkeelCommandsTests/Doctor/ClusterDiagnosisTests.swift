import BackendAPI
import ClusterModel
import Testing

@testable import EvenkeelCommands
@testable import NodeAccess
@testable import Operations

/// Tests the findings that `evenkeel doctor --ssh` derives from the reports of machines.
struct ClusterDiagnosisTests {
    private static let now = Instant(milliseconds: 1_795_000_000_000)

    private func findings(_ report: MachineHealthReport) -> [ClusterDiagnosis.Problem] {
        var diagnosis = ClusterDiagnosis(of: Cluster(nodes: []), HealthReport(), at: Self.now)
        diagnosis.addMachineFindings(from: report, Self.now)
        return diagnosis.findings
    }

    /// Returns the findings for a machine that reports this line.
    private func findings(_ line: String) -> [ClusterDiagnosis.Problem] {
        findings(MachineHealthReport(facts: ["w-1": NodeFacts(line, sentAt: Self.now, receivedAt: Self.now)]))
    }

    private static func etcd(
        _ id: String = "a",
        of members: [String] = ["a"],
        _ change: (inout EtcdStatusReport) -> Void = { _ in }
    ) -> EtcdStatusReport {
        var report = EtcdStatusReport(
            id: id,
            version: "3.5.9",
            leader: "a",
            databaseBytes: 1 << 20,
            usedBytes: 1 << 20,
            members: members.map { EtcdStatusReport.Member(id: $0, name: "cp-\($0)", isLearner: false) },
            alarms: []
        )
        change(&report)
        return report
    }

    private func pod(on node: String) -> Pod {
        let web = WorkloadID(kind: "Service", namespace: "shop", name: "web")
        let owner = OwnerReference(kind: "Service", name: "web")
        return Pod(id: PodID(namespace: "shop", name: node), node: node, owner: owner, workload: web)
    }

    @Test func `the next releases are named, and what has to change before each`() {
        var cluster = Cluster(nodes: [Node(name: "w-1", allocatable: .zero, kubeletVersion: Version("1.36.2"))])
        func diagnosis() -> ClusterDiagnosis { ClusterDiagnosis(of: cluster, HealthReport(), at: Self.now) }
        #expect(diagnosis().notes.last == "ready for 1.37; readiness for 1.38 was not fully checked")
        var machines = PreUpgradeNodeConfigs()
        let words = "words\t\t/usr/bin/kubelet --boot-id-file=/x --v=2 --machine-id-file /y\n"
        machines.add(
            ComponentConfigFiles(words),
            of: "w-1",
            parse: CommandLineClusterAccess(options: ClusterOptions()).parseComponentConfig
        )
        cluster.upgradeCheckData.merge(machines.evidence)
        let found = diagnosis()
        #expect(
            found.notes.last
                == "2 things have to change before you upgrade to 1.37; readiness for 1.38 was not fully checked"
        )
        #expect(found.nextReleases.map(\.missing) == [2, 0])
        #expect(found.findings.filter { $0.check == "next-release" }.count == 2)
    }

    @Test func `the out-of-service taint is reported on a Ready node, but not on a dead one`() {
        let taint = Taint(key: "node.kubernetes.io/out-of-service", value: "nodeshutdown", effect: .noExecute)
        let nodes = [
            Node(name: "w-1", taints: [taint], allocatable: .zero),
            Node(name: "w-2", taints: [taint], ready: false, allocatable: .zero),
            Node(name: "w-3", allocatable: .zero),
        ]
        let found = ClusterDiagnosis(of: Cluster(nodes: nodes), HealthReport(), at: Self.now).findings
        #expect(found.filter { $0.check == "out-of-service-taint" }.map(\.subject) == ["w-1"])
    }

    @Test(arguments: [
        ("disk\t41943040\t20971520\t/", []), ("disk\t41943040\t5242880\t/", ["warning"]),
        ("disk\t41943040\t2097152\t/var/lib/containerd", ["broken"]), ("disk\t8388608\t2097152\t/", ["warning"]),
    ])
    func `disk space is judged by the kubelet's limits`(line: String, severities: [String]) {
        let found = findings(line)
        #expect(found.map(\.severity.rawValue) == severities)
        #expect(found.allSatisfy { $0.check == "disk-space" && $0.subject == "w-1" && $0.message.contains("GiB") })
    }

    @Test(arguments: [(0, nil), (900, nil), (-4000, "behind"), (60_000, "ahead of")] as [(Int64, String?)])
    func `a clock offset is reported only if it exceeds the tolerance`(milliseconds: Int64, side: String?) {
        let clock = Double(Self.now.milliseconds + milliseconds) / 1000
        let found = findings("clock\t\(clock)")
        #expect(found.map(\.check) == (side == nil ? [] : ["clock"]))
        if let side { #expect(found.first?.message.contains(side) == true) }
    }

    @Test func `a certificate on a machine is reported before it expires`() {
        let soon = Self.now.milliseconds / 1000 + 86_400 * 10
        let found = findings("certificate\t\(soon)\t/etc/kubernetes/pki/apiserver.crt")
        #expect(found.map(\.check) == ["certificate"])
        #expect(found.first?.message.contains("in 10 days") == true)
    }

    @Test(arguments: [
        ("/etc/kubernetes/pki/etcd/peer.crt", "--playbook kubeadm-renew-certificates"),
        ("/etc/kubernetes/pki/front-proxy-ca.crt", "rotate this CA"),
        ("/var/lib/rancher/k3s/server/tls/client-admin.crt", "restart k3s"),
        ("/var/lib/kubelet/pki/kubelet-client-current.pem", "kubectl get csr"),
    ])
    func `the fix for a certificate names what renews it`(path: String, fix: String) {
        let found = findings("certificate\t\(Self.now.milliseconds / 1000 + 86_400)\t\(path)")
        #expect(found.map { $0.fix.contains(fix) } == [true], "\(found)")
    }

    @Test(arguments: [true, false])
    func `only a kubeadm cluster gets the playbook for the API server's certificate`(isKubeadm: Bool) {
        var (cluster, report) = (Cluster(nodes: []), HealthReport())
        cluster.upgradeCheckData.isKubeadm = isKubeadm
        report.serverCertificateExpiry = Self.now + .seconds(86_400)
        let found = ClusterDiagnosis(of: cluster, report, at: Self.now).findings.filter { $0.check == "certificate" }
        #expect(found.map { $0.fix.hasSuffix("--ssh --save plan.json && evenkeel run plan.json") } == [isKubeadm])
    }

    @Test func `a healthy etcd gets a note and no finding`() {
        var diagnosis = ClusterDiagnosis(of: Cluster(nodes: []), HealthReport(), at: Self.now)
        let members = ["a", "b", "c"]
        let reports = members.map { ("cp-\($0)", Self.etcd($0, of: members)) }
        diagnosis.addMachineFindings(
            from: MachineHealthReport(etcd: Dictionary(uniqueKeysWithValues: reports)),
            Self.now
        )
        #expect(diagnosis.findings.isEmpty)
        #expect(diagnosis.notes == ["etcd 3.5.9: 3 members, 1 MiB database"])
        #expect(diagnosis.text.contains("etcd 3.5.9"))
    }

    static let etcdProblems: [(EtcdStatusReport, [String])] = [
        (etcd(of: ["a", "b", "c"]), ["etcd-member", "etcd-member"]),
        (etcd(of: ["a", "b"]) { $0.members[1].isLearner = true }, ["etcd-member", "etcd-member"]),
        (etcd { $0.leader = "" }, ["etcd-leader"]),
        (etcd { $0.alarms = [.init(member: "a", name: "NOSPACE")] }, ["etcd-alarm"]),
        (etcd { ($0.databaseBytes, $0.usedBytes) = (17 << 27, 17 << 27) }, ["etcd-size"]),
        (etcd { $0.databaseBytes = 1 << 30 }, ["etcd-size"]),
    ]

    @Test(arguments: etcdProblems)
    func `each etcd problem is reported with a fix`(report: EtcdStatusReport, checks: [String]) {
        let found = findings(MachineHealthReport(etcd: ["cp-a": report]))
        #expect(found.map(\.check) == checks)
        #expect(found.allSatisfy { !$0.fix.isEmpty && !$0.message.isEmpty })
    }

    @Test func `members that disagree are named`() {
        let other = Self.etcd("b", of: ["a", "b"]) { ($0.leader, $0.version) = ("b", "3.4.3") }
        let reports = ["cp-a": Self.etcd(of: ["a", "b"]), "cp-b": other]
        #expect(
            findings(MachineHealthReport(etcd: reports)).map(\.check) == [
                "etcd-members", "etcd-leader", "etcd-version",
            ]
        )
    }

    @Test func `a machine that cannot be checked is a finding`() {
        #expect(
            findings(MachineHealthReport(failedChecks: ["w-1 over SSH: no route"])).map(\.check) == ["not-looked-at"]
        )
    }

    /// The only pod of `db` was stopped for a maintenance that failed. One of the three pods of `web` is missing.
    @Test func `a service that lacks pods is reported, and so is the cordoned host`() {
        let ids = ["db", "web"].map { WorkloadID(kind: "Service", namespace: "shop", name: $0) }
        var host = Node(name: "db-1", allocatable: ResourceAmounts(cpu: 4000, pods: 10))
        (host.unschedulable, host.cordonOwner) = (true, "run-1")
        let pods = ["web-1", "web-2"].map(pod)
        let cluster = Cluster(
            nodes: [host] + pods.map { Node(name: $0.id.name, allocatable: host.allocatable) },
            pods: pods,
            workloads: zip(ids, [1, 3]).map { Workload(id: $0, replicas: $1) }
        )
        let found = HealthReport(of: cluster).problems
        #expect(found.map(\.subject) == ["shop/db", "shop/web", "db-1"])
        #expect(found.map(\.severity) == [.broken, .warning, .warning])
        #expect(found[0].message == "0 of 1 pods are healthy" && found[1].message == "2 of 3 pods are healthy")
        #expect(found[2].fix.contains("evenkeel uncordon db-1 --owner run-1"))
        let text = ClusterDiagnosis(of: cluster, in: "Compose", HealthReport(of: cluster), at: Self.now).text
        #expect(text.contains("BROKEN  shop/db: 0 of 1 pods are healthy"), "\(text)")
    }

    @Test(arguments: [(["a", "b"], 1), (["a"], 0)])
    func `if no node can be drained, each obstacle of the plan is reported once`(stuck: [String], count: Int) {
        let nodes = ["a", "b"].map { Node(name: $0, allocatable: ResourceAmounts(cpu: 4000, pods: 10)) }
        let pods = stuck.map { node in
            var pod = pod(on: node)
            pod.evictionRisks = [.immovable(why: "web can never leave", fix: "change its limits")]
            return pod
        }
        let found = ClusterDiagnosis(of: Cluster(nodes: nodes, pods: pods), HealthReport(), at: Self.now).findings
        #expect(found.count { $0.fix == "change its limits" && $0.severity == .warning } == count, "\(found)")
    }

    @Test func `the responses of the etcd gateway are parsed`() throws {
        let text = """
            {"header":{"cluster_id":"14841639068965178418","member_id":"10276657743932975437","raft_term":"2"},\
            "version":"3.4.23","dbSize":"20480","leader":"10276657743932975437","raftIndex":"4","raftTerm":"2",\
            "dbSizeInUse":"16384"}
            {"header":{"member_id":"10276657743932975437"},"members":[{"ID":"10276657743932975437","name":"lab",\
            "peerURLs":["http://localhost:2380"],"clientURLs":["http://127.0.0.1:2379"]},{"ID":"16","isLearner":true}]}
            {"header":{"member_id":"10276657743932975437"},"alarms":[{"memberID":"16","alarm":"NOSPACE"}]}
            """
        let report = try #require(EtcdStatusReport(text))
        #expect(report.id == "8e9e05c52164694d")
        #expect(report.leader == report.id)
        #expect((report.version, report.databaseBytes, report.usedBytes) == ("3.4.23", 20480, 16384))
        #expect(report.members.map(\.name) == ["lab", "<not started>"])
        #expect(report.members.map(\.isLearner) == [false, true])
        #expect(report.alarms == [EtcdStatusReport.Alarm(member: "10", name: "NOSPACE")])
        #expect(EtcdStatusReport("404 page not found") == nil)
    }
}
