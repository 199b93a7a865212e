import Config
import Rollout
import TestSupport
import Testing

/// Runs the whole kubeadm playbook with real apt and dnf. The Kubernetes programs are fakes.
@Suite(.onDisposableMachine, .serialized)
struct KubeadmStepTests {
    private static let restart = [
        "systemctl daemon-reload", "systemctl restart kubelet", "systemctl is-active --quiet kubelet",
    ]

    private static let calls = [
        (PlaybookNodeRole.firstControlPlane, ["kubeadm upgrade apply --yes v1.36.2"], [] as [String]),
        (.worker, ["kubeadm upgrade node"], ["kubeadm upgrade node"]),
        (.controlPlane, ["kubeadm upgrade node"], []),
    ]

    @Test(arguments: calls)
    func `the commands run in order, and a second run repeats only the harmless ones`(
        role: PlaybookNodeRole,
        first: [String],
        again: [String]
    ) async throws {
        try await FakeKubeadmNode.run(as: role) { machine in
            let reports = try await machine.perform()
            #expect(reports.failureText == nil)
            #expect(reports.map(\.name) == machine.playbook.steps(for: role).map(\.name))
            #expect(try await machine.calls() == first + Self.restart)
            let versions = try await machine.command("kubeadm version; kubelet --version; apt-mark showhold")
            #expect(versions == "v1.36.2\nKubernetes v1.36.2\nkubeadm\nkubectl\nkubelet\n")
            let flags = try await machine.command("cat \(FakeKubeadmNode.flags)")
            #expect(flags == "KUBELET_KUBEADM_ARGS=\"--node-ip=10.0.0.7 --v=2\"\n", "this kubelet would not start")
            let second = try await machine.perform()
            #expect(second.failureText == nil)
            // The etcd snapshot step always runs, to report where the snapshot is.
            let repeated = 1 + again.count + (role == .firstControlPlane ? 1 : 0)
            #expect(second.filter { $0.outcome == .alreadyDone }.count == reports.count - repeated)
            #expect(try await machine.calls() == again + Self.restart)
        }
    }

    private static let faults = [
        ("kubeadm-apply", "upgrade the control plane"), ("systemctl-restart", "restart kubelet"),
        ("package", "install kubeadm"), ("kubectl-readyz", "upgrade the control plane"),
        ("kubelet-package", "install kubelet and kubectl"), ("systemctl-is-active", "restart kubelet"),
        ("staying", "restart kubelet"),
    ]

    @Test(arguments: faults.prefix(TestThoroughness.cases(1, of: faults.count)))
    func `a failure stops at its step, and the next run completes the upgrade`(
        fault: String,
        step: String
    )
        async throws
    {
        try await FakeKubeadmNode.run(as: .firstControlPlane) { machine in
            let hidden = ["package": "kubeadm", "kubelet-package": "kubelet"][fault]
            if let hidden { try await machine.command("mv /var/lib/evenkeel/packages/\(hidden)_* /old/") }
            if hidden == nil { try await machine.fail(fault) }
            #expect(try await machine.perform().failedStep == step)
            if let hidden { try await machine.command("mv /old/\(hidden)_1.36.2* /var/lib/evenkeel/packages/") }
            try await machine.clearFailures()
            let second = try await machine.perform()
            #expect(second.count == machine.playbook.steps(for: .firstControlPlane).count)
            #expect(second.failureText == nil)
            #expect(try await machine.command("kubelet --version") == "Kubernetes v1.36.2\n")
        }
    }

    /// `kubeadm upgrade` has many phases after the API server upgrade, and can be interrupted in any of them.
    @Test(arguments: [(PlaybookNodeRole.firstControlPlane, "apply"), (.controlPlane, "node")])
    func `an upgrade that is cut off after any phase is completed by the next run`(
        role: PlaybookNodeRole,
        command: String
    ) async throws {
        let phases = try #require(FakeKubeadmNode.phases[command])
        try await FakeKubeadmNode.run(as: role) { machine in
            for stage in machine.playbook.stages.indices {
                machine.playbook.stages[stage].steps.removeAll { !$0.name.hasPrefix("upgrade the control plane") }
            }
            try await machine.command("dpkg --install /var/lib/evenkeel/packages/kubeadm_*.deb")
            for phase in phases {
                try await machine.command(
                    "rm -rf /var/lib/phases /var/lib/evenkeel/upgraded; touch /fail/after-\(phase)"
                )
                #expect(try await machine.perform().map(\.outcome) == [.failed], "\(phase)")
                try await machine.clearFailures()
                #expect(try await machine.perform().map(\.outcome) == [.done], "\(phase)")
                let done = try await machine.command("cd /var/lib/phases; grep -l --line-regexp 1.36.2 * || :")
                #expect(done.split(separator: "\n").map(String.init) == phases.sorted(), "\(phase)")
            }
            _ = try await machine.calls()
            #expect(try await machine.perform().map(\.outcome) == [.alreadyDone])
            #expect(try await machine.calls().isEmpty)
        }
    }

    @Test func `with .rpm files no repository is used, and a missing file stops the step`()
        async throws
    {
        try await FakeKubeadmNode.run(isRPM: true) { machine in
            try await machine.command(
                """
                mkdir -p /etc/yum.repos.d
                printf '[far]\\nname=far\\nbaseurl=file:///nowhere\\nenabled=1\\n' >/etc/yum.repos.d/far.repo
                mv /var/lib/evenkeel/packages/kubectl* /
                """
            )
            #expect(try await machine.perform().failedStep == "install kubelet and kubectl")
            #expect(try await machine.command("kubelet --version") == "Kubernetes v1.35.4\n")
            try await machine.command("mv /kubectl* /var/lib/evenkeel/packages/")
            #expect(try await machine.perform().failureText == nil)
            let installed = "rpm --query --queryformat '%{VERSION} ' kubeadm kubelet kubectl; kubelet --version"
            #expect(try await machine.command(installed) == "1.36.2 1.36.2 1.36.2 Kubernetes v1.36.2\n")
            #expect(try await machine.perform().map(\.outcome) == [.alreadyDone, .done, .alreadyDone, .done])
        }
    }

    @Test(arguments: [
        (PlaybookNodeRole.firstControlPlane, "apply --yes v1.36.2"), (.controlPlane, "node"), (.worker, "node"),
    ])
    func `each upgrade command gets the patches, and the checks to ignore`(
        role: PlaybookNodeRole,
        command: String
    ) async throws {
        try await FakeKubeadmNode.run(as: role) { machine in
            let reports = try await machine.perform(["PATCHES": "/etc/patches", "IGNORE_CHECKS": "CreateJob"])
            #expect(reports.failureText == nil)
            let options = "--patches /etc/patches --ignore-preflight-errors CreateJob"
            #expect(try await machine.calls().first == "kubeadm upgrade \(command) \(options)")
        }
    }

    @Test func `the EXTRA packages are installed together with kubeadm`() async throws {
        try await FakeKubeadmNode.run { machine in
            for name in ["cri-tools", "kubernetes-cni"] {
                try await machine.makePackage(name, "2", in: FakeKubeadmNode.packages, program: "echo \(name)")
            }
            try await machine.fail("kubeadm-node")
            let reports = try await machine.perform(["EXTRA": "cri-tools_2_all.deb kubernetes-cni_2_all.deb"])
            #expect(reports.failedStep == "upgrade the kubelet config")
            #expect(try await machine.command("cri-tools; kubernetes-cni") == "cri-tools\nkubernetes-cni\n")
        }
    }
}
