// Ready playbooks for replaced nodes, bundles, RPM systems and kernels, on machines that are thrown away.
import Foundation
import Playbooks
import Rollout
import TestSupport
import Testing

@testable import NodeAccess

@Suite(.enabled(if: PracticeMachine.isPossible), .serialized)
struct NodePlaybookTests {
    // MARK: node-replace

    /// Keeps what kubeadm keeps of a node, and what it read of its settings.
    private static let kubeadm = """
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

    /// The old Node is Ready once more if the file /run/ready is there.
    private static let kubectl = """
        case "$*" in
        *"get node node-1"*)
            grep --quiet 'token: "abcdef' "$2" || exit 1
            if rm /run/ready 2>/dev/null; then echo "the Node is Ready" >>/var/log/calls; echo True; else echo Unknown; fi ;;
        *) echo "kubectl $*" >>/var/log/calls; test ! -e /fail/readyz ;;
        esac
        """

    private static let inputs = [
        "ENDPOINT": "10.0.0.10:6443", "TOKEN": "abcdef.0123456789abcdef", "CA_HASH": "sha256:1f",
        "CERTIFICATE_KEY": "f00d",
    ]

    private func member(_ machine: PracticeMachine) async throws {
        try await machine.standIn(Self.kubeadm, for: "kubeadm")
        try await machine.standIn("", for: "kubelet")
        try await machine.standIn(Self.kubectl, for: "kubectl")
        let manifests = machine.environment.role == .worker ? "" : "etcd.yaml kube-apiserver.yaml"
        try await machine.command(
            "mkdir -p /etc/kubernetes/manifests; cd /etc/kubernetes/manifests; touch ../kubelet.conf \(manifests)"
        )
    }

    @Test(arguments: [PlaybookRole.worker, .controlPlane])
    func `node-replace: a node leaves and joins once, its etcd member first, and no secret is in an argument`(
        role: PlaybookRole
    ) async throws {
        try await PracticeMachine.run("node-replace", as: role, inputs: Self.inputs) { machine in
            try await member(machine)
            #expect(try await machine.perform().notDone == [])
            let etcd = [
                "kubectl --kubeconfig /etc/kubernetes/admin.conf get --raw /readyz",
                "kubeadm reset phase remove-etcd-member",
            ]
            let rest = [
                "systemctl is-active --quiet containerd", "kubeadm reset --force",
                "kubeadm join --config /var/lib/evenkeel/join.yaml", "systemctl is-active --quiet kubelet",
            ]
            let expected = role == .worker ? rest : [rest[0]] + etcd + rest.dropFirst()
            #expect(try await machine.calls() == expected)
            let settings = try await machine.command(
                "cat /var/lib/join.mode /var/lib/join.copy; ls -A /var/lib/evenkeel"
            )
            #expect(settings.hasPrefix("600\napiVersion: kubeadm.k8s.io/v1beta4\nkind: JoinConfiguration\n"))
            #expect(settings.contains(#"apiServerEndpoint: "10.0.0.10:6443", token: "abcdef.0123456789abcdef""#))
            #expect(settings.contains("certificateKey") == (role != .worker))
            #expect(settings.hasSuffix("\njoined-run\n"))
            let second = try await machine.perform()
            // etcd is asked each time, where there is one.
            let again = second.dropFirst().filter { $0.outcome != .alreadyDone }
            #expect(again.map(\.name) == (role == .worker ? [] : ["etcd counts on this node"]), "\(second.lines)")
            #expect(try await machine.calls() == [rest[0]])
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
    func `node-replace: a node joins with its flags, socket and address, also in a new run after the reset`(
        api: String
    ) async throws {
        try await PracticeMachine.run("node-replace", as: .controlPlane, inputs: Self.inputs) { machine in
            try await member(machine)
            try await machine.command(Self.ownSettings)
            var interrupted = machine
            for stage in interrupted.playbook.stages.indices {
                interrupted.playbook.stages[stage].steps.removeAll { $0.name == "join" }
            }
            #expect(try await interrupted.perform().trouble == nil)
            #expect(try await machine.calls().last == "kubeadm reset --force --cri-socket unix:///run/crio/crio.sock")

            machine.environment.runID = "second"
            #expect(try await machine.prepare().trouble == nil)
            let reports = try await machine.perform(["API": api])
            #expect(reports.trouble == nil)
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
                    "/var/lib/kubelet/config.yaml no longer has the node's own values of: podPidsLimit. "
                        + "The old file is in /var/lib/evenkeel/before-second"
                ]
            )
        }
    }

    @Test func `node-replace: a flag that cannot be written again is refused before the node leaves service`()
        async throws
    {
        try await PracticeMachine.run("node-replace", inputs: Self.inputs) { machine in
            try await member(machine)
            for (line, lost) in [("KUBELET_KUBEADM_ARGS=\"-v=2\"", "-v=2"), ("GOGC=50", "GOGC=50")] {
                try await machine.command("mkdir -p /var/lib/kubelet; echo '\(line)' >\(KubeadmNode.flags)")
                let reports = try await machine.prepare()
                #expect(reports.last?.outcome == .failed)
                #expect(reports.last?.output.contains("so it would be lost: \(lost)\n") == true)
            }
        }
    }

    @Test func `node-replace: the join waits for the old Node, and a machine without flags says so`() async throws {
        try await PracticeMachine.run("node-replace", inputs: Self.inputs) { machine in
            try await member(machine)
            try await machine.command("touch /run/ready")
            let reports = try await machine.perform()
            #expect(reports.last?.attempts == 1)
            let calls = try await machine.calls().dropFirst().prefix(3)
            #expect(
                calls == [
                    "kubeadm reset --force", "the Node is Ready", "kubeadm join --config /var/lib/evenkeel/join.yaml",
                ]
            )
            #expect(
                reports.noticeLines == [
                    "node-1 had no kubeadm-flags.env, so its kubelet has the default flags of kubeadm"
                ]
            )
        }
    }

    /// Two real members of etcd, and what makes this machine the third, as kubeadm does it: a learner.
    private static let etcd = """
        start() {
            client=http://127.0.79.1$1:2379 peer=http://127.0.79.1$1:2380
            setsid timeout 120 etcd --name "cp-$1" --data-dir "/var/lib/etcd-$1" --log-level error "$2" "$3" \\
              --listen-client-urls $client --advertise-client-urls $client --listen-peer-urls $peer \\
              --initial-advertise-peer-urls $peer >/dev/null 2>&1 </dev/null &
            echo $! >"/var/lib/etcd-$1.id"
        }
        ask() { /usr/bin/curl --silent --max-time 5 --data "$2" "http://127.0.79.11:2379/v3/$1"; }
        two=--initial-cluster=cp-1=http://127.0.79.11:2380,cp-2=http://127.0.79.12:2380
        """

    @Test(.thorough) func `node-replace: the new member of etcd is awaited until it has caught up and has a vote`()
        async throws
    {
        try await PracticeMachine.run("node-replace", as: .controlPlane, inputs: Self.inputs) { machine in
            try await member(machine)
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
            try await machine.standIn(join, for: "join-etcd", in: "/var/lib")
            try await machine.standIn(curl(replacing: "https://127.0.0.1:", with: "http://127.0.79.13:"), for: "curl")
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
            #expect(reports.last?.name == "etcd counts on this node")
            #expect(reports.notDone == [])
            let members = try await machine.command(
                "\(Self.etcd)\nask cluster/member/list '{}'; kill $(cat /var/lib/etcd-*.id)"
            )
            #expect(members.contains(#""name":"cp-3""#) && !members.contains("isLearner"), "\(members)")
        }
    }

    @Test(.thorough)
    func `node-replace: a join that fails half-way is reset and tried again, and leaves no secret behind`()
        async throws
    {
        try await PracticeMachine.run("node-replace", inputs: Self.inputs) { machine in
            try await member(machine)
            try await machine.fail("half-way")
            let reports = try await machine.perform()
            #expect(reports.last?.name == "join")
            #expect(reports.last?.attempts == 7)
            #expect(reports.last?.failure?.hasSuffix("undone") == true && reports.last?.isUndone == true)
            #expect(try await machine.command("grep -r -l abcdef /var/lib/evenkeel || :").isEmpty)
            try await machine.mend()
            _ = try await machine.calls()
            #expect(try await machine.perform().trouble == nil)
            #expect(
                try await machine.calls().filter { $0.hasPrefix("kubeadm") }.map { String($0.prefix(13)) }
                    == ["kubeadm reset", "kubeadm join "]
            )
        }
    }

    @Test(
        .thorough,
        arguments: [
            ("readyz", "leave etcd"), ("kubeadm-remove-etcd-member", "leave etcd"), ("kubeadm---force", "reset"),
            ("systemctl-is-active", "the machine is ready to join"),
        ]
    )
    func `node-replace: what fails stops there, with the node as it was`(fault: String, step: String) async throws {
        try await PracticeMachine.run("node-replace", as: .controlPlane, inputs: Self.inputs) { machine in
            try await member(machine)
            try await machine.fail(fault)
            #expect(try await machine.perform().failedStep == step)
            #expect(try await machine.command("ls /etc/kubernetes/kubelet.conf") == "/etc/kubernetes/kubelet.conf\n")
            try await machine.mend()
            #expect(try await machine.perform().trouble == nil)
        }
    }

    @Test func `node-replace: a control-plane node without its key is refused before anything changes`() async throws {
        try await PracticeMachine.run("node-replace", as: .controlPlane, inputs: Self.inputs) { machine in
            try await member(machine)
            machine.inputs["CERTIFICATE_KEY"] = nil
            let reports = try await machine.perform()
            #expect(reports.count == 1)
            #expect(reports[0].output.contains("CERTIFICATE_KEY is needed"))
            #expect(try await machine.calls() == ["systemctl is-active --quiet containerd"])
        }
    }

    // MARK: kubeadm, otherwise

    private static let bundle = ["BUNDLE": "bundle.tar.gz"]

    @Test(.thorough) func `kubeadm from .rpm files: no repository is asked, and a file that is missing stops it`()
        async throws
    {
        try await PracticeMachine.run("kubeadm-upgrade-rpm", to: "v1.36.2") { machine in
            try await KubeadmNode.install(on: machine)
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
            #expect(try await machine.perform().trouble == nil)
            let installed = "rpm --query --queryformat '%{VERSION} ' kubeadm kubelet kubectl; kubelet --version"
            #expect(try await machine.command(installed) == "1.36.2 1.36.2 1.36.2 Kubernetes v1.36.2\n")
            #expect(try await machine.perform().map(\.outcome) == [.done, .alreadyDone, .done, .alreadyDone, .done])
        }
    }

    // MARK: os-patch-rpm

    /// A machine with a repository that has newer packages than it, and whose running kernel is the one it has.
    private func withRepository(_ body: (PracticeMachine) async throws -> Void) async throws {
        try await PracticeMachine.run("os-patch-rpm") { machine in
            for (version, folder) in [("1", "/old"), ("2", "/source")] {
                try await machine.makeRPM("evenkeel-one", version, in: folder, program: "echo \(version)")
                try await machine.makeRPM("kernel-uek-core", version, in: folder)
            }
            // Oracle Linux has a second kernel with a higher version, which it never boots.
            try await machine.makeRPM("kernel-core", "9", in: "/other")
            try await machine.command(
                """
                dnf install --assumeyes --disablerepo='*' /old/*.rpm /other/*.rpm
                createrepo_c --quiet /source
                mkdir -p /etc/yum.repos.d
                printf '[near]\\nname=near\\nbaseurl=file:///source\\nenabled=1\\ngpgcheck=0\\n' >/etc/yum.repos.d/near.repo
                echo 1-150500.1.1.noarch >/running
                """
            )
            try await machine.standIn("cat /running", for: "uname")
            try await body(machine)
        }
    }

    @Test(.thorough) func `os-patch-rpm: updates are installed, and a node reboots until it runs the newest kernel`()
        async throws
    {
        try await withRepository { machine in
            #expect(try await machine.needs().outcome == .done)
            #expect(try await machine.prepare().lines == ["fetch updates: done"])
            #expect(try await machine.command("evenkeel-one") == "1\n")
            #expect(try await machine.perform().lines == ["install updates: done", "reboot: done"])
            #expect(try await machine.command("evenkeel-one") == "2\n")
            #expect(try await machine.calls() == ["reboot", "systemctl is-active --quiet kubelet"])
            #expect(try await machine.needs().outcome == .done, "the old kernel runs still")
            try await machine.command("echo 2-150500.1.1.noarch >/running")
            #expect(try await machine.needs().outcome == .alreadyDone)
            #expect(try await machine.perform().lines == ["install updates: alreadyDone", "reboot: alreadyDone"])
            try await machine.command(
                "rpm --erase --allmatches kernel-uek-core; rm /source/*.rpm; createrepo_c --quiet /source"
            )
            #expect(try await machine.needs().outcome == .alreadyDone, "a node without such a package")
        }
    }

    @Test(.thorough) func `os-patch-rpm: the boot loader knows best, and Amazon Linux has to be told its release`()
        async throws
    {
        try await withRepository { machine in
            #expect(try await machine.perform().lines == ["install updates: done", "reboot: done"])
            try await machine.standIn("echo /boot/vmlinuz-1-150500.1.1.noarch", for: "grubby")
            #expect(try await machine.needs().outcome == .alreadyDone)
            try await machine.command("echo 'PRETTY_NAME=\"Amazon Linux 2023.9\"' >/etc/os-release")
            let silent = try await machine.needs()
            #expect(silent.outcome == .failed && silent.trouble.contains("--input RELEASE=latest"), "\(silent.trouble)")
            #expect(try await machine.needs(["RELEASE": "latest"]).outcome == .alreadyDone)
        }
    }

    @Test(.thorough) func `os-patch-rpm: a repository that is gone does not make a node look up to date`() async throws
    {
        try await withRepository { machine in
            try await machine.command("mv /source /gone")
            let answer = try await machine.needs()
            #expect(answer.outcome == .failed)
            #expect(answer.output.contains("dnf check-update ended with 1"), "\(answer.output)")
        }
    }

    @Test func `kubeadm from a bundle: it is brought, unpacked and its images are imported`() async throws {
        try await PracticeMachine.run("kubeadm-upgrade-bundle", to: "v1.36.2", inputs: Self.bundle) { machine in
            try await KubeadmNode.install(on: machine)
            try await machine.standIn("echo \"ctr $*\" >>/var/log/calls", for: "ctr")
            try await machine.command(
                """
                cd \(KubeadmNode.packages); mkdir images; echo image >images/etcd.tar
                tar --create --gzip --file ~/bundle.tar.gz *.deb images; cd /; rm -r /var/lib/evenkeel
                """
            )
            let prepared = try await machine.prepare()
            let reports = try await machine.perform()
            #expect((prepared + reports).notDone == [])
            let calls = try await machine.calls()
            #expect(calls.first == "ctr --namespace k8s.io images import /var/lib/evenkeel/checked/images/etcd.tar")
            #expect(calls.dropFirst().first == "kubeadm upgrade node")
            #expect(try await machine.command("kubeadm version; kubelet --version") == "v1.36.2\nKubernetes v1.36.2\n")
            #expect(try await machine.prepare().first { $0.name == "bring the bundle" }?.outcome == .alreadyDone)
            #expect(try await machine.perform().trouble == nil)
        }
    }

    @Test(.thorough) func `kubeadm from a bundle: one of another version is undone`() async throws {
        try await PracticeMachine.run("kubeadm-upgrade-bundle", to: "v1.36.2", inputs: Self.bundle) { machine in
            try await machine.command(
                "cd /; mkdir x; touch x/kubeadm_1.36.1-1.1_all.deb; tar -czf ~/bundle.tar.gz -C x ."
            )
            let reports = try await machine.prepare()
            #expect(reports.last?.name == "bring the bundle")
            #expect(reports.last?.failure?.hasSuffix("undone") == true)
            #expect(try await machine.command("ls -A /var/lib/evenkeel/bundle").isEmpty)
        }
    }

    // MARK: kernel-reboot

    @Test func `kernel-reboot: only a node with a newer kernel reboots, or every one where that is forced, once`()
        async throws
    {
        try await PracticeMachine.run("kernel-reboot") { machine in
            try await machine.command("touch \"/boot/vmlinuz-$(uname -r)\" /boot/vmlinuz-0-rescue-1f")
            #expect(try await machine.perform().lines == ["reboot: alreadyDone"])
            #expect(try await machine.needs().outcome == .alreadyDone)
            #expect(try await machine.needs(["FORCE": "yes"]).outcome == .done)
            #expect(try await machine.calls().isEmpty)
            try await machine.command("touch /boot/vmlinuz-999.1.0")
            #expect(try await machine.needs().outcome == .done)
            #expect(try await machine.perform().lines == ["reboot: done"])
            #expect(try await machine.calls() == ["reboot", "systemctl is-active --quiet kubelet"])
            // As after the boot: the mark names the one before.
            try await machine.command("echo before >/var/lib/evenkeel/reboot-run")
            #expect(try await machine.perform(["FORCE": "yes"]).lines == ["reboot: alreadyDone"])
        }
    }

    @Test(arguments: ["kernel-reboot", "service-reboot", "os-patch", "os-patch-rpm"])
    func `a host without a kubelet is back once Docker runs, and a kernel from before its boot asks for no reboot`(
        name: String
    ) async throws {
        try await PracticeMachine.run(name) { machine in
            let reboot = try #require(machine.playbook.steps(for: .worker).last)
            try await machine.standIn("test \"$3\" = docker", for: "systemctl")
            try await machine.command(#require(reboot.verify))
            // That one asks rpm for its kernels.
            if name == "os-patch-rpm" { return }
            let question = "RUN_ID=run; FORCE=no; (\(try #require(reboot.check))) && echo stays"
            try await machine.command("touch /boot/vmlinuz-999.1.0-rpi-v8")
            #expect(try await machine.command("(set +e; \(question); true)").isEmpty)
            // As if it were older than the machine's start.
            try await machine.standIn("echo \"1 $3\"", for: "stat")
            #expect(try await machine.command(question) == "stays\n")
        }
    }

    @Test(.thorough) func `kernel-reboot: a node without a kubelet afterwards has failed`() async throws {
        try await PracticeMachine.run("kernel-reboot") { machine in
            try await machine.fail("systemctl-is-active")
            let reports = try await machine.perform(["FORCE": "yes"])
            #expect(reports.lines == ["reboot: failed (verify: exit status 1)"])
            #expect(reports[0].output.contains("neither a kubelet nor a Docker daemon came up"))
        }
    }
}
