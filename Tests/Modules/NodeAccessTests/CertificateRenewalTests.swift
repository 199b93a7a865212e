import Config
import Rollout
import Testing

@testable import NodeAccess

/// Tests the playbook `kubeadm-renew-certificates`. `make e2e` also has the real kubeadm and API servers.
@Suite(.onDisposableMachine, .serialized)
struct CertificateRenewalTests {
    private static let pki = FakeControlPlaneNode.pki
    private static let restarts = [
        "kube-apiserver ends behind the firewall", "kube-controller-manager ends", "kube-scheduler ends",
    ]
    private static let files = "cat \(pki)/apiserver.* \(pki)/etcd/server.* /etc/kubernetes/*.conf"
    private static let etcdProcess = "ss -Hltnp 'sport = :2379' | grep -o 'pid=[0-9]*'"

    private static func served(at port: Int) -> String {
        "openssl s_client -connect 127.0.0.1:\(port) </dev/null 2>/dev/null | openssl x509"
    }

    @Test func `the servers get new certificates once, and etcd keeps running`() async throws {
        try await FakeControlPlaneNode.run { machine in
            #expect(try await machine.preflight().findings == [])
            let (old, etcd) = (try await machine.command(Self.files), try await machine.command(Self.etcdProcess))
            let reports = try await machine.perform()
            #expect(reports.notDone == [], "\(reports.failureText ?? "")")
            #expect(try await machine.calls() == ["kubeadm renews"] + Self.restarts)
            for port in [6443, 2379] {
                try await machine.command("\(Self.served(at: port)) | openssl x509 -noout -checkend \(300 * 86_400)")
            }
            #expect(try await machine.command(Self.etcdProcess) == etcd)
            #expect(try await machine.command("iptables -S INPUT") == "-P INPUT ACCEPT\n")
            #expect(reports.noticeLines.last?.hasPrefix("copies of admin.conf") == true)

            let backup = "/var/backups/evenkeel/certificates-run"
            #expect(try await machine.command(Self.files.replacing(" /", with: " \(backup)/")) == old)
            #expect(try await machine.command("stat -c %a \(backup); find \(backup) -name '*ca.key'") == "700\n")
            #expect(try await machine.perform().map(\.outcome) == [.alreadyDone, .alreadyDone])
            #expect(try await machine.calls().isEmpty)
        }
    }

    @Test func `an etcd that still serves its old certificate is restarted`() async throws {
        try await FakeControlPlaneNode.run(after: "touch /etc/copied") { machine in
            #expect(try await machine.perform().failureText == nil)
            let file = try await machine.command("openssl x509 -in \(Self.pki)/etcd/server.crt")
            #expect(try await machine.command(Self.served(at: 2379)) == file)
        }
    }

    @Test func `if the API server refuses a new kubeconfig, the old certificates are served again`() async throws {
        try await FakeControlPlaneNode.run { machine in
            let state = "\(Self.files); \(Self.served(at: 6443)); iptables -S INPUT"
            let old = try await machine.command(state)
            try await machine.fail("scheduler")
            let failure = try await machine.perform().failureText
            #expect(failure?.contains("does not accept /etc/kubernetes/scheduler.conf") == true, "\(failure ?? "")")
            #expect(try await machine.command(state) == old)
            #expect(try await machine.calls() == ["kubeadm renews"] + Self.restarts + Self.restarts)

            try await machine.clearFailures()
            #expect(try await machine.perform().map(\.outcome) == [.alreadyDone, .done])
        }
    }

    @Test func `only a control-plane node with a certificate that ends soon needs the playbook`() async throws {
        try await FakeControlPlaneNode.run { machine in
            var worker = machine
            worker.environment.role = .worker
            let outcomes = [
                try await machine.needs(), try await machine.needs(["WITHIN_DAYS": "30"]),
                try await machine.needs(["WITHIN_DAYS": "10"]), try await worker.needs(),
                try await machine.needs(["WITHIN_DAYS": "soon"]),
            ].map(\.outcome)
            #expect(outcomes == [.done, .done, .alreadyDone, .alreadyDone, .failed])
        }
    }

    private static let defects = [
        ("rm $pki/etcd/ca.key", "problem external-ca/etcd/ca"),
        ("authority front-proxy-ca 10", "problem ca-expires/front-proxy-ca"),
        ("authority front-proxy-ca 200", "warning ca-expires/front-proxy-ca"),
        ("cp /etc/kubernetes/admin.conf /etc/kubernetes/kubelet.conf", "warning kubelet-certificate"),
        ("echo 'client-certificate: /a.crt' >/etc/kubernetes/admin.conf", "problem certificate/admin.conf"),
        ("rm /etc/kubernetes/scheduler.yaml", "problem kube-scheduler/config"),
        ("rm /etc/kubernetes/manifests/kube-scheduler.yaml", "problem kube-scheduler/manifest"),
        ("rm /opt/bin/kubeadm", "problem kubeadm/missing"),
    ]

    @Test(arguments: defects)
    func `a defect is found before the first cordon`(defect: String, finding: String) async throws {
        try await FakeControlPlaneNode.run { machine in
            try await machine.command("\(FakeControlPlaneNode.functions)\n\(defect) 2>/dev/null")
            let old = try await machine.command(Self.files)
            #expect(try await machine.preflight().findings.map { "\($0.kind) \($0.code)" } == [finding])
            #expect(try await machine.command(Self.files) == old)
        }
    }
}
