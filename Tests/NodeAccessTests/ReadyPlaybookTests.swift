// The ready playbooks from beginning to end, on machines whose apt and dpkg are real and whose cluster programs stand in.
import Foundation
import Playbooks
import Rollout
import TestSupport
import Testing

@testable import NodeAccess

@Suite(.enabled(if: PracticeMachine.isPossible), .serialized)
struct ReadyPlaybookTests {
    // MARK: kubeadm

    private static let restart = [
        "systemctl daemon-reload", "systemctl restart kubelet", "systemctl is-active --quiet kubelet",
    ]

    private static let calls = [
        (PlaybookRole.firstControlPlane, ["kubeadm upgrade apply --yes v1.36.2"], [] as [String]),
        (.worker, ["kubeadm upgrade node"], ["kubeadm upgrade node"]),
        (.controlPlane, ["kubeadm upgrade node"], []),
    ]

    @Test(arguments: calls)
    func `kubeadm: the calls in their order, and the second time only what harms nothing`(
        role: PlaybookRole,
        first: [String],
        again: [String]
    ) async throws {
        try await PracticeMachine.run("kubeadm-upgrade", as: role, to: "v1.36.2") { machine in
            try await KubeadmNode.install(on: machine)
            let reports = try await machine.perform()
            #expect(reports.trouble == nil)
            #expect(reports.map(\.name) == machine.playbook.steps(for: role).map(\.name))
            #expect(try await machine.calls() == first + Self.restart)
            let versions = try await machine.command("kubeadm version; kubelet --version; apt-mark showhold")
            #expect(versions == "v1.36.2\nKubernetes v1.36.2\nkubeadm\nkubectl\nkubelet\n")
            let flags = try await machine.command("cat \(KubeadmNode.flags)")
            #expect(flags == "KUBELET_KUBEADM_ARGS=\"--node-ip=10.0.0.7 --v=2\"\n", "this kubelet would not start")
            let second = try await machine.perform()
            #expect(second.trouble == nil)
            // The step for the etcd snapshot says each time where the snapshot is.
            let repeated = 2 + again.count + (role == .firstControlPlane ? 1 : 0)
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

    @Test(arguments: faults.prefix(Thoroughness.cases(1, of: faults.count)))
    func `kubeadm: a failure at any step stops there, and the next run ends what was begun`(
        fault: String,
        step: String
    )
        async throws
    {
        try await PracticeMachine.run("kubeadm-upgrade", as: .firstControlPlane, to: "v1.36.2") { machine in
            try await KubeadmNode.install(on: machine)
            let hidden = ["package": "kubeadm", "kubelet-package": "kubelet"][fault]
            if let hidden { try await machine.command("mv /var/lib/evenkeel/packages/\(hidden)_* /old/") }
            if hidden == nil { try await machine.fail(fault) }
            #expect(try await machine.perform().failedStep == step)
            if let hidden { try await machine.command("mv /old/\(hidden)_1.36.2* /var/lib/evenkeel/packages/") }
            try await machine.mend()
            let second = try await machine.perform()
            #expect(second.count == machine.playbook.steps(for: .firstControlPlane).count)
            #expect(second.trouble == nil)
            #expect(try await machine.command("kubelet --version") == "Kubernetes v1.36.2\n")
        }
    }

    /// `kubeadm upgrade` does much after the API server has its new version, and may end anywhere.
    @Test(arguments: [(PlaybookRole.firstControlPlane, "apply"), (.controlPlane, "node")])
    func `kubeadm: an upgrade that is cut off after any phase is completed by the next run`(
        role: PlaybookRole,
        command: String
    ) async throws {
        let phases = try #require(KubeadmNode.phases[command])
        try await PracticeMachine.run("kubeadm-upgrade", as: role, to: "v1.36.2") { machine in
            for stage in machine.playbook.stages.indices {
                machine.playbook.stages[stage].steps.removeAll { !$0.name.hasPrefix("upgrade the control plane") }
            }
            try await KubeadmNode.install(on: machine)
            try await machine.command("dpkg --install /var/lib/evenkeel/packages/kubeadm_*.deb")
            for phase in phases {
                try await machine.command(
                    "rm -rf /var/lib/phases /var/lib/evenkeel/upgraded; touch /fail/after-\(phase)"
                )
                #expect(try await machine.perform().map(\.outcome) == [.failed], "\(phase)")
                try await machine.mend()
                #expect(try await machine.perform().map(\.outcome) == [.done], "\(phase)")
                let done = try await machine.command("cd /var/lib/phases; grep -l --line-regexp 1.36.2 * || :")
                #expect(done.split(separator: "\n").map(String.init) == phases.sorted(), "\(phase)")
            }
            _ = try await machine.calls()
            #expect(try await machine.perform().map(\.outcome) == [.alreadyDone])
            #expect(try await machine.calls().isEmpty)
        }
    }

    // MARK: k3s and RKE2

    private static let safe = "packages are still safe: done"

    /// The tools of a system with SELinux, whose policy knows the binaries of both.
    private static let labels = """
        for name in chcon restorecon; do
            printf '#!/bin/sh\necho "%s $*" >>/var/log/calls\n' $name >/usr/local/bin/$name
        done
        printf '#!/bin/sh\necho system_u:object_r:container_runtime_exec_t:s0\n' >/usr/local/bin/matchpathcon
        chmod 755 /usr/local/bin/*
        """

    private static func distribution(_ name: String, _ version: String) -> String {
        "#!/bin/sh\necho '\(name) version v\(version) (1a2b3c4d)'\necho 'go version go1.26'\n"
    }

    @Test(arguments: Thoroughness.cases(1, among: [(PlaybookRole.firstControlPlane, "k3s"), (.worker, "k3s-agent")]))
    func `k3s: the binary is replaced, the service restarted, and nothing the second time`(
        role: PlaybookRole,
        unit: String
    ) async throws {
        try await PracticeMachine.run("k3s-upgrade", as: role, to: "v1.36.2+k3s1") { machine in
            try await machine.command(
                """
                mkdir -p /var/lib/evenkeel/packages; cd /var/lib/evenkeel/packages
                printf '%s' "\(Self.distribution("k3s", "1.35.4+k3s1"))" >/usr/local/bin/k3s; chmod 755 /usr/local/bin/k3s
                printf '%s' "\(Self.distribution("k3s", "1.36.2+k3s1"))" >k3s; echo images >k3s-airgap-images-amd64.tar
                sha256sum k3s >sha256sum-amd64.txt
                \(Self.labels)
                """
            )
            let prepared = try await machine.prepare()
            let reports = try await machine.perform()
            #expect((prepared + reports).notDone == [])
            let calls = [
                "chcon --reference /usr/local/bin/k3s /usr/local/bin/.k3s-new", "restorecon /usr/local/bin/k3s",
                "systemctl restart \(unit)", "systemctl is-active --quiet \(unit)",
            ]
            #expect(try await machine.calls() == calls)
            let state = "k3s --version | head -n 1; ls -A /usr/local/bin; cat /var/lib/rancher/k3s/agent/images/*"
            let after = "k3s version v1.36.2+k3s1 (1a2b3c4d)\n"
            let seen = try await machine.command(state)
            #expect(seen.hasPrefix(after) && seen.hasSuffix("images\n") && !seen.contains(".k3s-new"))
            #expect(try await machine.perform()[2].outcome == .alreadyDone)
            #expect(try await machine.command(state) == seen)
            try await machine.fail("staying")
            #expect(try await machine.perform().last?.output.contains("\(unit) does not stay up") == true)
        }
    }

    @Test func `k3s: a binary that is damaged or of another version goes no further`() async throws {
        try await PracticeMachine.run("k3s-upgrade", to: "v1.36.2+k3s1") { machine in
            try await machine.command(
                """
                mkdir -p /var/lib/evenkeel/packages; cd /var/lib/evenkeel/packages
                printf '%s' "\(Self.distribution("k3s", "1.36.1+k3s1"))" >k3s; sha256sum k3s >sha256sum-amd64.txt
                """
            )
            let other = try await machine.perform()
            #expect(other.lines == [Self.safe, "binary is there and whole: failed (exit status 1)"])
            #expect(other[1].output.contains("is not of version v1.36.2+k3s1"))
            try await machine.command("echo >>/var/lib/evenkeel/packages/k3s")
            machine.environment.targetVersion = "v1.36.1+k3s1"
            let damaged = try await machine.perform()
            #expect(damaged.lines == [Self.safe, "binary is there and whole: failed (exit status 1)"])
            #expect(try await machine.calls().isEmpty)
            #expect(try await machine.command("test ! -e /usr/local/bin/k3s && echo none") == "none\n")
        }
    }

    @Test(
        arguments: Thoroughness.cases(1, among: [(PlaybookRole.controlPlane, "rke2-server"), (.worker, "rke2-agent")])
    )
    func `RKE2: the archive's files take their places, a wrong archive is undone`(
        role: PlaybookRole,
        unit: String
    ) async throws {
        try await PracticeMachine.run("rke2-upgrade", as: role, to: "v1.36.3+rke2r1") { machine in
            try await machine.command(
                """
                mkdir -p /var/lib/evenkeel/packages /tree/bin /tree/share/rke2 /var/lib/rancher/rke2/bin; cd /tree
                printf '#!/bin/sh\necho "ctr $5 $6 $(cat "$7")" >>/var/log/calls\n' >/var/lib/rancher/rke2/bin/ctr
                chmod 755 /var/lib/rancher/rke2/bin/ctr
                printf '%s' "\(Self.distribution("rke2", "1.35.4+rke2r1"))" >/usr/local/bin/rke2; chmod 755 /usr/local/bin/rke2
                printf '%s' "\(Self.distribution("rke2", "1.36.2+rke2r1"))" >bin/rke2; chmod 755 bin/rke2
                echo uninstall >bin/rke2-uninstall.sh; echo license >share/rke2/LICENSE.txt
                tar --create --gzip --file /var/lib/evenkeel/packages/rke2.linux-amd64.tar.gz bin share
                cd /var/lib/evenkeel/packages; sha256sum rke2.linux-amd64.tar.gz >sha256sum-amd64.txt
                echo images | gzip >rke2-images.linux-amd64.tar.gz; echo rancher/pause >rke2-images-all.linux-amd64.txt
                \(Self.labels)
                """
            )
            let wrong = try await machine.perform()
            #expect(wrong.lines == [Self.safe, "archive is there and whole: failed (exit status 1; undone)"])
            #expect(try await machine.command("test ! -e /usr/local/.rke2-new && echo none") == "none\n")
            machine.environment.targetVersion = "v1.36.2+rke2r1"
            _ = try await machine.prepare()
            #expect(try await machine.calls() == ["ctr images import images"])
            #expect(try await machine.perform().notDone == [])
            #expect(
                try await machine.calls() == [
                    "restorecon -R /var/lib/rancher/rke2/agent/images",
                    "chcon --reference /usr/local/bin/rke2 bin/rke2",
                    "restorecon /usr/local/bin/rke2", "systemctl daemon-reload", "systemctl restart \(unit)",
                    "systemctl is-active --quiet \(unit)",
                ]
            )
            let state = """
                rke2 --version | head -n 1; cat /usr/local/bin/rke2-uninstall.sh /usr/local/share/rke2/LICENSE.txt
                zcat /var/lib/rancher/rke2/agent/images/*; test ! -e /usr/local/.rke2-new
                """
            let expected = "rke2 version v1.36.2+rke2r1 (1a2b3c4d)\nuninstall\nlicense\nimages\n"
            #expect(try await machine.command(state) == expected)
            let second = try await machine.perform()
            #expect(second[2].outcome == .alreadyDone)
            #expect(second.trouble == nil)
            #expect(try await machine.command(state) == expected)
        }
    }

    // MARK: Updates

    /// A package source of the machine itself, with what is in the folder.
    private static let source = """
        cd /source
        for file in *.deb; do
          dpkg-deb --field "$file"
          printf 'Filename: ./%s\\nSize: %s\\nSHA256: %s\\n\\n' "$file" "$(stat -c %s "$file")" \
            "$(sha256sum "$file" | cut -d ' ' -f 1)"
        done >Packages
        echo 'deb [trusted=yes] file:/source ./' >/etc/apt/sources.list.d/own.list
        """

    private func withUpdates(_ name: String = "os-patch", _ body: (PracticeMachine) async throws -> Void) async throws {
        try await PracticeMachine.run(name) { machine in
            for name in ["evenkeel-one", "evenkeel-held"] {
                try await machine.makePackage(name, "1", in: "/old", program: "echo one")
                try await machine.makePackage(name, "2", in: "/source", program: "echo two")
            }
            try await machine.command("dpkg --install /old/*.deb; apt-mark hold evenkeel-held; \(Self.source)")
            try await body(machine)
        }
    }

    @Test(arguments: Thoroughness.cases(1, among: [true, false]))
    func `os-patch: updates are installed, holds kept, and a reboot is done only where it is asked for`(
        needsReboot: Bool
    ) async throws {
        try await withUpdates { machine in
            if needsReboot { try await machine.command("touch /var/run/reboot-required") }
            #expect(try await machine.needs().outcome == .done)
            #expect(try await machine.prepare().lines == ["fetch updates: done"])
            #expect(try await machine.command("evenkeel-one") == "one\n")
            let reports = try await machine.perform()
            let last = needsReboot ? "reboot: done" : "reboot: alreadyDone"
            #expect(reports.lines == ["install updates: done", last])
            #expect(try await machine.command("evenkeel-one; evenkeel-held") == "two\none\n")
            let calls = try await machine.calls()
            #expect(calls == (needsReboot ? ["reboot", "systemctl is-active --quiet kubelet"] : []))
            try await machine.command("rm -f /var/run/reboot-required")
            let second = try await machine.perform()
            #expect(second.allSatisfy { $0.outcome == .alreadyDone }, "\(second.lines)")
            #expect(try await machine.needs().outcome == .alreadyDone)
            #expect(try await machine.calls().isEmpty)
        }
    }

    @Test(arguments: [("os-patch", [:]), ("service-reboot", ["PACKAGE_DIR": "/source"])])
    func `a changed configuration file is kept, and the package's new one is named`(
        name: String,
        inputs: [String: String]
    ) async throws {
        try await PracticeMachine.run(name, inputs: inputs) { machine in
            for (version, folder) in [("1", "/old"), ("2", "/source")] {
                try await machine.command(
                    """
                    mkdir -p /package/DEBIAN /package/etc
                    echo \(version) >/package/etc/one.conf; echo /etc/one.conf >/package/DEBIAN/conffiles
                    """
                )
                try await machine.makePackage("evenkeel-one", version, in: folder)
            }
            try await machine.command(
                "dpkg --install /old/*.deb; echo mine >/etc/one.conf; \(Self.source); apt-get update"
            )
            let reports = try await machine.perform()
            #expect(reports.trouble == nil)
            let notices = reports.noticeLines
            #expect(
                notices.contains { $0.hasPrefix("/etc/one.conf.dpkg-dist is a new configuration file") },
                "\(notices)"
            )
            #expect(try await machine.command("cat /etc/one.conf") == "mine\n")
        }
    }

    @Test func `os-patch: it waits for a lock of apt as long as it is told, and a lost source is no sign of health`()
        async throws
    {
        try await withUpdates { machine in
            // fcntl(2) with F_SETLK, as apt does it. Whoever waits ends the holder.
            let hold = """
                setsid perl -e 'open F, "+>", "/var/lib/apt/lists/lock" or die;
                  $lock = pack("s s x4 q q l x4", 1, 0, 0, 0, 0); fcntl(F, 6, $lock) or die; open G, ">", "/run/held"; close G; sleep 60' \\
                  >/dev/null 2>&1 </dev/null &
                echo $! >/run/holder
                until test -e /run/held || ! kill -0 $!; do :; done
                """
            try await machine.standIn("echo waits >>/var/log/calls; kill $(cat /run/holder)", for: "sleep")
            try await machine.command(hold)
            let late = try await machine.needs(["LOCK_WAIT": "0"])
            #expect(late.outcome == .failed && late.output.contains("lists/lock"), "\(late.output)")
            #expect(try await machine.needs().outcome == .done)
            #expect(try await machine.calls().first == "waits")

            try await machine.command("mv /source /gone")
            let answer = try await machine.needs()
            #expect(answer.outcome == .failed)
            #expect(answer.trouble.contains("exit status 100"), "\(answer.trouble)")
            #expect(try await machine.command("evenkeel-one") == "one\n")
        }
    }

    @Test func `service-reboot: newer packages of the folder are installed, and the node is rebooted if asked`()
        async throws
    {
        try await withUpdates("service-reboot") { machine in
            try await machine.command("apt-mark unhold evenkeel-held; rm /etc/apt/sources.list.d/*; uname -r >/release")
            try await machine.command("touch \"/boot/vmlinuz-$(uname -r)\" /var/run/reboot-required")
            try await machine.makePackage("evenkeel-not-here", "2", in: "/source")
            let reports = try await machine.perform(["PACKAGE_DIR": "/source"])
            let steps = ["packages are safe", "packages are there", "install updates", "reboot"]
            #expect(reports.lines == steps.map { "\($0): done" })
            #expect(try await machine.command("evenkeel-one; evenkeel-held") == "two\ntwo\n")
            #expect(try await machine.command("command -v evenkeel-not-here || echo none") == "none\n")
            #expect(try await machine.calls() == ["reboot", "systemctl is-active --quiet kubelet"])
            try await machine.command("rm -f /var/run/reboot-required")
            let second = try await machine.perform(["PACKAGE_DIR": "/source"])
            #expect(second.map(\.outcome) == [.done, .done, .alreadyDone, .alreadyDone])
            #expect(try await machine.calls().isEmpty)
        }
    }

    @Test func `docker: both packages get the version that is asked for, and the engine has to answer`() async throws {
        // The true names would be in the way of a Docker that this machine has.
        let inputs = ["VERSION": "5:28.5.2-1", "PACKAGES": "evenkeel-engine evenkeel-client"]
        try await PracticeMachine.run("docker-upgrade", inputs: inputs) { machine in
            for (version, folder) in [("5:27.1.1-1", "/old"), ("5:28.5.2-1", "/source"), ("5:29.0.0-1", "/source")] {
                let number = version.dropFirst(2).prefix { $0 != "-" }
                // As much of `docker version` as the playbook reads.
                let program = "test ! -e /fail/docker || exit 1\necho '\(number)'"
                try await machine.makePackage("evenkeel-engine", version, in: folder)
                try await machine.makePackage("evenkeel-client", version, in: folder, program: program)
            }
            try await machine.command(
                "dpkg --install /old/*.deb; ln -sf \"$(command -v evenkeel-client)\" /usr/local/bin/docker; \(Self.source)"
            )
            try await machine.command("apt-mark hold evenkeel-engine")
            #expect(try await machine.prepare().lines == ["fetch Docker: done"])
            #expect(try await machine.perform().lines == ["install Docker: done", "restart Docker: done"])
            #expect(try await machine.command("docker; apt-mark showhold") == "28.5.2\nevenkeel-engine\n")
            #expect(try await machine.calls() == ["systemctl restart docker"])
            #expect(try await machine.perform().map(\.outcome) == [.alreadyDone, .done])
        }
    }

    @Test func `containerd: the package comes from here, is installed, and the services restart`() async throws {
        let inputs = ["VERSION": "1.7.27-1", "FILE": "bundle/containerd.io_1.7.27-1_all.deb"]
        try await PracticeMachine.run("containerd-upgrade", inputs: inputs) { machine in
            let here = machine.node.path("bundle")
            for version in ["1.6.1-1", "1.7.27-1"] {
                let program = "echo 'containerd \(version)'"
                try await machine.makePackage("containerd.io", version, in: here, program: program)
            }
            try await machine.command(
                "dpkg --install '\(here)/containerd.io_1.6.1-1_all.deb'; apt-mark hold containerd.io"
            )
            #expect(try await machine.perform().notDone == [])
            #expect(
                try await machine.calls() == [
                    "systemctl daemon-reload", "systemctl restart containerd", "systemctl restart kubelet",
                    "systemctl is-active --quiet containerd", "systemctl is-active --quiet kubelet",
                ]
            )
            let state = try await machine.command(
                "containerd.io; ls -A /var/lib/evenkeel/containerd; apt-mark showhold"
            )
            #expect(state == "containerd 1.7.27-1\ncontainerd.io\n")
            #expect(try await machine.perform().map(\.outcome) == [.alreadyDone, .alreadyDone, .done])
            let refused = try await machine.perform(["VERSION": "1.7.28-1"])
            #expect(refused.lines == ["bring the package: failed (verify: exit status 1)"])
            #expect(try await machine.command("containerd.io") == "containerd 1.7.27-1\n")
            try await machine.fail("staying")
            let restarting = try await machine.perform()
            #expect(
                restarting.last?.failure == "verify: exit status 1",
                "a kubelet that ends again and again is not up"
            )
        }
    }
}
