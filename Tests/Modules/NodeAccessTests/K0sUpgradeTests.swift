import Config
import Rollout
import Testing

@testable import NodeAccess

/// Tests the playbook for k0s. k0s and systemd are fakes, whose output follows the source files that `k0s.sh` names.
@Suite(.onDisposableMachine, .serialized)
struct K0sUpgradeTests {
    /// Each unit is a file in /units. A restart runs the version of the unit's program.
    private static let systemctl = """
        case $1 in
        show) grep -s "^$3=" "/units/${4%.service}" || : ;;
        list-units) ls /units | sed 's/$/.service loaded active running/' ;;
        restart) echo "systemctl $*" >>/var/log/calls; test -e /fail/start || $(cat /k0s/program) version >/k0s/version ;;
        esac
        """

    /// The files in /k0s are the state of the running k0s. Its process ID leads from /proc to the file /k0s/cmdline.
    private static let k0s = #"""
        case $* in
        *--help*--removed*) echo 'Error: unknown flag: --removed' >&2; exit 1 ;;
        version) echo VERSION ;;
        status) printf 'Version: %s\nProcess ID: ../k0s\n' "$(cat /k0s/version)"; cat /k0s/status ;;
        'status --out json') echo '"storage": {'; cat /k0s/storage ;;
        'config validate --config '*) ! grep -q removed "$4" || { echo 'Error: unknown field' >&2; exit 1; } ;;
        'kubectl --kubeconfig /data/pki/admin.conf get --raw /readyz '*) test ! -e /fail/api ;;
        'ctr images list') ls /data/images/* ;;
        'ctr images list --quiet') echo mirror/k0sproject/kube-proxy:old ;;
        'ctr content fetch-object '*) test "${6##*:}" = old || test ! -e /fail/registry ;;
        'airgap list-images --all') printf 'quay.io/k0sproject/%s:new\n' kube-proxy calico-node ;;
        'backup --save-path '*)
            echo "backup by VERSION" >>/var/log/calls
            tar -czf "$3/k0s_backup_1.tar.gz" -C /k0s/backup . ;;
        *' --help '*) ;;
        *) exit 9 ;;
        esac
        """#

    /// `release VERSION` creates the files of a release, and `unit NAME PROGRAM ROLE WORKLOADS` an installation.
    private static let functions = #"""
        release() (
            mkdir -p $1; cd $1; sed "s/VERSION/$1/" /k0s/template >k0s-$1-amd64
            echo "images $1" >k0s-airgap-bundle-$1-${2:-linux-amd64.tar}; echo arm >k0s-airgap-bundle-$1-arm64
            sha256sum -b k0s-* >sha256sums.txt
        )
        unit() {
            mkdir -p /units ${2%/*} /data /k0s/backup; echo $2 >/k0s/program; echo v1.34.1+k0s.0 >/k0s/version
            sed s/VERSION/v1.34.1+k0s.0/ /k0s/template >$2; chmod 755 $2; touch /k0s/backup/kine-state-backup.db
            printf 'ActiveState=active\nExecStart={ path=%s ; argv[]=%s %s --data-dir=/data ; }\n' $2 $2 $3 >/units/$1
            printf '%s\0' $2 $3 --data-dir=/data >/k0s/cmdline; printf 'Role: %s\nWorkloads: %s\n' $3 $4 >/k0s/status
            printf '"dataSource": "sqlite://file:/data/db/state.db"\n"type": "kine"\n' >/k0s/storage
        }
        mkdir -p /var/lib/evenkeel/packages /etc/k0s/containerd.d; cd /var/lib/evenkeel/packages
        """#

    private static let worker = "unit k0sworker /usr/local/bin/k0s worker true; release v1.35.6+k0s.0"
    private static let controller = "unit k0scontroller /usr/local/bin/k0s controller false; release v1.35.6+k0s.0"

    private func withMachine(
        as role: PlaybookNodeRole,
        after setUp: String,
        _ body: (inout DisposableMachine) async throws -> Void
    ) async throws {
        try await DisposableMachine.run("k0s-upgrade", as: role, to: "v1.35.6") { machine in
            try await machine.installFake(Self.systemctl, for: "systemctl")
            try await machine.installFake(Self.k0s, for: "template", in: "/k0s")
            try await machine.installFake(#"test "$1" = -m && echo x86_64 || exec /bin/uname "$@""#, for: "uname")
            try await machine.command("\(Self.functions)\n\(setUp)")
            try await body(&machine)
        }
    }

    @Test func `a worker goes through two minors, wherever its service starts k0s`() async throws {
        let setUp = "unit edge /opt/bin/k0s worker true; release v1.35.6+k0s.0 amd64; release v1.36.2+k0s.1"
        try await withMachine(as: .worker, after: setUp) { machine in
            for version in ["v1.35.6", "v1.36.2+k0s.1"] {
                machine.environment.targetVersion = version
                let result = try await machine.preflight()
                #expect(result.findings == [] && result.items.map(\.isPresent) == [true, true, true])
                #expect(try await machine.prepare().notDone == ["upload files: alreadyDone"])
            }
            #expect(try await machine.command("cat /data/images/*") == "images v1.35.6+k0s.0\nimages v1.36.2+k0s.1\n")
            #expect(try await machine.perform().failureText?.contains("cannot skip a minor") == true)
            for version in ["v1.35.6+k0s.0", "v1.36.2+k0s.1"] {
                machine.environment.targetVersion = version
                #expect(try await machine.perform().notDone == [])
                #expect(try await machine.command("cat /k0s/version; ls -A /opt/bin") == "\(version)\nk0s\n")
                #expect(try await machine.perform().map(\.outcome) == [.alreadyDone, .alreadyDone])
                #expect(try await machine.calls() == ["systemctl restart edge"])
            }
        }
    }

    @Test(arguments: [PlaybookNodeRole.controller, .firstControlPlane])
    func `a controller is backed up by the old k0s, and gets images only if it runs pods`(
        role: PlaybookNodeRole
    )
        async throws
    {
        try await withMachine(as: role, after: Self.controller) { machine in
            let backup = "/var/backups/evenkeel/k0s-run-before-v1.35.6.tar.gz"
            #expect(try await machine.preflight().findings == [])
            #expect(try await (machine.prepare() + machine.perform()).noticeLines == ["k0s backup saved to \(backup)"])
            #expect(try await machine.calls() == ["backup by v1.34.1+k0s.0", "systemctl restart k0scontroller"])
            let state = try await machine.command("stat -c %a \(backup); ls /data")
            #expect(state == (role == .controller ? "600\n" : "600\nimages\n"))
        }
    }

    @Test func `a controller that has passed the version is not downgraded`() async throws {
        try await withMachine(as: .controller, after: Self.controller) { machine throws in
            machine.environment.targetVersion = "v1.33.9"
            #expect(try await machine.preflight().findings == [])
            #expect(try await machine.prepare().failureText == nil)
            #expect(try await machine.perform().map(\.outcome) == [.alreadyDone, .alreadyDone, .alreadyDone])
        }
    }

    @Test(arguments: [
        ("touch /fail/start", "k0s 1.35.6 is not running"),
        ("touch /fail/api", "the API server on this machine is not ready"),
        ("echo 'Kube-api probing successful: false' >>/k0s/status", "the kubelet cannot reach the API server"),
        ("rm /k0s/backup/*", "lacks the cluster's data"),
    ])
    func `a step fails if its result is not what runs`(defect: String, reason: String) async throws {
        try await withMachine(as: .controller, after: "\(Self.controller); \(defect)") { machine throws in
            #expect(try await machine.perform().failureText?.contains(reason) == true)
        }
    }

    @Test(arguments: [
        ("cd v1*; echo >>k0s-v1.35.6+k0s.0-amd64", "release-damaged"),
        ("cd v1*; sed -i s/35.6/35.5/ k0s-v*; sha256sum k0s-* >sha256sums.txt", "release-damaged"),
        ("truncate -s 3 v1*/*.tar", "images-damaged"),
        ("mkdir /data/images; mv v1*/*.tar /data/images", "images-missing"),
        ("sed -i 's/ --data/ --cri-socket=remote:x&/' /units/*", "images-runtime"),
        (#"printf '%s\0' --removed >>/k0s/cmdline"#, "k0s-options"),
        ("rm /units/*", "unit-missing"),
        ("rm /k0s/status", "k0s-not-running"),
        ("chown nobody v1*", "package-folder-unsafe"),
        ("mount -t tmpfs -o size=9m none /data", "disk-full/data"),
    ])
    func `a defect of a worker is named before any node leaves service`(defect: String, code: String) async throws {
        try await withMachine(as: .worker, after: "\(Self.worker); \(defect)") { machine throws in
            #expect(try await machine.preflight().findings.map(\.code) == [code])
        }
    }

    @Test(arguments: [
        ("sed -i s/false/true/ /k0s/status", "k0s-runs-pods"),
        ("echo 'removed: 1' >/etc/k0s/k0s.yaml", "k0s-config"),
        ("sed -i 's,sqlite://,mysql://k0s:hunter2@,' /k0s/storage", "sql-snapshot"),
        ("touch /var/backups/evenkeel", "snapshot-folder"),
    ])
    func `a defect of a controller is named before it is restarted`(defect: String, code: String) async throws {
        try await withMachine(as: .controller, after: "\(Self.controller); \(defect)") { machine in
            let findings = try await machine.preflight().findings
            #expect(findings.map(\.code) == [code] && !"\(findings)".contains("hunter2"))
        }
    }

    @Test func `a missing release is listed with its file name`() async throws {
        try await withMachine(as: .worker, after: Self.worker) { machine in
            machine.environment.targetVersion = "v1.36.2"
            let items = try await machine.preflight().items
            #expect(items.map(\.name) == ["k0s-v1.36.2+k0s.*-amd64"] && items.map(\.isPresent) == [false])
        }
    }

    @Test func `settings for containerd 1 are an obstacle only from 1.36 on`() async throws {
        let setUp = "\(Self.worker); release v1.36.2+k0s.0; echo 'version = 2' >/etc/k0s/containerd.d/mirror.toml"
        try await withMachine(as: .worker, after: setUp) { machine throws in
            #expect(try await machine.preflight().findings == [])
            machine.environment.targetVersion = "v1.36.2"
            #expect(try await machine.preflight().findings.map(\.code) == ["k0s-containerd-settings"])
        }
    }

    @Test func `an external etcd gets a snapshot, because k0s cannot back it up`() async throws {
        let setUp = #"\#(Self.controller); echo '"externalCluster": {' >/k0s/storage"#
        try await withMachine(as: .controller, after: setUp) { machine in
            try await IsolatedEtcdMachine.isolate(machine) { [machine] in
                try await machine.withEtcd("serve elsewhere https://192.0.2.1:2379; api_server https://192.0.2.1:2379")
                let file = "/var/backups/evenkeel/etcd-run-before-v1.35.6.db"
                #expect(try await machine.preflight().findings == [])
                #expect(try await machine.perform().noticeLines == ["etcd snapshot saved to \(file)"])
                #expect(try await machine.planet(in: file) == "earth\n")
            }
        }
    }

    @Test func `without a bundle, the node's registry must have the successors of its images`() async throws {
        try await withMachine(as: .worker, after: "\(Self.worker); rm v1*/k0s-airgap-*") { machine in
            #expect(try await machine.preflight().items.allSatisfy(\.isPresent))
            try await machine.fail("registry")
            let missing = try await machine.preflight().items.filter { !$0.isPresent }
            #expect(missing.map(\.name) == ["mirror/k0sproject/kube-proxy:new"])
        }
    }
}
