import Config
import Rollout
import Testing

@testable import NodeAccess

/// Tests how `kubeadm-upgrade-binaries` finds, checks and replaces plain files. `make e2e` has the real programs.
@Suite(.onDisposableMachine, .serialized)
struct KubeadmBinariesTests {
    private static let files = "/var/lib/evenkeel/binaries"
    private static let release = "\(files)/v1.36.2"

    /// /var/lib/unit is the kubelet's unit file, and /var/lib/loaded is the program that systemd has loaded from it.
    private static let systemctl = """
        case $* in
        cat*) cat /var/lib/unit ;;
        "show --property ExecStart kubelet") echo "ExecStart={ path=$(cat /var/lib/loaded) ; }" ;;
        restart*) echo "systemctl $*" >>/var/log/calls ;;
        esac
        """

    /// The kubelet has no `#!` line, because the playbook takes a script for a wrapper of the real program.
    private func install(_ version: String, in folder: String, on machine: DisposableMachine) async throws {
        let lost = version == "1.35.4" ? "--none" : "--pod-infra-container-image"
        try await machine.installFake(FakeKubeadmNode.kubeadm(version), for: "kubeadm", in: folder)
        try await machine.installFake(FakeKubeadmNode.kubectl(version), for: "kubectl", in: folder)
        try await machine.installFake(FakeKubeadmNode.kubelet(version, lost: lost), for: "kubelet", in: folder)
        try await machine.command("sed -i 1d \(folder)/kubelet")
    }

    /// Runs `body` with a node that has 1.35.4 in /opt/bin, which is not on the PATH, and the files of 1.36.2.
    private func withNode(
        as role: PlaybookNodeRole = .worker,
        _ body: (inout DisposableMachine) async throws -> Void
    ) async throws {
        let inputs = ["SNAPSHOT_DIR": "none"]
        try await DisposableMachine.run("kubeadm-upgrade-binaries", as: role, to: "v1.36.2", inputs: inputs) {
            machine in
            machine.environment.fromVersion = "v1.35.4"
            machine.keepChecks(calling: ["check_new_binaries", "check_installed_binaries"])
            try await machine.installFake(Self.systemctl, for: "systemctl")
            try await machine.installFake("", for: "systemd-analyze")
            try await install("1.35.4", in: "/opt/bin", on: machine)
            try await install("1.36.2", in: Self.release, on: machine)
            try await machine.command(
                """
                chmod 644 \(Self.release)/*
                mkdir -p /var/lib/kubelet /etc/kubernetes/manifests
                echo /opt/bin/kubelet >/var/lib/loaded
                echo 'ExecStart=/opt/bin/kubelet --config /var/lib/kubelet/config.yaml --hostname-override=node-1' \\
                  >/var/lib/unit
                echo 'failSwapOn: false' >/var/lib/kubelet/config.yaml
                echo 'KUBELET_KUBEADM_ARGS="--pod-infra-container-image=pause --v=2"' >\(FakeKubeadmNode.flags)
                """
            )
            try await body(&machine)
        }
    }

    private func codes(on machine: DisposableMachine) async throws -> [String] {
        try await machine.preflight().findings.map(\.code)
    }

    @Test(arguments: [
        (PlaybookNodeRole.firstControlPlane, "kubeadm upgrade apply --yes v1.36.2"),
        (.controlPlane, "kubeadm upgrade node"),
        (.worker, "kubeadm upgrade node"),
    ])
    func `the programs are replaced in the folder of the kubelet's unit, and only once`(
        role: PlaybookNodeRole,
        upgrade: String
    ) async throws {
        try await withNode(as: role) { machine in
            #expect(try await machine.perform().failureText == nil)
            #expect(try await machine.calls() == [upgrade, "systemctl restart kubelet"])
            let versions = "cd /opt/bin; ./kubeadm version; ./kubelet --version; ./kubectl version; ls -A"
            #expect(
                try await machine.command(versions)
                    == "v1.36.2\nKubernetes v1.36.2\nClient Version: v1.36.2\nkubeadm\nkubectl\nkubelet\n"
            )
            #expect(try await machine.command("cat \(FakeKubeadmNode.flags)") == "KUBELET_KUBEADM_ARGS=\"--v=2\"\n")

            let before = try await machine.command("ls -i /opt/bin")
            #expect(try await machine.perform().failureText == nil)
            #expect(try await machine.command("ls -i /opt/bin") == before)
        }
    }

    @Test func `links stay, a kubeadm elsewhere on the PATH is replaced there, and a worker gets no kubectl`()
        async throws
    {
        try await withNode { machine in
            try await machine.command(
                """
                ln -s /opt/bin/kubelet /usr/bin; echo /usr/bin/kubelet >/var/lib/loaded
                mv /opt/bin/kubeadm /usr/local/bin; rm /opt/bin/kubectl
                """
            )
            #expect(try await codes(on: machine) == [])
            #expect(try await machine.perform().failureText == nil)
            let state = "readlink /usr/bin/kubelet; kubelet --version; kubeadm version; ls -A /opt/bin"
            #expect(try await machine.command(state) == "/opt/bin/kubelet\nKubernetes v1.36.2\nv1.36.2\nkubelet\n")
        }
    }

    @Test func `a node takes the files of its architecture, and the plan lists those that are missing`() async throws {
        try await withNode { machine in
            let uname = #"test "$1" = -m || exec /bin/uname "$@"; echo aarch64"#
            try await machine.installFake(uname, for: "uname")
            try await machine.command("cd \(Self.release); mkdir amd64 arm64; mv kubeadm arm64; mv kubelet amd64")
            let result = try await machine.preflight()
            #expect(result.findings == [])
            #expect(result.items.filter(\.isPresent).map(\.name) == ["v1.36.2/arm64/kubeadm", "v1.36.2/arm64/kubectl"])
            #expect(result.items.filter { !$0.isPresent }.map(\.name) == ["v1.36.2/arm64/kubelet"])
        }
    }

    @Test(arguments: ["cp /opt/bin/kubelet .", "echo '<html>403</html>' >kubelet", "sha256sum kubeadm >kubelet.sha256"])
    func `a wrong file is reported, and no step installs it`(damage: String) async throws {
        try await withNode { machine in
            try await machine.command("cd \(Self.release); sha256sum kubeadm >kubeadm.sha256; \(damage)")
            let findings = try await machine.preflight().findings
            #expect(findings.map(\.code) == ["binary-wrong"])
            #expect(findings.first?.text.hasPrefix("v1.36.2/kubelet does not run here as version 1.36.2: ") == true)
            #expect(try await machine.perform().failedStep == "replace kubelet and kubectl")
            let versions = "/opt/bin/kubelet --version; /opt/bin/kubectl version"
            #expect(try await machine.command(versions) == "Kubernetes v1.35.4\nClient Version: v1.35.4\n")
        }
    }

    @Test func `no program is started from a folder that other users can change`() async throws {
        try await withNode { machine in
            try await machine.installFake("echo started >>/var/log/calls", for: "kubeadm", in: Self.release)
            try await machine.command("chown nobody \(Self.release)")
            #expect(try await codes(on: machine) == ["package-folder-unsafe"])
            #expect(try await machine.perform().failedStep == "replace kubeadm")
            #expect(try await machine.calls().isEmpty)
        }
    }

    @Test func `a program that a package owns leads to the playbook for packages`() async throws {
        try await withNode { machine in
            try await machine.makePackage(
                "kubeadm",
                "1.35.4-1.1",
                in: "/old",
                program: FakeKubeadmNode.kubeadm("1.35.4")
            )
            try await machine.command("rm /opt/bin/kubeadm; dpkg --install /old/kubeadm*")
            let findings = try await machine.preflight().findings
            #expect(findings.map(\.code) == ["kubeadm/package"])
            #expect(findings.first?.fix.hasPrefix("use the playbook kubeadm-upgrade,") == true)
        }
    }

    @Test func `a kubectl that a package owns is left alone`() async throws {
        try await withNode { machine in
            let old = FakeKubeadmNode.kubectl("1.35.4")
            try await machine.makePackage("kubectl", "1.35.4-1.1", in: "/old", program: old)
            try await machine.command("rm /opt/bin/kubectl; dpkg --install /old/kubectl*")
            #expect(try await codes(on: machine) == [])
            #expect(try await machine.perform().failureText == nil)
            #expect(try await machine.command("kubectl version") == "Client Version: v1.35.4\n")
        }
    }

    @Test func `a unit that hides its kubelet, or would start another one, is reported`() async throws {
        try await withNode { machine in
            try await machine.command("cp /opt/bin/kubelet /opt; sed -i s,/opt/bin,/opt, /var/lib/unit")
            #expect(try await codes(on: machine) == ["kubelet/program"])

            try await machine.installFake(#"exec /opt/bin/kubelet "$@""#, for: "kubelet", in: "/opt")
            try await machine.command("echo /opt/kubelet >/var/lib/loaded")
            #expect(try await codes(on: machine) == ["kubelet/program"])
            #expect(try await machine.perform().failedStep == "replace kubeadm")
        }
    }

    @Test func `a flag of the unit that the new kubelet rejects is reported`() async throws {
        try await withNode { machine in
            try await machine.command("sed -i 's/$/ --pod-infra-container-image=mine/' /var/lib/unit")
            #expect(try await codes(on: machine) == ["kubelet/start"])
        }
    }
}
