import Config
import Rollout
import Testing

@testable import NodeAccess

/// Tests the playbooks for k3s and RKE2. Both programs and systemd are fakes; etcd, tar and the package
/// managers are real.
@Suite(.onDisposableMachine, .serialized)
struct RancherUpgradeTests {
    private static let folder = "/var/lib/evenkeel/packages"

    /// A fake systemctl. Each unit is a file in /units with the output of `systemctl show`.
    private static let systemctl = """
        case $1 in
        show) test ! -e /fail/staying || date +MainPID=%N; grep -s "^$3=" "/units/${4%.service}" || : ;;
        list-units) ls /units | sed 's/$/.service loaded active running/' ;;
        *) echo "systemctl $*" >>/var/log/calls ;;
        esac
        """

    /// Shell functions: `release FOLDER PRODUCT VERSION` creates the files of a release, and `unit NAME PROGRAM
    /// [OPTIONS]` creates an installation.
    private static let functions = #"""
        program() {
            mkdir -p "${1%/*}"
            printf '#!/bin/sh\ntest "$1" != ctr || { echo "ctr $(cat)" >>/var/log/calls; exit; }\n' >"$1"
            echo "echo \"\${0##*/} version $2 (1a2b3c4d)\"; echo go version go1.26" >>"$1"; chmod 755 "$1"
        }
        release() (
            mkdir -p "$1"; cd "$1"
            if test $2 = k3s; then
                program ./k3s $3; images=k3s-airgap-images-
            else
                program /tree/bin/rke2 $3; images=rke2-images.linux-
                mkdir -p /tree/lib/systemd/system; echo rancher/pause >rke2-images-all.linux-amd64.txt
                echo ExecStart=/usr/local/bin/rke2 >/tree/lib/systemd/system/rke2-agent.service
                tar --create --gzip --file rke2.linux-amd64.tar.gz --directory /tree bin lib
            fi
            for each in amd64 arm64; do echo "images $3 $each" | gzip >$images$each.tar.gz; done
            sha256sum $2* >sha256sum-amd64.txt
        )
        unit() {
            program $2 v1.34.1+old; mkdir -p /units /run/k3s/containerd; touch /run/k3s/containerd/containerd.sock
            printf 'ActiveState=active\nExecStart={ path=%s ; argv[]=%s server %s ; }\n' $2 $2 "${3:-}" >/units/$1
        }
        log() { printf '#!/bin/sh\necho "%s $%s" >>/var/log/calls\n' "${1##*/}" "$2" >"$1"; chmod 755 "$1"; }
        mkdir -p \#(folder); cd \#(folder)
        """#

    /// Fake SELinux tools, for a policy that covers both k3s and RKE2.
    private static let labels = """
        log /usr/local/bin/chcon '*'; log /usr/local/bin/restorecon '*'
        printf '#!/bin/sh\\necho system_u:object_r:container_runtime_exec_t:s0\\n' >/usr/local/bin/matchpathcon
        chmod 755 /usr/local/bin/matchpathcon
        """

    private static let k3sAgent = "unit k3s-agent /usr/local/bin/k3s; release v1.36.2+k3s1 k3s v1.36.2+k3s1"

    private func withNode(
        _ product: String,
        as role: PlaybookNodeRole = .worker,
        after setUp: String,
        _ body: (inout DisposableMachine) async throws -> Void
    ) async throws {
        try await DisposableMachine.run("\(product)-upgrade", as: role, to: "v1.36.2") { machine in
            try await machine.installFake(Self.systemctl, for: "systemctl")
            try await machine.installFake(#"test "$1" = -m && echo x86_64 || exec /bin/uname "$@""#, for: "uname")
            try await machine.command("\(Self.functions)\n\(setUp)")
            try await body(&machine)
        }
    }

    @Test func `k3s goes through two minors with a folder for each, and a finished replacement is not repeated`()
        async throws
    {
        let setUp = "\(Self.k3sAgent); release v1.35.6+k3s1 k3s v1.35.6+k3s1; \(Self.labels)"
        try await withNode("k3s", after: setUp) { machine in
            for version in ["v1.35.6+k3s1", "v1.36.2+k3s1"] {
                machine.environment.targetVersion = version
                let result = try await machine.preflight()
                #expect(result.findings == [] && result.items.allSatisfy(\.isPresent))
                let files = ["k3s", "k3s-airgap-images-amd64.tar.gz", "sha256sum-amd64.txt"]
                #expect(result.items.map(\.name).sorted() == files.map { "\(version)/\($0)" })
                #expect(try await (machine.prepare() + machine.perform()).notDone == ["upload files: alreadyDone"])
                let calls = [
                    "ctr images \(version) amd64",
                    "chcon --reference /usr/local/bin/k3s /usr/local/bin/.k3s-new/bin/k3s",
                    "restorecon /usr/local/bin/k3s", "systemctl restart k3s-agent",
                    "systemctl is-active --quiet k3s-agent",
                ]
                #expect(try await machine.calls() == calls)
                let state = "k3s --version | head -n 1; zcat /var/lib/rancher/k3s/agent/images/*; ls -A /usr/local/bin"
                let seen = try await machine.command(state)
                #expect(seen.hasPrefix("k3s version \(version) (1a2b3c4d)\nimages \(version) amd64\n"))
                #expect(!seen.contains(".k3s-new"))
            }
            try await machine.fail("staying")
            let again = try await machine.perform()
            #expect(again.first?.outcome == .alreadyDone)
            #expect(again.last?.output.contains("k3s-agent does not stay up") == true)
        }
    }

    @Test func `each minor starts with its own image archive, although all are prepared first`() async throws {
        try await withNode("k3s", after: "\(Self.k3sAgent); release v1.35.6+k3s1 k3s v1.35.6+k3s1") { machine throws in
            let versions = ["v1.35.6+k3s1", "v1.36.2+k3s1"]
            for version in versions {
                machine.environment.targetVersion = version
                #expect(try await machine.prepare().failureText == nil)
            }
            for version in versions {
                machine.environment.targetVersion = version
                #expect(try await machine.perform().notDone == [])
                #expect(
                    try await machine.command("zcat /var/lib/rancher/k3s/agent/images/*") == "images \(version) amd64\n"
                )
            }
        }
    }

    @Test func `a stopped service of any name is found, and a disabled one beside it is not started`() async throws {
        let setUp = """
            \(Self.k3sAgent); unit node /opt/bin/k3s; sed -i s/=active/=failed/ /units/*
            echo UnitFileState=enabled >>/units/node
            """
        try await withNode("k3s", after: setUp) { machine throws in
            #expect(try await machine.perform().notDone == [])
            #expect(try await machine.calls().first == "systemctl restart node")
        }
    }

    @Test func `files directly in the package folder are used only for their own version`() async throws {
        try await withNode("k3s", after: "unit k3s-edge /opt/bin/k3s; release . k3s v1.36.2+k3s1") { machine in
            machine.environment.targetVersion = "v1.35.6"
            let result = try await machine.preflight()
            #expect(result.findings.map(\.text) == ["\(Self.folder)/k3s is version v1.36.2+k3s1, not v1.35.6"])
            #expect(result.items.filter { !$0.isPresent }.map(\.name).contains("v1.35.6/k3s"))
            #expect(try await machine.prepare().failedStep == "verify the binary")
            #expect(try await machine.perform().failedStep == "replace the binary")
            #expect(try await machine.command("ls -A /opt/bin; /opt/bin/k3s").hasPrefix("k3s\nk3s version v1.34.1+old"))

            machine.environment.targetVersion = "v1.36.2"
            #expect(try await machine.preflight().findings == [])
            #expect(try await machine.perform().notDone == [])
            #expect(try await machine.calls().first == "systemctl restart k3s-edge")
            #expect(try await machine.command("/opt/bin/k3s").hasPrefix("k3s version v1.36.2+k3s1"))
        }
    }

    @Test func `the files in a folder on the user's machine are checked before they are uploaded`() async throws {
        try await withNode("k3s", after: "\(Self.k3sAgent); mkdir ~/files; mv v1* ~/files") { machine in
            let missing = try await machine.preflight().items.filter { !$0.isPresent }.map(\.name)
            #expect(missing.sorted() == ["v1.36.2/k3s", "v1.36.2/sha256sum-amd64.txt"])
            machine.inputs["PACKAGES"] = machine.node.path("files")
            let result = try await machine.preflight()
            #expect(result.findings == [] && result.items.map(\.isPresent) == [true, true, true])
            #expect(try await (machine.prepare() + machine.perform()).notDone == [])
        }
    }

    @Test(arguments: [
        ("echo >>v1.36.2+k3s1/k3s", "release-damaged"),
        ("cd v1*; echo x >k3s; sha256sum k3s >sha256sum-amd64.txt", "release-damaged"),
        ("truncate -s 9 v1*/*amd64.tar.gz", "images-damaged"),
        (
            "mkdir -p /var/lib/rancher/k3s/agent/images; mv v1*/*.tar.gz /var/lib/rancher/k3s/agent/images",
            "images-missing"
        ),
        ("install -D /dev/null /var/lib/rancher/k3s/agent/images/k3s-more-amd64.tar.zst", "images-missing"),
        ("rm /run/k3s/containerd/*", "images-runtime"),
        ("rm /units/*", "unit-missing"),
        ("chown nobody v1*", "package-folder-unsafe"),
        (
            "mkdir -p /etc/rancher/k3s /data; echo 'data-dir: /data' >/etc/rancher/k3s/config.yaml; "
                + "mount -t tmpfs -o size=9m none /data", "disk-full/data"
        ),
        (
            "mkdir /data; echo 'data-dir: /data' >/etc/own.yaml; mount -t tmpfs -o size=9m none /data; "
                + "echo Environment=K3S_CONFIG_FILE=/etc/own.yaml >>/units/k3s-agent", "disk-full/data"
        ),
        (
            "mkdir /data; unit k3s-agent /usr/local/bin/k3s '-d /data'; mount -t tmpfs -o size=9m none /data",
            "disk-full/data"
        ),
    ])
    func `a defect is named before any node leaves service`(defect: String, code: String) async throws {
        try await withNode("k3s", after: "\(Self.k3sAgent); \(defect)") { machine throws in
            #expect(try await machine.preflight().findings.map(\.code) == [code])
        }
    }

    @Test(arguments: ["/usr/local", "/opt/rke2"])
    func `RKE2 is replaced where its unit starts it`(prefix: String) async throws {
        let setUp = """
            unit rke2-agent \(prefix)/bin/rke2; release v1.36.2+rke2r1 rke2 v1.36.2+rke2r1; \(Self.labels)
            mkdir -p /var/lib/rancher/rke2/bin; log /var/lib/rancher/rke2/bin/ctr '(cat)'
            """
        try await withNode("rke2", after: setUp) { machine throws in
            #expect(try await machine.preflight().findings == [])
            #expect(try await (machine.prepare() + machine.perform()).failureText == nil)
            let calls = [
                "ctr images v1.36.2+rke2r1 amd64", "restorecon -R \(prefix)/lib/systemd/system",
                "restorecon -R /var/lib/rancher/rke2/agent/images",
                "chcon --reference \(prefix)/bin/rke2 \(prefix)/bin/.rke2-new/bin/rke2",
                "restorecon \(prefix)/bin/rke2",
                "systemctl daemon-reload", "systemctl restart rke2-agent", "systemctl is-active --quiet rke2-agent",
            ]
            #expect(try await machine.calls() == calls)
            let state = """
                \(prefix)/bin/rke2 | head -n 1; cat \(prefix)/lib/systemd/system/rke2-agent.service
                find /usr/local/bin /opt/rke2 -name '*rke2*' -path '*/bin/*' 2>/dev/null || :
                """
            let expected = "rke2 version v1.36.2+rke2r1 (1a2b3c4d)\nExecStart=\(prefix)/bin/rke2\n\(prefix)/bin/rke2\n"
            #expect(try await machine.command(state) == expected)
            #expect(try await machine.perform().map(\.outcome) == [.alreadyDone, .done])
        }
    }

    @Test func `k3s from an RPM package is refused`() async throws {
        try await withNode("k3s", after: "release . k3s v1.36.2+k3s1; unit k3s-agent /usr/bin/k3s") { machine in
            try await machine.makeRPM("k3s", "1.34.1", in: "/rpms")
            try await machine.command("rpm --install --nodeps /rpms/*.rpm")
            #expect(try await machine.preflight().findings.map(\.code) == ["installed-from-rpm"])
        }
    }

    @Test(arguments: [PackageManager.dnf, .zypper])
    func `RKE2 from RPM packages goes through two minors with the packages that the node has`(
        manager: PackageManager
    )
        async throws
    {
        try await PackageScripts.run("rke2-upgrade", with: manager) { machine, site in
            func release(_ version: String, in folder: String) -> String {
                let (rpm, program) = ("\(version)~rke2r1", "echo rke2 version v\(version)+rke2r1")
                return site.make("rke2-common", rpm, in: folder, path: "/usr/bin/rke2", program: program)
                    + site.make("rke2-agent", rpm, in: folder, needs: "rke2-common = \(rpm)")
            }
            try await machine.installFake(Self.systemctl, for: "systemctl")
            try await machine.command(
                "\(Self.functions)\nunit rke2-agent /usr/bin/rke2\n" + release("1.34.1", in: "/old")
                    + site.install("/old")
                    + release("1.35.6", in: "\(Self.folder)/v1.35.6+rke2r1")
                    + release("1.36.2", in: "\(Self.folder)/v1.36.2+rke2r1")
                    + site.make("rke2-server", "1.36.2~rke2r1", in: "\(Self.folder)/v1.36.2+rke2r1")
            )
            try await machine.installFake("", for: "ctr", in: "/var/lib/rancher/rke2/bin")
            for version in ["v1.35.6", "v1.36.2+rke2r1"] {
                machine.environment.targetVersion = version
                let result = try await machine.preflight()
                #expect(result.findings == [] && result.items.map(\.isPresent) == [true, true])
                #expect(try await (machine.prepare() + machine.perform()).notDone == ["upload files: alreadyDone"])
            }
            let installed = try await machine.command("rpm --query --all | sort")
            #expect(installed == "rke2-agent-1.36.2~rke2r1-1.noarch\nrke2-common-1.36.2~rke2r1-1.noarch\n")
            #expect(try await machine.perform().map(\.outcome) == [.alreadyDone, .done])
            machine.environment.targetVersion = "v1.37.0"
            #expect(try await machine.preflight().items.map(\.isPresent) == [false, false])
            #expect(try await machine.prepare().failedStep == "verify the archive")
        }
    }

    // MARK: The datastore

    private static let k3sServer = "unit k3s /usr/local/bin/k3s '--data-dir /data'; release . k3s v1.36.2+k3s1"

    private static let externalEtcd = """
        serve elsewhere https://192.0.2.1:2379
        mkdir -p /etc/rancher/k3s/config.yaml.d
        printf 'datastore-%s\\n' 'endpoint: "https://192.0.2.1:2379"' "cafile: $pem" "certfile: $pem" "keyfile: $key" \\
          >/etc/rancher/k3s/config.yaml.d/store.yaml
        """

    @Test(arguments: [IsolatedEtcdMachine.installations["inside k3s, with a data folder of its own"], externalEtcd])
    func `the first server takes a snapshot of embedded or external etcd`(etcd: String?) async throws {
        try await withNode("k3s", as: .firstControlPlane, after: Self.k3sServer) { machine in
            try await IsolatedEtcdMachine.isolate(machine) { [machine] in
                try await machine.withEtcd(try #require(etcd))
                let file = "/var/backups/evenkeel/etcd-run-before-v1.36.2.db"
                #expect(try await machine.preflight().findings == [])
                #expect(try await machine.perform().noticeLines == ["etcd snapshot saved to \(file)"])
                #expect(try await machine.planet(in: file) == "earth\n")
            }
        }
    }

    @Test func `SQLite is copied while the server is stopped, and a repeated step keeps the copy`() async throws {
        let setUp = """
            \(Self.k3sServer); mkdir -p /data/server/db; cd /data/server
            echo rows >db/state.db; echo log >db/state.db-wal; echo secret >token
            """
        try await withNode("k3s", as: .firstControlPlane, after: setUp) { machine in
            let copy = "/var/backups/evenkeel/sqlite-run-before-v1.36.2"
            #expect(try await machine.preflight().findings == [])
            #expect(try await machine.perform().noticeLines == ["SQLite database copied to \(copy)"])
            #expect(try await machine.calls().prefix(2) == ["systemctl stop k3s", "systemctl start k3s"])
            try await machine.command("echo newer >/data/server/db/state.db")
            #expect(try await machine.perform().failureText == nil)
            #expect(try await machine.command("cat \(copy)/*; stat -c %a \(copy)") == "rows\nlog\nsecret\n700\n")
        }
    }

    @Test func `an external SQL database is a problem unless SNAPSHOT_DIR is none`() async throws {
        let setUp = """
            \(Self.k3sServer); echo 'EnvironmentFiles=/etc/k3s.env (ignore_errors=yes)' >>/units/k3s
            echo "K3S_DATASTORE_ENDPOINT='postgres://k3s:hunter2@db/k3s'" >/etc/k3s.env
            """
        try await withNode("k3s", as: .firstControlPlane, after: setUp) { machine in
            let findings = try await machine.preflight().findings
            #expect(findings.map(\.code) == ["sql-snapshot"] && !"\(findings)".contains("hunter2"))
            #expect(try await machine.prepare().failedStep == "check datastore access")
            machine.inputs["SNAPSHOT_DIR"] = "none"
            #expect(try await machine.preflight().findings == [])
            let notice = "no datastore snapshot was taken, because SNAPSHOT_DIR is none"
            #expect(try await machine.perform().noticeLines == [notice])
        }
    }

    @Test(arguments: [
        ("v1.3", [String]()), ("v1.34", ["mirror/rancher/rke2-runtime:v1.36.2-rke2r1"]),
        ("none", ["image-not-checked"]),
    ])
    func `without archives, a registry that has the old image must have the new one`(
        tags: String,
        expected: [String]
    ) async throws {
        let setUp = """
            unit rke2-agent /usr/local/bin/rke2 --system-default-registry=mirror
            release v1.36.2+rke2r1 rke2 v1.36.2+rke2r1; rm v1*/rke2-images.*
            """
        try await withNode("rke2", after: setUp) { machine in
            let ctr = "case $* in *list*) echo mirror/rancher/rke2-runtime:v1.34.1 ;; *:\(tags)*) ;; *) exit 1 ;; esac"
            try await machine.installFake(ctr, for: "ctr", in: "/var/lib/rancher/rke2/bin")
            let result = try await machine.preflight()
            #expect(result.findings.map(\.code) + result.items.filter { !$0.isPresent }.map(\.name) == expected)
        }
    }
}
