// Tests when the built-in playbooks reboot a machine, and what could prevent it from coming back.
import Config
import NodeAPI
import Rollout
import Testing

@testable import NodeAccess

@Suite(.onDisposableMachine, .serialized)
struct RebootPlaybookTests {
    private static let runningKernel = #""/boot/vmlinuz-$(uname -r)""#

    @Test func `kernel-reboot: a node reboots once, and only if it has a newer kernel or FORCE is set`()
        async throws
    {
        try await PackageScripts.run("kernel-reboot", with: .apt) { machine, _ in
            try await machine.command("uname -v >\(Self.runningKernel); touch /boot/vmlinuz-0-rescue-1f")
            #expect(try await machine.perform().lines == ["reboot: alreadyDone"])
            #expect(try await machine.needs().outcome == .alreadyDone)
            #expect(try await machine.needs(["FORCE": "yes"]).outcome == .done)
            #expect(try await machine.calls().isEmpty)
            try await machine.command("touch /boot/vmlinuz-999.1.0")
            #expect(try await machine.needs().outcome == .done)
            // The playbook checks no service, so it also works for k0s, MicroK8s and hosts without a kubelet.
            #expect(try await machine.perform().lines == ["reboot: done"])
            #expect(try await machine.calls() == ["reboot"])
            // Simulate the state after the reboot: the marker file has the previous boot ID.
            try await machine.command("echo before >/var/lib/evenkeel/reboot-run")
            #expect(try await machine.perform(["FORCE": "yes"]).lines == ["reboot: alreadyDone"])
            // Simulate a kernel that was installed before the last boot.
            try await machine.installFake("echo \"1 $3\"", for: "stat")
            #expect(try await machine.needs().outcome == .alreadyDone)
        }
    }

    @Test(arguments: ["kernel-reboot", "os-patch", "service-reboot"])
    func `a machine that is no Node is maintained like a worker, and its etcd must start at boot`(
        name: String
    )
        async throws
    {
        try await PackageScripts.run(name, with: .apt) { machine, site in
            let playbook = machine.playbook
            for role in [PlaybookNodeRole.etcd, .controller] {
                #expect(playbook.steps(for: role) == playbook.steps(for: .worker))
                #expect(playbook.preparations(for: role) == playbook.preparations(for: .worker))
            }
            let systemctl = #"case "$*" in *" etcd") printf 'ActiveState=active\nUnitFileState=disabled\n' ;; esac"#
            try await machine.installFake(systemctl, for: "systemctl")
            try await machine.command(
                site.make("tool", "1", in: "/source") + site.publish
                    + "touch /run/reboot-required; mkdir -p /var/lib/evenkeel; cp -r /source /var/lib/evenkeel/packages"
            )
            machine.environment.role = .etcd
            #expect(try await machine.preflight().sortedCodes == ["not-enabled/etcd"])
            #expect(try await (machine.prepare() + machine.perform()).lines.last == "reboot: done")
        }
    }

    @Test(arguments: ["kernel-reboot", "os-patch", "service-reboot"])
    func `the check before a reboot has the code that existing waivers name`(name: String) throws {
        let checks = try PlaybookFile(name).playbook.preflight(for: .worker)
        let codes = checks.map { PlaybookPreflightResult.code(ofCheck: $0.name) }
        #expect(codes.contains("the machine comes back from a reboot"))
    }

    @Test func `each distribution's reboot-required signal counts for playbooks and for node facts`() async throws {
        try await PackageScripts.run("kernel-reboot", with: .apt) { machine, site in
            let debian = site.make("libc6", "2", in: "/libc") + site.install("/libc")
            let redHat = PackageScripts(manager: .dnf).make("glibc", "2", in: "/glibc") + "rpm --install /glibc/*"
            let oldKubelet = """
                cp /bin/sleep /usr/bin/kubelet; setsid kubelet 60 >/dev/null 2>&1 </dev/null &
                echo $! >/run/kubelet; until grep -qx kubelet /proc/$!/comm; do :; done; rm /usr/bin/kubelet
                """
            let dnf5 = """
                printf '#!/bin/sh\\ncase "$*" in *"needs-restarting -r") echo Reboot is required; esac; exit 1' \\
                  >/usr/local/bin/dnf; chmod 755 /usr/local/bin/dnf
                """
            for (sign, removal) in [
                ("touch /run/reboot-required", "rm /run/reboot-required"),
                ("touch /run/reboot-needed", "rm /run/reboot-needed"),
                ("echo '#2 another build' >\(Self.runningKernel)", "rm /boot/vmlinuz-*"),
                (debian, "touch -d 2001-01-01 /var/lib/dpkg/info/libc6.list"),
                (redHat, "rpm --erase glibc"),
                (oldKubelet, "kill $(cat /run/kubelet)"),
                (dnf5, "sed -i 's/Reboot is required/No such command/' /usr/local/bin/dnf"),
            ] {
                try await machine.command(sign)
                #expect(try await machine.needs().outcome == .done, "\(sign)")
                #expect(try await machine.shell.facts(of: machine.node.target).rebootRequired, "\(sign)")
                try await machine.command(removal)
                #expect(try await machine.needs().outcome == .alreadyDone, "\(removal)")
            }
        }
    }

    @Test func `with rpm, a reboot is needed until the newest or the default boot kernel is running`()
        async throws
    {
        try await PackageScripts.run("kernel-reboot", with: .dnf) { machine, site in
            // Oracle Linux has a second kernel with a higher version, which it never boots.
            let kernels = [("kernel-uek-core", 1), ("kernel-uek-core", 2), ("kernel-core", 9)].map {
                site.make($0, "\($1)", in: "/old", path: "/lib/modules/\($1)-1.noarch/vmlinuz")
            }
            try await machine.command(kernels.joined() + site.install("/old"))
            try await machine.installFake("echo 2-1.noarch", for: "uname")
            #expect(try await machine.needs().outcome == .alreadyDone)
            try await machine.installFake("echo 1-1.noarch", for: "uname")
            #expect(try await machine.needs().outcome == .done)
            try await machine.installFake("echo /boot/vmlinuz-1-1.noarch", for: "grubby")
            #expect(try await machine.needs().outcome == .alreadyDone)
        }
    }

    @Test func `problems that would prevent a machine from coming back are reported`() async throws {
        try await DisposableMachine.run("kernel-reboot", inputs: ["FORCE": "yes"]) { machine in
            try await machine.installFake(#"test ! -e "/units/$4" || cat "/units/$4""#, for: "systemctl")
            try await machine.command(
                """
                mkdir -p /units /var/lib/kubelet; echo 'failSwapOn: false' >/var/lib/kubelet/config.yaml
                printf 'ActiveState=active\\nUnitFileState=disabled\\nWantedBy=kubelet.service\\n' >/units/containerd
                printf 'ActiveState=active\\nUnitFileState=enabled\\nWantedBy=\\n' >/units/kubelet
                printf '%s\\n' '/dev/null none swap sw' 'UUID=0bad /data ext4 nofail' 'nas:/ /nas nfs rw' >/etc/fstab
                cd /boot; touch vmlinuz-999; echo x | tee initrd.img-999 >"initrd.img-$(uname -r)"
                echo Filename >/units/swaps; mount --bind /units/swaps /proc/swaps
                """
            )
            #expect(try await machine.preflight().findings == [])
            try await machine.command(
                """
                sed -i s/enabled/disabled/ /units/kubelet; sed -i s/nofail/defaults/ /etc/fstab
                : >/var/lib/kubelet/config.yaml; : >/boot/initrd.img-999
                """
            )
            let codes = ["fstab-device-missing", "initrd-missing", "not-enabled/kubelet", "swap-returns"]
            #expect(try await machine.preflight().sortedCodes == codes)
        }
    }
}
