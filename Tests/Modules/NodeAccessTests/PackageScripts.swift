// A disposable machine with a real package manager, small generated packages, and its own package repository.
import Testing

@testable import NodeAccess

enum PackageManager: String, CaseIterable {
    case apt, dnf, zypper
}

/// Shell scripts that build and install test packages. Run them with ``DisposableMachine/command(_:)``.
struct PackageScripts {
    let manager: PackageManager

    /// Runs `body` with a playbook on a machine whose package database is empty. The host's database would only slow
    /// the test down.
    static func run(
        _ playbook: String,
        with manager: PackageManager,
        inputs: [String: String] = [:],
        _ body: (inout DisposableMachine, PackageScripts) async throws -> Void
    ) async throws {
        let site = Self(manager: manager)
        try await DisposableMachine.run(playbook, inputs: inputs) { machine in
            try await machine.command(site.setUp)
            try await body(&machine, site)
        }
    }

    private var setUp: String {
        """
        mkdir -p /etc/rpm /etc/dnf/vars /etc/yum.repos.d /etc/zypp/repos.d /source
        for folder in /var/lib/dpkg /var/lib/apt /var/cache/apt; do mount -t tmpfs -o mode=755 tmpfs $folder; done
        mkdir -p /var/lib/dpkg/info /var/lib/dpkg/updates /var/lib/apt/lists/partial /var/cache/apt/archives/partial
        touch /var/lib/dpkg/status; echo 1 >/var/lib/dpkg/info/format
        rm -rf /etc/dpkg/dpkg.cfg.d/* /etc/apt/apt.conf.d/* /etc/zypp/systemCheck*
        echo '%_dbpath /var/lib/rpm' >/etc/rpm/macros.site; echo 9 >/etc/dnf/vars/releasever
        printf '[main]\\nmultiversion = provides:multiversion(kernel)\\n' >/etc/zypp/zypp.conf
        test \(manager) != zypper || echo ID=opensuse-leap >/etc/os-release
        """
    }

    /// Builds a package with one file: a script that prints the version.
    ///
    /// - Parameters:
    ///   - path: the path of that file, `/usr/bin/NAME` by default. Under /etc, it is a configuration file.
    ///   - field: an additional header line, in the syntax of the package format.
    func make(
        _ name: String,
        _ version: String,
        in folder: String,
        path: String? = nil,
        program: String? = nil,
        needs: String? = nil,
        field: String = "",
        architecture: String = "all"
    ) -> String {
        let path = path ?? "/usr/bin/\(name)"
        let isConfiguration = path.hasPrefix("/etc/")
        let dependency = needs.map { "\(manager == .apt ? "Depends" : "Requires"): \($0)" } ?? ""
        let file = """
            rm -rf /stage; mkdir -p /stage/DEBIAN '\(folder)'
            install -D -m 755 /dev/stdin /stage\(path) <<'END'
            #!/bin/sh
            \(program ?? "echo \(name) \(version)")
            END

            """
        let deb = """
            printf '%s\\n' 'Package: \(name)' 'Version: \(version)-1' 'Architecture: \(architecture)' 'Maintainer: x' \\
              '\(dependency)' '\(field)' 'Description: x' | grep . >/stage/DEBIAN/control
            \(isConfiguration ? "echo \(path) >/stage/DEBIAN/conffiles" : "")
            dpkg-deb -Znone --build /stage '\(folder)' >/dev/null

            """
        let rpm = """
            printf '%s\\n' 'Name: \(name)' 'Version: \(version)' 'Release: 1' 'Summary: x' 'License: x' 'AutoReqProv: no' \\
              '\(dependency)' '\(field)' %description x %install 'install -D /stage\(path) %{buildroot}\(path)' \\
              %files '\(isConfiguration ? "%config(noreplace) " : "")\(path)' >/stage/spec
            rpmbuild -bb --quiet --target \(architecture == "all" ? "noarch" : architecture) \\
              --define '__os_install_post %{nil}' --define '_rpmdir \(folder)' \\
              --define '_build_name_fmt %%{NAME}-%%{VERSION}-%%{RELEASE}.%%{ARCH}.rpm' /stage/spec >/dev/null

            """
        return file + (manager == .apt ? deb : rpm)
    }

    /// Builds a kernel package as the distribution does. For apt, this is a versioned package and a metapackage that
    /// depends on it.
    func makeKernel(_ number: Int, in folder: String) -> String {
        let path = "/boot/vmlinuz-6.1.0-\(number)-lab"
        guard manager == .apt else {
            let field = "Provides: installonlypkg(kernel) multiversion(kernel)"
            return make("kernel-core", "6.1.\(number)", in: folder, path: path, field: field)
        }
        let name = "linux-image-6.1.0-\(number)-lab"
        return make(name, "6.1.\(number)", in: folder, path: path)
            + make("linux-image-lab", "6.1.\(number)", in: folder, needs: name)
    }

    /// Installs the packages in a folder. A kernel among them counts as installed before the boot, so it requires no
    /// reboot.
    func install(_ folder: String) -> String {
        "\(manager == .apt ? "dpkg --install" : "rpm --install") \(folder)/* >/dev/null; rm -f /boot/vmlinuz-*\n"
    }

    func hold(_ name: String) -> String {
        switch manager {
        case .apt: "apt-mark hold \(name) >/dev/null\n"
        case .dnf: "echo excludepkgs=\(name) >>/etc/dnf/dnf.conf\n"
        case .zypper: "zypper --quiet addlock \(name)\n"
        }
    }

    /// Prints the names of the packages on hold.
    var holds: String {
        switch manager {
        case .apt: "apt-mark showhold\n"
        case .dnf: "sed -n s/^excludepkgs=//p /etc/dnf/dnf.conf\n"
        case .zypper: "sed -n 's/^solvable_name: //p' /etc/zypp/locks\n"
        }
    }

    /// Prints the installed packages with their versions.
    var listing: String { manager == .apt ? "dpkg-query --show\n" : "rpm --query --all | sort\n" }

    /// Updates the package lists, as a daily timer does.
    var refresh: String {
        switch manager {
        case .apt: "apt-get update; apt-get clean\n"
        case .dnf: "dnf clean all\n"
        case .zypper: "zypper --non-interactive refresh --force\n"
        }
    }

    /// Makes the folder /source the machine's package repository.
    var publish: String {
        guard manager == .apt else {
            return """
                createrepo_c --quiet /source
                printf '[near]\\nname=near\\nbaseurl=file:///source\\nenabled=1\\ngpgcheck=0\\n' |
                  tee /etc/zypp/repos.d/near.repo >/etc/yum.repos.d/near.repo

                """
        }
        return """
            for file in /source/*.deb; do
              dpkg-deb --field "$file"
              printf 'Filename: ./%s\\nSize: %s\\nSHA256: %s\\n\\n' "${file##*/}" "$(stat -c %s "$file")" \\
                "$(sha256sum "$file" | cut -d ' ' -f 1)"
            done >/source/Packages
            echo 'deb [trusted=yes] copy:/source ./' >/etc/apt/sources.list

            """
    }

    /// Like ``publish``, and marks version 2 of these packages as security updates, with the advisory `SA-NAME`.
    func publish(securityUpdates names: [String]) -> String {
        guard manager == .apt else {
            let advisories = names.enumerated().map { index, name in
                """
                <update from="x" status="final" type="security" version="1"><id>SA-\(name)</id><title>x</title>
                <issued date="2026-01-01 00:00:00"/><references><reference href="x" id="CVE-2026-000\(index)" type="cve"/>
                </references><pkglist><collection><package name="\(name)" version="2" release="1" epoch="0" arch="noarch">
                <filename>x.rpm</filename></package></collection></pkglist></update>
                """
            }
            return publish + """
                echo '<updates>\(advisories.joined())</updates>' >/updateinfo.xml
                modifyrepo_c /updateinfo.xml /source/repodata

                """
        }
        return publish + """
            mkdir -p /security; cd /security; cp \(names.map { "/source/\($0)_2-*" }.joined(separator: " ")) .
            awk -v RS= -v ORS='\\n\\n' '/^Package: (\(names.joined(separator: "|")))\\nVersion: 2-/' /source/Packages >Packages
            printf 'Suite: lab-security\\nDate: %s\\nSHA256:\\n %s %s Packages\\n' "$(date -Ru -d yesterday)" \\
              "$(sha256sum <Packages | cut -d ' ' -f 1)" "$(stat -c %s Packages)" >Release
            echo 'deb [trusted=yes] copy:/security ./' >>/etc/apt/sources.list

            """
    }

    /// Leaves the package database in the state after a killed update. For apt, the package's own script kills dpkg.
    var interrupt: String {
        guard manager == .apt else {
            return make("half", "1", in: "/half", path: "/opt/half-1") + make("half", "2", in: "/half")
                + "rpm --install /half/*.rpm\n"
        }
        return make("half", "1", in: "/half") + """
            printf '#!/bin/sh\\ntest -e /half/killed || { touch /half/killed; kill -9 $PPID; }\\n' >/stage/DEBIAN/postinst
            chmod 755 /stage/DEBIAN/postinst; dpkg-deb --build /stage /half >/dev/null
            ! dpkg --install /half/*.deb >/dev/null

            """
    }

    /// Repairs the database after ``interrupt``, as an administrator would.
    var finish: String { manager == .apt ? "dpkg --configure -a\n" : "rpm --erase half-1\n" }
    var interruptedCode: String { manager == .apt ? "dpkg-interrupted" : "rpm-interrupted" }
    /// The file extension of a new configuration file that is installed next to a modified one.
    var newEnding: String { manager == .apt ? "dpkg-dist" : "rpmnew" }

    /// Makes the fake systemctl report that every unit starts this program.
    static func unit(starting program: String) -> String {
        """
        sed -i '2i case "$*" in *ExecStart*) echo "ExecStart={ path=\(program) ; argv[]=\(program) ; }"; exit ;; esac' \\
          /usr/local/bin/systemctl

        """
    }
}

extension PlaybookPreflightResult {
    /// The sorted, distinct codes of all findings.
    var sortedCodes: [String] { Set(findings.map(\.code)).sorted() }
}
