import ClusterModel
import Config
import Rollout
import Testing

@testable import NodeAccess

/// Tests that a node leaves its cluster and joins it again. The Kubernetes programs are fakes.
@Suite(.onDisposableMachine, .serialized)
struct NodeReplaceTests {
    /// A fake kubeadm that changes the same node files as the real one, and saves a copy of its join configuration.
    private static let kubeadm = """
        test "$1" != version || { echo v1.36.2; exit 0; }
        test "$1" != init || { cat /var/lib/kubeadm-errors >&2; exit 1; }
        echo "kubeadm $*" >>/var/log/calls
        for word in "$@"; do test ! -e "/fail/kubeadm-$word" || { echo "kubeadm: told to fail" >&2; exit 1; }; done
        case "$1 $2" in
        "reset phase") rm -f /etc/kubernetes/manifests/etcd.yaml ;;
        "reset --force") rm -rf /etc/kubernetes/* /var/lib/kubelet/* ;;
        "join --config")
            touch /etc/kubernetes/bootstrap-kubelet.conf
            stat -c %a "$3" >/var/lib/join.mode; cp "$3" /var/lib/join.copy
            test ! -e /fail/half-way || exit 1
            mkdir -p /var/lib/kubelet; echo 'kind: KubeletConfiguration' >/var/lib/kubelet/config.yaml
            test ! -e /var/lib/join-etcd || sh /var/lib/join-etcd
            mv /etc/kubernetes/bootstrap-kubelet.conf /etc/kubernetes/kubelet.conf ;;
        esac
        """

    /// A fake kubectl. If the file /run/ready exists, it reports the old Node as Ready one more time.
    private static let kubectl = """
        case "$*" in
        *"get node node-1"*)
            grep --quiet 'token: "abcdef' "$2" || exit 1
            if rm /run/ready 2>/dev/null; then echo "the Node is Ready" >>/var/log/calls; echo True; else echo Unknown; fi ;;
        *"get --raw /readyz") echo "kubectl readyz" >>/var/log/calls; test ! -e /fail/readyz ;;
        *cluster-info) echo "certificate-authority-data: $(base64 --wrap 0 /var/lib/ca.crt)" ;;
        *) cat /var/lib/refusal >&2; exit 1 ;;
        esac
        """

    private static let inputs = [
        "ENDPOINT": "10.0.0.10:6443", "TOKEN": "abcdef.0123456789abcdef", "CA_HASH": "sha256:1f",
        "CERTIFICATE_KEY": "f00d",
    ]

    private func setUpClusterMember(_ machine: DisposableMachine) async throws {
        try await machine.installFake(Self.kubeadm, for: "kubeadm")
        try await machine.installFake("", for: "kubelet")
        try await machine.installFake(Self.kubectl, for: "kubectl")
        let manifests = machine.environment.role == .worker ? "" : "etcd.yaml kube-apiserver.yaml"
        try await machine.command(
            "mkdir -p /etc/kubernetes/manifests; cd /etc/kubernetes/manifests; touch ../kubelet.conf \(manifests)"
        )
    }

    @Test(arguments: [PlaybookNodeRole.worker, .controlPlane])
    func `a node leaves and joins once, its etcd member first, and no secret is in an argument`(
        role: PlaybookNodeRole
    ) async throws {
        try await DisposableMachine.run("node-replace", as: role, inputs: Self.inputs) { machine in
            try await setUpClusterMember(machine)
            #expect(try await machine.perform().notDone == [])
            let etcd = role == .worker ? [] : ["kubectl readyz", "kubeadm reset phase remove-etcd-member"]
            let rest = [
                "kubeadm reset --force", "kubeadm join --config /var/lib/evenkeel/join.yaml",
                "systemctl is-active --quiet kubelet",
            ]
            #expect(try await machine.calls() == etcd + rest)
            let settings = try await machine.command(
                "cat /var/lib/join.mode /var/lib/join.copy; ls -A /var/lib/evenkeel"
            )
            #expect(settings.hasPrefix("600\napiVersion: kubeadm.k8s.io/v1beta4\nkind: JoinConfiguration\n"))
            #expect(settings.contains(#"apiServerEndpoint: "10.0.0.10:6443", token: "abcdef.0123456789abcdef""#))
            #expect(settings.contains("certificateKey") == (role != .worker))
            #expect(settings.hasSuffix("\njoined-run\n"))
            let second = try await machine.perform()
            // The etcd step runs every time on a node that has etcd.
            let again = second.filter { $0.outcome != .alreadyDone }
            #expect(again.map(\.name) == (role == .worker ? [] : ["wait for etcd promotion"]), "\(second.lines)")
            #expect(try await machine.calls().isEmpty)
        }
    }

    private static let ownSettings = """
        mkdir -p /var/lib/kubelet; cd /var/lib/kubelet
        echo 'KUBELET_KUBEADM_ARGS="--container-runtime-endpoint=unix:///run/crio/crio.sock --node-labels=a=1,b=2 \
        --max-pods 50 --rotate-certificates --node-ip=fd00::7"' >kubeadm-flags.env
        printf '%s\\n' 'kind: KubeletConfiguration' 'podPidsLimit: 99' >config.yaml
        echo "    kubeadm.kubernetes.io/kube-apiserver.advertise-address.endpoint: '[fd00::7]:8443'" \\
          >/etc/kubernetes/manifests/kube-apiserver.yaml
        """

    @Test(arguments: ["v1beta4", "v1beta3"])
    func `a node joins with its flags, socket and address, also in a new run after the reset`(
        api: String
    ) async throws {
        try await DisposableMachine.run("node-replace", as: .controlPlane, inputs: Self.inputs) { machine in
            try await setUpClusterMember(machine)
            try await machine.command(Self.ownSettings)
            var interrupted = machine
            for stage in interrupted.playbook.stages.indices {
                interrupted.playbook.stages[stage].steps.removeAll { $0.name == "join" }
            }
            #expect(try await interrupted.perform().failureText == nil)
            #expect(try await machine.calls().last == "kubeadm reset --force --cri-socket unix:///run/crio/crio.sock")

            machine.environment.runID = "second"
            #expect(try await machine.prepare().failureText == nil)
            let reports = try await machine.perform(["API": api])
            #expect(reports.failureText == nil)
            let flags = [
                ("node-labels", "a=1,b=2"), ("max-pods", "50"), ("rotate-certificates", "true"), ("node-ip", "fd00::7"),
            ]
            let entries = flags.map {
                api == "v1beta3" ? "    \($0): \"\($1)\"\n" : "  - {name: \($0), value: \"\($1)\"}\n"
            }
            let settings = try await machine.command("cat /var/lib/join.copy")
            let registration =
                "  criSocket: \"unix:///run/crio/crio.sock\"\n  kubeletExtraArgs:\n\(entries.joined())discovery:"
            #expect(settings.contains(registration), "\(settings)")
            #expect(settings.hasSuffix("  localAPIEndpoint: {advertiseAddress: \"fd00::7\", bindPort: 8443}\n"))
            #expect(
                reports.noticeLines == [
                    "/var/lib/kubelet/config.yaml no longer has the node's custom values for: podPidsLimit. "
                        + "The old file is in /var/lib/evenkeel/before-second"
                ]
            )
        }
    }

    @Test func `a kubelet flag that would be lost is rejected before the node leaves service`()
        async throws
    {
        try await DisposableMachine.run("node-replace", inputs: Self.inputs) { machine in
            try await setUpClusterMember(machine)
            for (line, lost) in [("KUBELET_KUBEADM_ARGS=\"-v=2\"", "-v=2"), ("GOGC=50", "GOGC")] {
                try await machine.command("mkdir -p /var/lib/kubelet; echo '\(line)' >\(FakeKubeadmNode.flags)")
                let found = try await machine.preflight().findings.first { $0.code == "kubelet/flags" }
                #expect(found?.text.hasSuffix("so it would be lost: \(lost)") == true)
                let reports = try await machine.prepare()
                #expect(reports.last?.outcome == .failed)
                #expect(reports.last?.output.contains("so it would be lost: \(lost)\n") == true)
            }
        }
    }

    @Test func `the join waits for the old Node, and a machine without flags says so`() async throws {
        try await DisposableMachine.run("node-replace", inputs: Self.inputs) { machine in
            try await setUpClusterMember(machine)
            try await machine.command("touch /run/ready")
            let reports = try await machine.perform()
            #expect(reports.last?.attempts == 1)
            let calls = try await machine.calls().prefix(3)
            #expect(
                calls == [
                    "kubeadm reset --force", "the Node is Ready", "kubeadm join --config /var/lib/evenkeel/join.yaml",
                ]
            )
            #expect(
                reports.noticeLines == [
                    "node-1 had no kubeadm-flags.env, so its kubelet uses kubeadm's default flags"
                ]
            )
        }
    }

    /// Shell code for two real etcd members, and for adding this machine as a learner, as kubeadm does.
    private static let etcd = """
        start() {
            client=http://127.0.79.1$1:2379 peer=http://127.0.79.1$1:2380
            # Only the member of this machine has the process name etcd.
            if test $1 = 3; then program=etcd; else program=/var/lib/other-member; ln -sf "$(command -v etcd)" $program; fi
            setsid timeout 120 $program --name "cp-$1" --data-dir "/var/lib/etcd-$1" --log-level error "$2" "$3" \\
              --listen-client-urls $client --advertise-client-urls $client --listen-peer-urls $peer \\
              --initial-advertise-peer-urls $peer >/dev/null 2>&1 </dev/null &
            echo $! >"/var/lib/etcd-$1.id"
        }
        ask() { /usr/bin/curl --silent --max-time 5 --data "$2" "http://127.0.79.11:2379/v3/$1"; }
        two=--initial-cluster=cp-1=http://127.0.79.11:2380,cp-2=http://127.0.79.12:2380
        """

    @Test func `the new member of etcd is awaited until it has caught up and has a vote`()
        async throws
    {
        try await DisposableMachine.run("node-replace", as: .controlPlane, inputs: Self.inputs) { machine in
            try await setUpClusterMember(machine)
            let join = """
                \(Self.etcd)
                # etcd takes nobody in while its members have known each other for less than five seconds.
                for attempt in $(seq 1 60); do
                    ask cluster/member/add '{"peerURLs":["http://127.0.79.13:2380"],"isLearner":true}' | grep -q header && break
                    sleep 0.5
                done
                start 3 "$two,cp-3=http://127.0.79.13:2380" --initial-cluster-state=existing
                mkdir -p /etc/kubernetes/manifests
                echo "    - $two,cp-3=http://127.0.79.13:2380" >/etc/kubernetes/manifests/etcd.yaml
                """
            try await machine.installFake(join, for: "join-etcd", in: "/var/lib")
            try await machine.command(
                """
                \(Self.etcd)
                for number in 1 2; do start $number "$two" --initial-cluster-state=new; done
                for attempt in $(seq 1 300); do
                    ask kv/range '{"key":"AA=="}' | grep -q header && exit 0
                    sleep 0.1
                done
                exit 1
                """
            )
            let reports = try await machine.perform()
            #expect(reports.last?.name == "wait for etcd promotion")
            #expect(reports.notDone == [])
            let members = try await machine.command(
                "\(Self.etcd)\nask cluster/member/list '{}'; kill $(cat /var/lib/etcd-*.id)"
            )
            #expect(members.contains(#""name":"cp-3""#) && !members.contains("isLearner"), "\(members)")
        }
    }

    @Test
    func `a join that fails half-way is reset and tried again, and leaves no secret behind`()
        async throws
    {
        try await DisposableMachine.run("node-replace", inputs: Self.inputs) { machine in
            try await setUpClusterMember(machine)
            try await machine.fail("half-way")
            let reports = try await machine.perform()
            #expect(reports.last?.name == "join")
            #expect(reports.last?.attempts == 7)
            #expect(reports.last?.failure?.description.hasSuffix("undone") == true && reports.last?.isUndone == true)
            #expect(
                try await machine.command("grep -r -l -s abcdef /var/lib/evenkeel /var/tmp/evenkeel.* || :").isEmpty
            )
            try await machine.clearFailures()
            _ = try await machine.calls()
            #expect(try await machine.perform().failureText == nil)
            #expect(
                try await machine.calls().filter { $0.hasPrefix("kubeadm") }.map { String($0.prefix(13)) }
                    == ["kubeadm reset", "kubeadm join "]
            )
        }
    }

    @Test(
        arguments: [
            ("readyz", "leave etcd"), ("kubeadm-remove-etcd-member", "leave etcd"), ("kubeadm---force", "reset"),
        ]
    )
    func `a failed step stops the playbook, and the node keeps its kubelet.conf`(
        fault: String,
        step: String
    ) async throws {
        try await DisposableMachine.run("node-replace", as: .controlPlane, inputs: Self.inputs) { machine in
            try await setUpClusterMember(machine)
            try await machine.fail(fault)
            #expect(try await machine.perform().failedStep == step)
            #expect(try await machine.command("ls /etc/kubernetes/kubelet.conf") == "/etc/kubernetes/kubelet.conf\n")
            try await machine.clearFailures()
            #expect(try await machine.perform().failureText == nil)
        }
    }

    @Test func `a secret that is missing or has expired is refused before the node leaves service`() async throws {
        try await DisposableMachine.run("node-replace", as: .controlPlane, inputs: Self.inputs) { machine in
            try await setUpClusterMember(machine)
            let missing = try await machine.prepare(["CERTIFICATE_KEY": ""])
            #expect(missing.failureText?.contains("CERTIFICATE_KEY is required") == true)
            let refusals = [
                "error: You must be logged in to the server (Unauthorized)": "the cluster rejects TOKEN",
                "Error from server (Forbidden): secrets is forbidden": "CERTIFICATE_KEY has expired",
            ]
            for (refusal, expectedText) in refusals {
                try await machine.command("echo '\(refusal)' >/var/lib/refusal")
                #expect(try await machine.prepare().failureText?.contains(expectedText) == true)
            }
            #expect(try await machine.calls().isEmpty)
        }
    }

    @Test func `preflight reports a wrong CA_HASH, and each kubeadm error that the reset does not fix`() async throws {
        try await DisposableMachine.run("node-replace", inputs: Self.inputs) { machine in
            try await setUpClusterMember(machine)
            let hash = try await machine.command(
                """
                cd /var/lib
                openssl req -x509 -newkey ed25519 -nodes -subj /CN=ca -keyout ca.key -out ca.crt
                openssl pkey -in ca.key -pubout -outform der | sha256sum | head -c 64
                printf '\\t[ERROR %s]: no\\n' Port-10250 NumCPU FileAvailable--etc-kubernetes-kubelet.conf >kubeadm-errors
                """
            )
            #expect(try await machine.preflight(["CA_HASH": "sha256:\(hash)"]).findings == [])
            try await machine.command("printf '\\t[ERROR FileExisting-conntrack]: no\\n' >>/var/lib/kubeadm-errors")
            let codes = try await machine.preflight().findings.map(\.code)
            #expect(codes == ["kubeadm/file-existing-conntrack", "join-ca-hash"])
        }
    }
}
