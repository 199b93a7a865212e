import Config
import Testing

@testable import NodeAccess

/// Tests an upgrade that can be rolled back. The test machine has real apt and dpkg, and fake cluster programs.
@Suite(.onDisposableMachine, .serialized)
struct TwoStepUpgradeTests {
    /// A fake kubeadm that writes the API server's manifest from the cluster configuration. The new version also
    /// removes the kubelet's flags.
    private static func kubeadm(_ version: String) -> String {
        """
        if test "$1" = version; then echo "v\(version)"; exit 0; fi
        if test "$1" = config || test "$1" = certs; then exit 0; fi
        echo "kubeadm $*" >>/var/log/calls
        test ! -e "/fail/kubeadm-$2" || { echo "kubeadm: told to fail" >&2; exit 1; }
        test \(version) = 1.35.4 || echo 'KUBELET_KUBEADM_ARGS=""' >\(FakeKubeadmNode.flags)
        {
          sed -n 's/^    value: "\\(1[.][0-9]*\\)"$/    - --emulated-version=\\1/p' /var/lib/settings | head -n 1
          echo "    image: registry.k8s.io/kube-apiserver:v\(version)"
        } >/etc/kubernetes/manifests/kube-apiserver.yaml
        """
    }

    private static let kubectl = """
        case "$*" in
        *"get configmap"*) cat /var/lib/settings ;;
        *"create configmap"*) for file in "$@"; do test ! -f "$file" || cat "$file"; done ;;
        *annotate*) shift 6; echo "kubectl $*" >>/var/log/calls ;;
        *replace*) cat >/var/lib/settings ;;
        esac
        """

    private static let settings = """
        apiServer:
          certSANs:
          - api.example
          extraArgs:
          - name: authorization-mode
            value: Node,RBAC
        apiVersion: kubeadm.k8s.io/v1beta4
        controllerManager: {}
        kind: ClusterConfiguration
        scheduler: {}
        """

    private func withNode(
        as role: PlaybookNodeRole = .firstControlPlane,
        _ body: (DisposableMachine) async throws -> Void
    ) async throws {
        try await DisposableMachine.run("kubeadm-upgrade", as: role, inputs: ["SNAPSHOT_DIR": "none"]) {
            machine in
            try await FakeKubeadmNode.install(
                on: machine,
                old: FakeKubeadmNode.packages,
                kubeadm: Self.kubeadm,
                kubectl: { _ in Self.kubectl }
            )
            try await machine.command("cat >/var/lib/settings <<'SETTINGS'\n\(Self.settings)\nSETTINGS")
            try await machine.command("echo '    - --feature-gates=Other=true' >/etc/kubernetes/manifests/another.yaml")
            try await body(machine)
        }
    }

    private func server(_ machine: DisposableMachine) async throws -> String {
        try await machine.command("cat /etc/kubernetes/manifests/kube-apiserver.yaml; kubelet --version")
    }

    private static let image = "    image: registry.k8s.io/kube-apiserver"
    private static let flag = "    - --emulated-version=1.35\n"
    private static let trial = "\(flag)\(image):v1.36.2\nKubernetes v1.35.4\n"

    @Test func `trial, rollback, trial and confirm change the API server, but only confirm changes the kubelet`()
        async throws
    {
        try await withNode { machine in
            func step(_ name: String, to state: String) async throws {
                #expect(try await machine.at(name).prepare().failureText == nil)
                #expect(try await machine.at(name).perform().failureText == nil)
                #expect(try await server(machine) == state, "\(name)")
            }
            try await machine.command("apt-mark hold kubeadm")
            let kept = "cat \(FakeKubeadmNode.flags); apt-mark showhold"
            let before = try await machine.command(kept)
            try await step("trial", to: Self.trial)
            #expect(try await machine.command(kept) == before)
            let sections = try await machine.command("grep -c extraArgs /var/lib/settings")
            #expect(sections == "3\n", "kubeadm reads only one extraArgs of a component")
            let apply = "kubeadm upgrade apply --yes v1.36.2"
            #expect(try await machine.calls() == ["\(apply) --etcd-upgrade=false --skip-phases=addon"])
            try await step("back", to: "\(Self.image):v1.35.4\nKubernetes v1.35.4\n")
            #expect(try await machine.command(kept) == before)
            #expect(try await machine.at("back").rollbackProblems() == [], "a rollback can be repeated")
            try await step("trial", to: Self.trial)
            try await step("confirm", to: "\(Self.image):v1.36.2\nKubernetes v1.36.2\n")
            #expect(try await machine.calls().contains(apply))
            // A second `confirm` repeats only harmless steps.
            try await step("confirm", to: "\(Self.image):v1.36.2\nKubernetes v1.36.2\n")
            #expect(try await !machine.calls().contains { $0.hasPrefix("kubeadm") })
        }
    }

    @Test(arguments: [PlaybookNodeRole.firstControlPlane, .controlPlane])
    func `a normal upgrade removes an emulation that was left in the settings, and says so`(
        role: PlaybookNodeRole
    ) async throws {
        try await withNode(as: role) { machine in
            try await machine.command(
                "sed -i 's/^  extraArgs:/&\\n  - name: emulated-version\\n    value: \"1.35\"/' /var/lib/settings"
            )
            let notices = try await machine.at("").perform().noticeLines
            #expect(notices.contains("--emulated-version was removed from the ConfigMap kubeadm-config"))
            #expect(try await machine.command("cat /var/lib/settings") == Self.settings + "\n")
            #expect(try await server(machine) == "\(Self.image):v1.36.2\nKubernetes v1.36.2\n")
        }
    }

    @Test func `a rollback to 1_33 restores the Node's CRI socket annotation before kubeadm runs`() async throws {
        try await withNode(as: .controlPlane) { machine in
            var back = machine.at("back")
            back.environment.targetVersion = "v1.33.4"
            for stage in back.playbook.stages.indices {
                back.playbook.stages[stage].steps.removeAll { !$0.name.hasPrefix("upgrade the control plane") }
            }
            let socket = "unix:///var/run/crio/crio.sock"
            try await back.command("echo 'containerRuntimeEndpoint: \(socket)' >/var/lib/kubelet/instance-config.yaml")
            #expect(try await back.perform().failureText == nil)
            #expect(
                try await back.calls() == [
                    "kubectl annotate --overwrite node node-1 kubeadm.alpha.kubernetes.io/cri-socket=\(socket)",
                    "kubeadm upgrade node --etcd-upgrade=false --skip-phases=addon",
                ]
            )
        }
    }

    @Test func `a failed step can be retried and reaches the same version`() async throws {
        try await withNode { machine in
            try await machine.fail("kubeadm-apply")
            #expect(try await machine.at("trial").perform().failedStep == "upgrade the control plane")
            try await machine.clearFailures()
            #expect(try await machine.at("trial").perform().failureText == nil)
            #expect(try await server(machine) == Self.trial)
        }
    }

    @Test func `preflight refuses a rollback without emulation, and a trial with feature gates`() async throws {
        try await withNode(as: .controlPlane) { machine in
            try await machine.command("echo '\(Self.image):v1.36.2' >/etc/kubernetes/manifests/kube-apiserver.yaml")
            #expect(try await machine.at("back").rollbackProblems() == ["way-back/closed"])
            try await machine.command(
                "echo '    - --feature-gates=X=true' >>/etc/kubernetes/manifests/kube-apiserver.yaml"
            )
            #expect(try await machine.at("trial").rollbackProblems() == ["way-back/feature-gates"])
            #expect(try await machine.at("trial").rollbackProblems(["ALLOW_GATES": "yes"]) == [])
        }
    }
}

extension DisposableMachine {
    fileprivate func at(_ step: String) -> DisposableMachine {
        var machine = self
        (machine.environment.upgradeStep, machine.environment.fromVersion) = (step, "v1.35.4")
        machine.environment.targetVersion = step == "back" ? "v1.35.4" : "v1.36.2"
        return machine
    }

    fileprivate func rollbackProblems(_ inputs: [String: String] = [:]) async throws -> [String] {
        var machine = self
        machine.keepChecks(calling: ["try_control_plane"])
        return try await machine.preflight(inputs).findings.map(\.code).filter { $0.hasPrefix("way-back/") }
    }
}
