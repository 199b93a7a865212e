import Playbooks
import Rollout
import Testing

@testable import NodeAccess

/// What the kubeadm playbook does around `kubeadm upgrade`: images, etcd snapshots, the API server's clients and holds.
@Suite(.enabled(if: PracticeMachine.isPossible), .serialized)
struct KubeadmUpgradeTests {
    private static let etcdManifest = "/etc/kubernetes/manifests/etcd.yaml"

    private func withNode(
        as role: PlaybookRole,
        only stepPrefix: String = "",
        _ body: (inout PracticeMachine) async throws -> Void
    ) async throws {
        try await PracticeMachine.run("kubeadm-upgrade", as: role, to: "v1.36.2") { machine in
            try await KubeadmNode.install(on: machine)
            for stage in machine.playbook.stages.indices {
                machine.playbook.stages[stage].steps.removeAll { !$0.name.hasPrefix(stepPrefix) }
            }
            try await body(&machine)
        }
    }

    // MARK: Images

    /// Has the images of /var/lib/images, and one running container.
    private static let crictl = """
        case "$1" in
        inspecti) grep --quiet --line-regexp --fixed-strings "$2" /var/lib/images ;;
        pull) echo "$2" >>/var/lib/images; echo "crictl $*" >>/var/log/calls ;;
        ps) echo 1f2e ;;
        exec) test "$2" = 1f2e || exit 1; shift 2; echo "crictl exec" >>/var/log/calls; "$@" ;;
        esac
        """

    @Test(arguments: [PlaybookRole.firstControlPlane, .worker])
    func `a node has packages, disk and images before any leaves service`(role: PlaybookRole) async throws {
        try await withNode(as: role) { machine in
            try await machine.standIn(Self.crictl, for: "crictl")
            try await machine.command("echo mirror/dns/coredns:v1.12.0 >/var/lib/images")
            #expect(try await machine.prepare().trouble == nil)
            let pulled = role == .worker ? ["kube-proxy"] : ["kube-apiserver", "kube-proxy"]
            #expect(try await machine.calls() == pulled.map { "crictl pull mirror/\($0):v1.36.2" })
            #expect(try await machine.command("kubeadm version") == "v1.35.4\n")
            let room = try await machine.prepare(["FREE_MIB": "999999999"])
            #expect(room.last?.trouble.contains("MiB are free in /var/lib, and 999999999 are wanted") == true)
        }
    }

    @Test(arguments: [
        ("unix:///run/containerd/containerd.sock", "ctr", "cat /var/lib/images"),
        ("unix:///var/run/crio/crio.sock", "podman", "grep --quiet --line-regexp \"$3\" /var/lib/images"),
    ])
    func `without crictl, kubeadm pulls through the node's CRI socket, but only if an image is missing`(
        socket: String,
        tool: String,
        script: String
    ) async throws {
        try await withNode(as: .worker) { machine in
            try await machine.standIn(script, for: tool)
            try await machine.command(
                """
                echo 'containerRuntimeEndpoint: "\(socket)"' >/var/lib/kubelet/instance-config.yaml
                echo mirror/dns/coredns:v1.12.0 >/var/lib/images
                """
            )
            #expect(try await machine.prepare().trouble == nil)
            #expect(try await machine.calls() == ["kubeadm pulls v1.36.2 \(socket)"])

            try await machine.fail("pull")
            #expect(try await machine.prepare().failedStep == "bring the images")
            try await machine.command("echo mirror/kube-proxy:v1.36.2 >>/var/lib/images")
            #expect(try await machine.prepare().trouble == nil)
        }
    }

    // MARK: etcd

    /// Answers on the IPv6 address of the manifest only. A snapshot is a copy of the file /data/etcd/state.
    private static let etcdctl = """
        test "$1 $2" = "--endpoints https://[::1]:2379" && test ! -e /fail/etcd || exit 1
        shift 8
        test "$1 $2" != "snapshot save" || cp /data/etcd/state "$3"
        """

    @Test(arguments: [true, false])
    func `each minor gets an etcd snapshot of its own, which a repeated step keeps`(hasCrictl: Bool) async throws {
        try await withNode(as: .firstControlPlane, only: "take an etcd snapshot") { machine in
            if hasCrictl { try await machine.standIn(Self.crictl, for: "crictl") }
            try await machine.standIn(Self.etcdctl, for: "etcdctl")
            try await machine.command(
                """
                mkdir -p /data/etcd
                printf '    - %s\\n' --data-dir=/data/etcd '--listen-client-urls=https://[::1]:2379,https://[fd00::7]:2379' \\
                  >\(Self.etcdManifest)
                """
            )
            for (state, target) in [("1.35", "v1.36.2"), ("half-way", "v1.36.2"), ("1.36", "v1.37.1")] {
                try await machine.command("echo \(state) >/data/etcd/state")
                machine.environment.targetVersion = target
                let notice = "the etcd snapshot is /var/backups/evenkeel/etcd-run-before-\(target).db"
                #expect(try await machine.perform().noticeLines == [notice])
            }
            let snapshots = try await machine.command("cd /var/backups/evenkeel; grep . *")
            #expect(snapshots == "etcd-run-before-v1.36.2.db:1.35\netcd-run-before-v1.37.1.db:1.36\n")
            #expect(try await machine.calls().contains("crictl exec") == hasCrictl)

            machine.environment.targetVersion = "v1.36.2"
            try await machine.fail("etcd")
            #expect(try await machine.prepare().failedStep == "reach etcd if it runs on this node")
        }
    }

    @Test func `a node without etcd says that no snapshot was taken`() async throws {
        try await withNode(as: .firstControlPlane, only: "take an etcd snapshot") { machine in
            let notices = try await machine.perform().noticeLines
            #expect(notices == ["no etcd snapshot was taken, because etcd does not run on node-1"])
        }
    }

    // MARK: The API server's clients

    private static let apiServer = """
        trap 'echo "SIGTERM $1" >>/var/log/calls; kill $!; exit' TERM
        /bin/sleep 60 &
        echo $$ >"/run/api$1"
        wait
        """

    /// The second process stands for an API server in a pod, such as that of a hosted control plane.
    private static let startAPIServers = """
        printf '    %s\\n' '- --advertise-address=192.0.2.7' '- --secure-port=6443' 'host: 192.0.2.7' \\
          >/etc/kubernetes/manifests/kube-apiserver.yaml
        for flag in --advertise-address=192.0.2.7 --advertise-address=192.0.2.77; do
          setsid kube-apiserver $flag >/dev/null 2>&1 </dev/null &
          until test -s /run/api$flag; do :; done
        done
        """

    @Test(arguments: [
        (PlaybookRole.firstControlPlane, "", true, true, true),
        (.controlPlane, "confirm", true, true, true),
        (.firstControlPlane, "", true, false, false),
        (.controlPlane, "", false, true, false),
        (.controlPlane, "trial", true, true, false),
    ])
    func `the API server ends before kubeadm only if the node's etcd is replaced and its clients have another one`(
        role: PlaybookRole,
        upgradeStep: String,
        hasEtcd: Bool,
        hasOthers: Bool,
        ends: Bool
    ) async throws {
        try await withNode(as: role, only: "upgrade the control plane") { machine in
            machine.environment.upgradeStep = upgradeStep
            try await machine.standIn(Self.apiServer, for: "kube-apiserver")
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
            #expect(reports.trouble == nil)
            #expect(Array(calls.dropLast()) == (ends ? ["SIGTERM --advertise-address=192.0.2.7"] : []))
            #expect(calls.last?.hasPrefix("kubeadm upgrade") == true)
        }
    }

    // MARK: Holds

    @Test func `no hold is lost when the installation has failed, and when the step was killed`() async throws {
        try await withNode(as: .worker, only: "install") { machine in
            try await machine.command(
                """
                apt-mark hold kubeadm kubelet; mkdir /package; ln -s packages /var/lib/evenkeel/checked
                dpkg-deb --raw-extract \(KubeadmNode.packages)/kubelet_*.deb /package
                printf '#!/bin/sh\\ntest ! -e /fail/postinst\\n' >/package/DEBIAN/postinst; chmod 755 /package/DEBIAN/postinst
                dpkg-deb -Znone --build /package \(KubeadmNode.packages)
                """
            )
            try await machine.fail("postinst")
            #expect(try await machine.perform().failedStep == "install kubelet and kubectl")
            #expect(try await machine.command("apt-mark showhold") == "kubeadm\nkubelet\n")

            // This is what a power failure leaves between the installation and the end of the step.
            try await machine.mend()
            try await machine.command("apt-mark showhold >/var/lib/evenkeel/holds; apt-mark unhold kubeadm kubelet")
            #expect(try await machine.perform().trouble == nil)
            #expect(try await machine.command("apt-mark showhold") == "kubeadm\nkubelet\n")
        }
    }
}
