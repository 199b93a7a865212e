// Runs the playbooks os-patch and service-reboot end to end, with real apt, dnf and zypper.
import ClusterModel
import NodeAPI
import Rollout
import Testing

@testable import NodeAccess

@Suite(.onDisposableMachine, .serialized)
struct UpdatePlaybookTests {
    /// Gives the machine a changed configuration file and a held package. Fills `folder` with an update for each
    /// package, a new kernel, and a package that is not installed.
    private func prepareUpdates(on machine: DisposableMachine, _ site: PackageScripts, in folder: String) async throws {
        let versions = [(1, "/old"), (2, folder)].map { number, folder in
            site.make("one", "\(number)", in: folder, path: "/etc/one.conf")
                + site.make("held", "\(number)", in: folder) + site.makeKernel(number, in: folder)
        }
        try await machine.command(
            versions.joined() + site.make("stranger", "1", in: folder) + site.install("/old") + site.hold("held")
                + "echo mine >/etc/one.conf"
        )
    }

    private func expectUpdated(_ machine: DisposableMachine, _ site: PackageScripts) async throws {
        let reports = try await machine.perform()
        #expect(reports.lines == ["install updates: done", "reboot: done"], "\(reports.failureText ?? "")")
        let notice =
            "/etc/one.conf.\(site.newEnding) is a new config file that is not in use: compare it with your current config"
        #expect(reports.noticeLines.contains(notice), "\(reports.noticeLines)")
        let state = "cat /etc/one.conf; held; ls /boot | grep vmlinuz; test ! -e /usr/bin/stranger; \(site.holds)"
        #expect(try await machine.command(state) == "mine\nheld 1\nvmlinuz-6.1.0-2-lab\nheld\n")
        #expect(try await machine.calls() == ["reboot"])
        // After a real reboot, the kernel is older than the boot.
        try await machine.command("rm /boot/vmlinuz-*")
        #expect(try await machine.perform().map(\.outcome) == [.alreadyDone, .alreadyDone])
    }

    @Test(arguments: [("os-patch", PackageManager.apt), ("os-patch", .dnf), ("os-patch", .zypper)])
    func `os-patch reports a lost source and an interrupted update, then updates all but held packages`(
        name: String,
        manager: PackageManager
    ) async throws {
        try await PackageScripts.run(name, with: manager) { machine, site in
            try await prepareUpdates(on: machine, site, in: "/source")
            try await machine.command(site.publish + site.interrupt + "mv /source /gone")
            let found = try await machine.preflight()
            #expect(found.sortedCodes == [site.interruptedCode, "needed", "source-unreachable"].sorted(), "\(found)")

            try await machine.command(site.finish + "mv /gone /source; rm -f /var/cache/apt/*.bin")
            let lists = "find /var/lib/apt /var/cache/apt /var/cache/dnf /var/cache/zypp /var/tmp -type f 2>&1 | sort"
            let before = try await machine.command(lists)
            let healthy = try await machine.preflight()
            #expect(healthy.findings.isEmpty && healthy.items.isEmpty && !healthy.needsNoMaintenance, "\(healthy)")
            #expect(healthy.observation.willReboot == true, "a new kernel is among the updates")
            #expect(try await machine.command(lists) == before, "a check changes nothing")

            #expect(try await machine.prepare().lines == ["fetch updates: done"])
            #expect(try await machine.command("ls /boot | grep vmlinuz || :").isEmpty)
            try await expectUpdated(machine, site)
            #expect(try await machine.needs().outcome == .alreadyDone)
        }
    }

    @Test(arguments: PackageManager.allCases)
    func `service-reboot installs an uploaded kernel without a package source, and keeps the kubelet`(
        manager: PackageManager
    ) async throws {
        try await PackageScripts.run("service-reboot", with: manager) { machine, site in
            let folder = machine.node.path("updates")
            machine.inputs["PACKAGES"] = folder
            try await machine.command(
                site.make("kubelet", "1.35.4", in: "/old") + site.make("kubelet", "1.36.2", in: folder)
                    + site.make("one", "3", in: "/source") + site.publish + "mv /source /gone"
            )
            try await prepareUpdates(on: machine, site, in: folder)
            try await machine.command(site.interrupt)
            #expect(try await machine.preflight().sortedCodes == [site.interruptedCode])
            try await machine.command(site.finish)

            #expect(try await machine.prepare().lines == ["upload packages: done"])
            #expect(try await machine.needs(["PACKAGES": ""]).outcome == .done)
            try await expectUpdated(machine, site)
            #expect(try await machine.command("kubelet") == "kubelet 1.35.4\n")
            #expect(try await machine.needs(["PACKAGES": ""]).outcome == .alreadyDone)
        }
    }

    @Test func `service-reboot installs a lone kernel package, but no other flavor and no older version`()
        async throws
    {
        try await PackageScripts.run("service-reboot", with: .apt, inputs: ["PACKAGE_DIR": "/source"]) {
            machine,
            site in
            let kernels = [
                "6.1.0-10-lab": "/old", "6.1.0-9-lab": "/source", "6.1.0-11-lab": "/source", "6.1.0-12-rt": "/source",
            ]
            .map { site.make("linux-image-\($0)", "1", in: $1, path: "/boot/vmlinuz-\($0)") }
            try await machine.command(kernels.joined() + site.install("/old") + site.hold("linux-image-6.1.0-10-lab"))
            #expect(try await machine.needs().outcome == .alreadyDone, "the kernel is on hold")
            try await machine.command("apt-mark unhold linux-image-6.1.0-10-lab")
            #expect(try await machine.perform().notDone == [])
            #expect(try await machine.command("ls /boot | grep vmlinuz") == "vmlinuz-6.1.0-11-lab\n")
        }
    }

    @Test func `a step completes an interrupted dpkg run and restores the package holds`() async throws {
        try await PackageScripts.run("service-reboot", with: .apt, inputs: ["PACKAGE_DIR": "/source"]) {
            machine,
            site in
            try await prepareUpdates(on: machine, site, in: "/source")
            try await machine.command(
                "mkdir -p /var/lib/evenkeel; apt-mark showhold >/var/lib/evenkeel/holds; apt-mark unhold held\n"
                    + site.interrupt
            )
            try await expectUpdated(machine, site)
            #expect(try await machine.command("dpkg --audit").isEmpty)
        }
    }

    @Test func `the needed script fails if it cannot check for updates`() async throws {
        try await PackageScripts.run("os-patch", with: .apt) { machine, site in
            func expectUnknown(_ message: String) async throws {
                let answer = try await machine.needs()
                #expect(answer.outcome == .failed && answer.output.contains(message), "\(message): \(answer)")
            }
            try await machine.command(site.make("one", "1", in: "/source") + site.install("/source"))
            try await expectUnknown("the machine has no package source")
            // Nothing listens on this port. By default, apt only prints a warning for that.
            try await machine.command(
                "echo 'deb [trusted=yes] http://127.0.0.1:1/ ./' >/etc/apt/sources.list\n"
                    + "echo 'Acquire::Retries 0; Acquire::http::Proxy DIRECT;' >/etc/apt/apt.conf.d/quick"
            )
            try await expectUnknown("Failed to fetch http://127.0.0.1:1/")
            try await machine.command(site.publish)
            #expect(try await machine.needs().outcome == .alreadyDone)
            try await machine.installFake("echo told to fail >&2; exit 1", for: "chmod")
            try await expectUnknown("no usable temporary directory")
            try await machine.command("rm /usr/local/bin/chmod")
            try await machine.installFake("echo told to fail >&2; exit 1", for: "mkdir")
            try await expectUnknown("told to fail")
            try await machine.command(
                "rm /usr/local/bin/mkdir\n" + site.make("one", "2", in: "/source", needs: "absent") + site.publish
            )
            try await expectUnknown("an update cannot be installed: one : Depends: absent")
            try await machine.command("dpkg --force-depends --install /source/one_2*")
            try await expectUnknown("Unmet dependencies")
        }
    }

    @Test func `an apt lock is an obstacle only if it lasts longer than LOCK_WAIT`()
        async throws
    {
        try await PackageScripts.run("os-patch", with: .apt) { machine, site in
            try await prepareUpdates(on: machine, site, in: "/source")
            // Locks with fcntl(2) and F_SETLK, as apt does. The fake `sleep` kills the lock holder.
            let hold = """
                rm -f /run/held
                setsid perl -e 'open F, "+>", "/var/lib/apt/lists/lock" or die;
                  $lock = pack("s s x4 q q l x4", 1, 0, 0, 0, 0); fcntl(F, 6, $lock) or die; open G, ">", "/run/held"; close G; sleep 60' \\
                  >/dev/null 2>&1 </dev/null &
                echo $! >/run/holder
                until test -e /run/held || ! kill -0 $!; do :; done
                """
            try await machine.installFake("echo waits >>/var/log/calls; kill $(cat /run/holder) || :", for: "sleep")
            try await machine.command(site.publish + hold)
            #expect(try await machine.preflight(["LOCK_WAIT": "0"]).sortedCodes == ["needed", "package-manager-busy"])
            let healthy = try await machine.preflight()
            #expect(healthy.findings.isEmpty && healthy.items.isEmpty && !healthy.needsNoMaintenance, "\(healthy)")
            #expect(try await machine.calls().first == "waits")
            try await machine.command(hold)
            #expect(try await machine.prepare().lines == ["fetch updates: done"])
            #expect(try await machine.calls().first == "waits")
        }
    }

    @Test func `Amazon Linux requires the RELEASE input`() async throws {
        try await PackageScripts.run("os-patch", with: .dnf) { machine, site in
            try await machine.command(
                site.make("one", "1", in: "/source") + site.install("/source") + site.publish
                    + "rm /etc/dnf/vars/releasever; echo 'PRETTY_NAME=\"Amazon Linux 2023.9\"' >/etc/os-release"
            )
            let silent = try await machine.needs()
            #expect(
                silent.outcome == .failed && silent.failureMessage.description.contains("--input RELEASE=latest"),
                "\(silent.failureMessage)"
            )
            #expect(try await machine.needs(["RELEASE": "latest"]).outcome == .alreadyDone)
        }
    }
}
