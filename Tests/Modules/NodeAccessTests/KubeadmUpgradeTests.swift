import ClusterModel
import Config
import Rollout
import Testing

/// Tests what the kubeadm playbook does around `kubeadm upgrade`: images, bundles, API server clients and apt holds.
@Suite(.onDisposableMachine, .serialized)
struct KubeadmUpgradeTests {
    private static let etcdManifest = "/etc/kubernetes/manifests/etcd.yaml"

    private func withNode(
        as role: PlaybookNodeRole,
        only stepPrefix: String = "",
        _ body: (inout DisposableMachine) async throws -> Void
    ) async throws {
        try await FakeKubeadmNode.run(as: role) { machine in
            for stage in machine.playbook.stages.indices {
                machine.playbook.stages[stage].steps.removeAll { !$0.name.hasPrefix(stepPrefix) }
            }
            try await body(&machine)
        }
    }

    // MARK: Images

    /// A fake `crictl` that has the images that /var/lib/images lists.
    private static let crictl = """
        case "$1" in
        inspecti) grep --quiet --line-regexp --fixed-strings "$2" /var/lib/images ;;
        pull) echo "$2" >>/var/lib/images; echo "crictl $*" >>/var/log/calls ;;
        esac
        """

    @Test(arguments: [PlaybookNodeRole.firstControlPlane, .worker])
    func `images are pulled during preparation, before any node leaves service`(role: PlaybookNodeRole) async throws {
        try await withNode(as: role) { machine in
            try await machine.installFake(Self.crictl, for: "crictl")
            try await machine.command("echo mirror/dns/coredns:v1.12.0 >/var/lib/images")
            #expect(try await machine.prepare().failureText == nil)
            let pulled = role == .worker ? ["kube-proxy"] : ["kube-apiserver", "kube-proxy"]
            #expect(try await machine.calls() == pulled.map { "crictl pull mirror/\($0):v1.36.2" })
            #expect(try await machine.command("kubeadm version") == "v1.35.4\n")
        }
    }

    @Test(arguments: [
        ("unix:///run/containerd/containerd.sock", "ctr", "test $4 = list && cat /var/lib/images"),
        ("unix:///var/run/crio/crio.sock", "podman", "cat /var/lib/images"),
    ])
    func `without crictl, kubeadm pulls through the node's CRI socket, but only if an image is missing`(
        socket: String,
        tool: String,
        script: String
    ) async throws {
        try await withNode(as: .worker) { machine in
            try await machine.installFake(script, for: tool)
            try await machine.command(
                """
                echo 'containerRuntimeEndpoint: "\(socket)"' >/var/lib/kubelet/instance-config.yaml
                echo mirror/dns/coredns:v1.12.0 >/var/lib/images
                """
            )
            #expect(try await machine.prepare().failureText == nil)
            #expect(try await machine.calls() == ["kubeadm pulls v1.36.2 \(socket)"])

            try await machine.fail("pull")
            #expect(try await machine.prepare().failedStep == "stage images")
            try await machine.command("echo mirror/kube-proxy:v1.36.2 >>/var/lib/images")
            #expect(try await machine.prepare().failureText == nil)
        }
    }

    // MARK: Bundles

    private static let bundle = ["BUNDLE": "bundle.tar.gz"]

    @Test func `one bundle serves each minor of a plan, and a corrected bundle replaces its files`() async throws {
        try await FakeKubeadmNode.run("kubeadm-upgrade-bundle") { machine in
            machine.inputs.merge(Self.bundle) { $1 }
            try await machine.installFake(Self.crictl, for: "crictl")
            try await machine.installFake("echo \"ctr $*\" >>/var/log/calls; cat $5 >>/var/lib/images", for: "ctr")
            let packages = FakeKubeadmNode.packages
            try await machine.makePackage(
                "kubeadm",
                "1.37.1-1.1",
                in: packages,
                program: FakeKubeadmNode.kubeadm("1.37.1")
            )
            try await machine.command(
                """
                mv \(packages) /source; cd /source; mkdir images
                printf '%s\\n' mirror/dns/coredns:v1.12.0 mirror/kube-proxy:v1.36.2 mirror/kube-proxy:v1.37.1 >images/all.tar
                tar --create --gzip --file ~/bundle.tar.gz *.deb images
                """
            )
            for version in ["v1.37.1", "v1.36.2"] {
                machine.environment.targetVersion = version
                #expect(try await machine.prepare().failureText == nil)
                let imported = "ctr --namespace k8s.io images import /var/lib/evenkeel/bundle/images/all.tar"
                #expect(try await machine.calls() == [imported])
            }
            #expect(try await machine.perform().notDone == [])
            #expect(try await machine.command("kubeadm version; kubelet --version") == "v1.36.2\nKubernetes v1.36.2\n")

            try await machine.command("cd /source; tar --create --gzip --file ~/other.tar.gz kubeadm_1.36*")
            #expect(try await machine.prepare(["BUNDLE": "other.tar.gz"]).failureText == nil)
            let files = try await machine.command("ls /var/lib/evenkeel/bundle")
            #expect(files == "bundle.tar.gz\nkubeadm_1.36.2-1.1_all.deb\nunpacked\n")
        }
    }

    @Test func `a bundle of another version is undone`() async throws {
        try await DisposableMachine.run("kubeadm-upgrade-bundle", to: "v1.36.2", inputs: Self.bundle) { machine in
            try await machine.command(
                "cd /; mkdir x; touch x/kubeadm_1.36.1-1.1_all.deb; tar -czf ~/bundle.tar.gz -C x ."
            )
            let reports = try await machine.prepare()
            #expect(reports.last?.name == "upload the bundle")
            #expect(reports.last?.failure?.description.hasSuffix("undone") == true)
            #expect(try await machine.command("ls -A /var/lib/evenkeel/bundle").isEmpty)
        }
    }

    // MARK: The API server's clients

    private static let apiServer = """
        trap 'echo "SIGTERM $1" >>/var/log/calls; kill $!; exit' TERM
        /bin/sleep 60 &
        echo $$ >"/run/api$1"
        wait
        """

    /// Starts two API server processes. The second simulates one in a pod, such as a hosted control plane.
    private static let startAPIServers = """
        printf '    %s\\n' '- --advertise-address=192.0.2.7' '- --secure-port=6443' 'host: 192.0.2.7' \\
          >/etc/kubernetes/manifests/kube-apiserver.yaml
        for flag in --advertise-address=192.0.2.7 --advertise-address=192.0.2.77; do
          setsid kube-apiserver $flag >/dev/null 2>&1 </dev/null &
          until test -s /run/api$flag; do :; done
        done
        """

    @Test(arguments: [
        (PlaybookNodeRole.firstControlPlane, "", true, true, true),
        (.controlPlane, "confirm", true, true, true),
        (.firstControlPlane, "", true, false, false),
        (.controlPlane, "", false, true, false),
        (.controlPlane, "trial", true, true, false),
    ])
    func `the API server is stopped first only if local etcd is replaced and another server exists`(
        role: PlaybookNodeRole,
        upgradeStep: String,
        hasEtcd: Bool,
        hasOthers: Bool,
        ends: Bool
    ) async throws {
        try await withNode(as: role, only: "upgrade the control plane") { machine in
            machine.environment.upgradeStep = upgradeStep
            try await machine.installFake(Self.apiServer, for: "kube-apiserver")
            try await machine.command(
                """
                \(Self.startAPIServers)
                \(hasEtcd ? "touch \(Self.etcdManifest)" : "")
                echo \(hasOthers ? "pod/kube-apiserver-cp-2" : "") >/var/lib/other-api-servers
                """
            )
            let reports = try await machine.perform()
            let calls = try await machine.calls()
            try await machine.command("for file in /run/api--*; do kill $(cat $file) 2>/dev/null || :; done")
            #expect(reports.failureText == nil)
            #expect(Array(calls.dropLast()) == (ends ? ["SIGTERM --advertise-address=192.0.2.7"] : []))
            #expect(calls.last?.hasPrefix("kubeadm upgrade") == true)
        }
    }

    // MARK: Holds

    @Test func `apt holds survive both a failed installation and a killed step`() async throws {
        try await withNode(as: .worker, only: "install") { machine in
            try await machine.command(
                """
                apt-mark hold kubeadm kubelet; mkdir /package
                dpkg-deb --raw-extract \(FakeKubeadmNode.packages)/kubelet_*.deb /package
                printf '#!/bin/sh\\ntest ! -e /fail/postinst\\n' >/package/DEBIAN/postinst; chmod 755 /package/DEBIAN/postinst
                dpkg-deb -Znone --build /package \(FakeKubeadmNode.packages)
                """
            )
            try await machine.fail("postinst")
            #expect(try await machine.perform().failedStep == "install kubelet and kubectl")
            #expect(try await machine.command("apt-mark showhold") == "kubeadm\nkubelet\n")

            // Simulate a power failure between the installation and the end of the step.
            try await machine.clearFailures()
            try await machine.command("apt-mark showhold >/var/lib/evenkeel/holds; apt-mark unhold kubeadm kubelet")
            #expect(try await machine.perform().failureText == nil)
            #expect(try await machine.command("apt-mark showhold") == "kubeadm\nkubelet\n")
        }
    }
}
