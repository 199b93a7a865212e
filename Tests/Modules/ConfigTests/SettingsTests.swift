import ClusterModel
import Config
import Support
import Testing

@Suite struct SettingsTests {
    @Test(arguments: ["", "# nothing\n", "cluster:\n", "ssh: {}\nnodes: []\n", "policy:\n  maxOut: ~\n"])
    func `omitted keys have their defaults`(text: String) throws {
        #expect(try load(text) == .default)
    }

    @Test func `every key is read`() throws {
        let settings = try load(
            """
            cluster: customer-a
            kubernetes: {kubeconfig: admin.conf, context: ops}
            ssh: {user: ops, port: 2222, identity: key, knownHosts: hosts, become: none, connectTimeout: 5s, stagingFolder: /srv/ops, agent: false,
              acceptNewHostKeys: true, jump: [bastion, "ops@[::1]:2222"], sudoPasswordFile: pw, config: ssh_config}
            nodes:
              - match: {name: "gpu-*"}
                ssh: {port: 22022, user: gpu, identity: gpu-key, jump: []}
            policy:
              maxOut: 10%
              perZone: 2
              pools:
                - {label: pool=gpu, maxOut: 1}
                - {label: "!spot", maxOut: 50%}
              oneZoneAtATime: true
              defaultBudget: none
              canary: {nodes: 2, soak: 10m}
              jobs: wait:30m
              skip: [w-1, w-2]
              steering: false
              waivers:
                - {rule: bare-pod, subject: shop/debug, until: 2026-12-24, reason: "old: unused"}
            timeouts: {drain: 1h, pod: 5m, nodeReady: 2m, recover: 3m}
            objectives:
              - {workload: shop/web, availability: 99.95%, window: 7d, maintenance: excluded}
              - {workload: "shop/*", availability: 99%}
            windows: ["Sat 01:00-05:00 Asia/Seoul"]
            """
        )
        var expected = Settings(cluster: "customer-a", kubernetes: .init(kubeconfig: "admin.conf", context: "ops"))
        let sshSettings = NodeSSHSettings(port: 22022, user: "gpu", identity: "gpu-key", jump: [])
        expected.nodes = [NodeSettings(match: .name(GlobPattern("gpu-*")), ssh: sshSettings)]
        expected.windows = [try #require(MaintenanceWindowSettings("Sat 01:00-05:00 Asia/Seoul"))]
        expected.ssh.user = "ops"
        expected.ssh.port = 2222
        expected.ssh.identity = "key"
        expected.ssh.knownHosts = "hosts"
        expected.ssh.become = .none
        expected.ssh.connectTimeout = .seconds(5)
        expected.ssh.stagingFolder = "/srv/ops"
        expected.ssh.usesAgent = false
        expected.ssh.acceptNewHostKeys = true
        expected.ssh.jumpHosts = ["bastion", "ops@[::1]:2222"]
        expected.ssh.sudoPasswordFile = "pw"
        expected.ssh.config = "ssh_config"
        expected.ssh.explicitKeys = Set(try #require(FileSchema.config.root["ssh"]).properties.keys)
        expected.policy.maxOut = .percent(10)
        expected.policy.defaultBudget = .none
        expected.policy.oneZoneAtATime = true
        expected.policy.maxOutPerZone = .count(2)
        expected.policy.pools = [
            .init(selector: try #require(LabelSelector(text: "pool=gpu")), maxOut: .count(1)),
            .init(selector: try #require(LabelSelector(text: "!spot")), maxOut: .percent(50)),
        ]
        expected.policy.canary = .init(nodes: 2, soak: .seconds(600))
        expected.policy.jobs = .wait(upTo: .seconds(1800))
        expected.policy.skippedNodes = ["w-1", "w-2"]
        expected.policy.taintsWaitingNodes = false
        expected.policy.waivers = [
            .init(rule: "bare-pod", subject: "shop/debug", until: "2026-12-24", reason: "old: unused", line: 21)
        ]
        expected.timeouts.drain = .seconds(3600)
        expected.timeouts.pod = .seconds(300)
        expected.timeouts.nodeReady = .seconds(120)
        expected.timeouts.recover = .seconds(180)
        expected.objectives = [
            .init(
                workload: GlobPattern("shop/web"),
                availability: 0.9995,
                window: .seconds(604_800),
                maintenance: .excluded
            ),
            SLOSettings(workload: GlobPattern("shop/*"), availability: 0.99),
        ]
        #expect(settings == expected)
    }

    @Test func `the policy keys for failures, drift and pace are read`() throws {
        let keys = "maxFailures: 3, onFailure: hold, onDrift: halt, pace: eager, drainAhead: 3%, onWindowClose: pause"
        let policy = try load("policy: {\(keys)}").policy
        #expect(policy.maxFailures == 3 && policy.onFailure == .hold && policy.onDrift == .halt)
        #expect(policy.pace == .eager && policy.drainAhead == .percent(3) && policy.onWindowClose == .pause)
    }

    @Test func `an empty canary is one node for five minutes`() throws {
        #expect(try load("policy: {canary: {}}").policy.canary == .init(nodes: 1, soak: .seconds(300)))
        #expect(try load("policy: {canary: }").policy.canary == nil)
    }

    @Test func `each SSH setting comes from the first matching node entry that sets it`() throws {
        let settings = try load(
            """
            ssh: {user: ops, jump: [b]}
            nodes:
              - {match: {name: gpu-7}, ssh: {host: 10.9.9.7}}
              - {match: {name: t}, ssh: {jump: [], identity: k}}
              - {match: {name: "gpu-*"}, ssh: {port: 2022}}
              - {match: {label: "pool in (gpu, tpu)"}, ssh: {port: 3022, user: accel}}
            """
        )
        let gpu = ["pool": "gpu"]
        let seventh = NodeSSHSettings(host: "10.9.9.7", port: 2022, user: "accel", jump: ["b"])
        #expect(
            settings.sshSettings(to: "gpu-7", labels: gpu) == seventh
                && settings.sshSettings(to: "gpu-8", labels: gpu).port == 2022
        )
        let direct = NodeSSHSettings(port: 3022, user: "accel", identity: "k", jump: [])
        #expect(settings.sshSettings(to: "t", labels: ["pool": "tpu"]) == direct)
        #expect(settings.sshSettings(to: "w", labels: [:]) == NodeSSHSettings(user: "ops", jump: ["b"]))
    }

    @Test(arguments: [
        ("/etc/x", "/etc/x"), ("admin.conf", "/site/admin.conf"), ("../x", "/site/../x"),
        ("~/.kube/c", "/home/o/.kube/c"),
    ])
    func `paths are resolved against the file's folder or the home folder`(path: String, whole: String) {
        #expect(Settings.resolve(path, folder: "/site", home: "/home/o") == whole)
        #expect(Settings.resolve(path, folder: "/site/", home: "/home/o/") == whole)
    }

    @Test func `every path in the settings is made absolute`() throws {
        let written = try load(
            """
            kubernetes: {kubeconfig: a}
            ssh: {identity: b, knownHosts: ~/c, config: d, sudoPasswordFile: e}
            nodes: [{match: {name: n}, ssh: {identity: ~/f}}]
            gates: [{name: told, approval: g}]
            """
        )
        let whole = written.resolvingPaths(folder: "/site", home: "/root")
        #expect(whole.kubernetes.kubeconfig == "/site/a" && whole.ssh.identity == "/site/b")
        #expect(
            whole.ssh.knownHosts == "/root/c" && whole.ssh.config == "/site/d"
                && whole.ssh.sudoPasswordFile == "/site/e"
        )
        #expect(whole.nodes.map(\.ssh.identity) == ["/root/f"])
        #expect(whole.gates.map(\.kind) == [.approval(file: "/site/g")])
        #expect(Settings.default.resolvingPaths(folder: "/f", home: "/h").kubernetes.kubeconfig == nil)
        #expect(Settings.resolve("x", folder: "", home: "/h") == "x")
    }

    @Test func `a freeze takes times with a zone, and a target takes a space before its percent sign`() throws {
        let settings = try load(
            """
            freezes: [{from: "2099-01-01T00:00:00Z", to: 2099-01-01 12:00, reason: audit, timeZone: Asia/Seoul}]
            objectives: [{workload: shop/web, availability: 99.95 %}]
            """
        )
        #expect(settings.freezes.map { $0.until - $0.from } == [3 * 3600])
        #expect(settings.objectives.map(\.availability) == [0.9995])
    }
}
