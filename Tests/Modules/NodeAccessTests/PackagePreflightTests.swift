// Tests that each package problem is reported before any node leaves service, without false alarms.
import Config
import TestSupport
import Testing

@testable import NodeAccess

@Suite(.onDisposableMachine, .serialized)
struct PackagePreflightTests {
    /// The shell code that causes a defect, the expected finding codes, and the shell code that removes it. /source is
    /// always restored.
    private typealias PackageDefect = (plant: String, codes: [String], mend: String)

    /// Checks each defect on a machine with the packages `one`, `other` and `kubelet`. /source has an update of `one`.
    private func expect(
        _ playbook: String,
        with manager: PackageManager,
        _ defects: (PackageScripts) -> [PackageDefect]
    ) async throws {
        let inputs = playbook == "service-reboot" ? ["PACKAGE_DIR": "/source"] : [:]
        try await PackageScripts.run(playbook, with: manager, inputs: inputs) { machine, site in
            machine.playbook.needed = .init()
            try await machine.command(
                site.make("one", "1", in: "/old") + site.make("other", "1", in: "/old")
                    + site.make("kubelet", "1.35.4", in: "/old") + site.make("one", "2", in: "/source")
                    + site.install("/old") + site.publish + "cp -a /source /good"
            )
            for defect in defects(site) {
                try await machine.command(defect.plant)
                let found = try await machine.preflight()
                #expect(found.sortedCodes == defect.codes, "\(defect.plant)\n\(found.findings)")
                #expect(!found.findings.contains { ($0.text + $0.fix).contains(/evenkeel\.\w{6}|hunter2/) })
                try await machine.command("\(defect.mend)\nrm -r /source; cp -a /good /source")
            }
        }
    }

    @Test(arguments: PackageManager.allCases.prefix(TestThoroughness.cases(2, of: 3)))
    func `defective package files in a folder are reported`(manager: PackageManager) async throws {
        try await expect("service-reboot", with: manager) { site in
            [
                ("truncate --size -40 /source/one*", ["package-damaged"], ""),
                (site.make("other", "2", in: "/source", architecture: "s390x"), ["package-architecture"], ""),
                (site.make("other", "2", in: "/source", needs: "absent"), ["update-kept-back"], ""),
                (site.make("one", "3", in: "/source", path: "/usr/bin/other"), ["file-conflict"], ""),
            ]
        }
    }

    @Test func `a file may move to another package, and a hold may keep an update back`() async throws {
        try await expect("service-reboot", with: .apt) { site in
            let takesOver = site.make("one", "3", in: "/source", path: "/usr/bin/other")
            return [
                (site.make("one", "3", in: "/source", path: "/usr/bin/other", field: "Replaces: other"), [], ""),
                (takesOver + site.make("other", "2", in: "/source", path: "/opt/other"), [], ""),
                (
                    site.make("one", "3", in: "/source", needs: "other (>= 2)") + site.make("other", "2", in: "/source")
                        + site.hold("other"), [], ""
                ),
            ]
        }
    }

    @Test func `machine problems that would break an installation are reported`() async throws {
        try await expect("service-reboot", with: .apt) { site in
            let kernel =
                site.make("one", "3", in: "/source", needs: "linux-image-lab") + site.makeKernel(2, in: "/source")
            let smallBoot = "mount -t tmpfs -o size=3m tmpfs /boot; head -c 2000000 /dev/zero >/boot/initrd.img-1\n"
            let overOpt = site.make("one", "3", in: "/source", path: "/opt/one") + "mount -t tmpfs tmpfs /opt -o"
            let hook = #"echo 'DPkg::Pre-Invoke {"/gone --now"; "/away || true";};' >/etc/apt/apt.conf.d/hook"#
            let list = "/var/lib/dpkg/info/other.list"
            let broken = site.make("needy", "1", in: "/needy", needs: "absent") + "dpkg --force-depends -i /needy/*"
            return [
                (smallBoot, [], "umount /boot"),
                (smallBoot + kernel, ["disk-full/boot"], "umount /boot"),
                ("\(overOpt) ro", ["read-only/opt"], "umount /opt"),
                (
                    #"\#(overOpt) ro; echo 'DPkg::Pre-Invoke {"mount -o remount,rw /opt";};' >/etc/apt/apt.conf.d/rw"#,
                    [],
                    "umount /opt; rm /etc/apt/apt.conf.d/rw"
                ),
                ("\(overOpt) nr_inodes=20; cd /opt; touch $(seq 19)", ["disk-full/opt"], "umount /opt"),
                ("chattr +i /usr/bin/one", ["file-immutable"], "chattr -i /usr/bin/one"),
                ("mount -o remount,noexec /var/lib/dpkg", ["dpkg-noexec"], "mount -o remount,exec /var/lib/dpkg"),
                ("mount -t tmpfs -o noexec tmpfs /var/tmp", [], "umount /var/tmp"),
                (
                    "echo 'root gone 755 /usr/bin/one' >/var/lib/dpkg/statoverride", ["dpkg-statoverride"],
                    "rm /var/lib/dpkg/statoverride"
                ),
                ("mount --bind /bin/true /usr/bin/one", ["file-mounted"], "umount /usr/bin/one"),
                (hook, ["apt-hook-missing"], "rm /etc/apt/apt.conf.d/hook"),
                ("truncate --size -1 \(list)", ["package-database"], "echo >>\(list)"),
                (broken, ["package-dependencies", "packages-broken"], "dpkg --purge needy"),
            ]
        }
    }

    @Test(arguments: PackageManager.allCases.prefix(TestThoroughness.cases(2, of: 3)))
    func `problems with a package repository are reported`(manager: PackageManager) async throws {
        try await expect("os-patch", with: manager) { site in
            let wantSignature =
                manager == .apt
                ? "sed -i 's/.trusted=yes.//' /etc/apt/sources.list; echo 'Suite: lab' >/source/Release"
                : "printf 'gpgcheck=1\\npassword=hunter2\\n' | tee -a /etc/zypp/repos.d/* >>/etc/yum.repos.d/near.repo"
            return [
                (site.make("kubelet", "1.35.9", in: "/source") + site.publish, [], ""),
                (site.make("kubelet", "1.36.2", in: "/source") + site.publish, ["kubernetes-not-held"], ""),
                (
                    site.make("rke2-server", "1.33.5", in: "/rke2") + site.install("/rke2")
                        + site.make("rke2-server", "1.33.13", in: "/source") + site.publish, ["kubernetes-not-held"], ""
                ),
                ("truncate --size -40 /source/one*", ["package-damaged"], ""),
                (wantSignature, ["signature-refused"], ""),
            ]
        }
    }

    @Test func `another minor of containerd among the updates is tried, but not from an unsafe folder`() async throws {
        try await expect("service-reboot", with: .apt) { site in
            let old = site.make("containerd", "1.6.20", in: "/runtime") + site.install("/runtime")
            let new = site.make("containerd", "1.7.24", in: "/source", program: "exit 1")
            return [
                (old + new, ["containerd-does-not-run"], ""),
                (new + "chown nobody /source", ["containerd/not-compared", "package-folder-unsafe"], ""),
            ]
        }
    }
}
