import ClusterModel
import Foundation
import PlanModel
import Planning
import Reporting
import TestSupport
import Testing

@testable import EvenkeelCommands
@testable import Operations

/// Tests the output of `evenkeel plan` for several terminal widths.
struct PlanTextRendererTests {
    private static let plans = ["small": plan(.small()), "fleet": plan(.large()), "blocked": plan(.blocked())]

    private static func plan(
        _ cluster: Cluster,
        waivers: [Waiver] = [],
        _ goal: PlanRequest.PlanKind = .maintenance
    ) -> Plan {
        Planner(
            cluster: cluster,
            policy: MaintenancePolicy(waivers: waivers),
            request: PlanRequest(purpose: goal),
            playbook: goal == .maintenance ? PlaybookStoredInPlan(file: "reboot.yaml", text: "") : nil,
            createdAt: Instant(milliseconds: 1_782_896_400_000)
        ).plan()
    }

    private static func text(_ plan: Plan, _ style: TextLayoutOptions = TextLayoutOptions()) -> String {
        let next = NextCommandHint.run(file: "plan.json", options: ["--config", "site of Kim.yaml"])
        return PlanTextRenderer(plan: plan, notes: PlanNotes(), next: next, style: style).text
    }

    /// - Returns: The number of lines.
    private func expectFit(_ name: String, _ style: TextLayoutOptions) throws -> Int {
        let text = Self.text(try #require(Self.plans[name]), style)
        let lines = text.split(separator: "\n", omittingEmptySubsequences: false)
        // A command is never wrapped, so that the user can copy it.
        #expect(lines.filter { $0.count > style.width && !$0.contains("kubectl ") }.isEmpty)
        try GoldenFile.expect(
            text + "\n",
            is: "screen-plan-\(name)-\(style.isVerbose ? "verbose-" : "")\(style.width).txt"
        )
        return lines.count
    }

    @Test(arguments: ["small", "fleet", "blocked"], [80, 100, 200])
    func `the screen of a plan fits the terminal, on two screens at most`(name: String, width: Int) throws {
        #expect(try expectFit(name, TextLayoutOptions(width: width)) <= 60)
    }

    @Test func `a plan for 1,000 nodes with 300 updates is one screen, and its file has each update once`() throws {
        let nodes = (1...1000).map {
            Node(name: "worker-\($0)", allocatable: ResourceAmounts(cpu: 1, memory: 1, pods: 1))
        }
        var plan = Self.plan(Cluster(nodes: nodes))
        let updates = (1...300).map { PackageUpdate("package-\($0)", from: "1.0-1", to: "1.0-2", needsReboot: $0 == 7) }
        plan.updates = PlannedUpdates(byNode: Dictionary(uniqueKeysWithValues: nodes.map { ($0.name, updates) }))
        let text = Self.text(plan)
        #expect(text.split(separator: "\n", omittingEmptySubsequences: false).count < 24, "\(text)")
        #expect(
            text.contains(
                "300 packages on 1000 nodes. Nodes that need a reboot: 1000.\n    package-7 1.0-1 -> 1.0-2: 1000 nodes, reboot"
            )
        )
        let document = PlanFileContent(plan: plan, notes: PlanNotes())
        let file = try document.text
        #expect(file.ranges(of: "package-").count == 300)
        #expect(try JSONDecoder().decode(PlanFile.self, from: Data(file.utf8)).plan().updates == plan.updates)
        #expect(ChangeRequestDocument(document, file: nil).markdown.ranges(of: "1.0-2").count == 300)
    }

    @Test func `the verbose output fits the terminal width`() throws {
        _ = try expectFit("blocked", TextLayoutOptions(width: 100, isVerbose: true))
    }

    @Test func `a plan names its playbook, its inputs, default timings and start-first`() {
        var plan = Self.plan(.small())
        let inputs = ["FORCE": "yes", "PROXY": "http://kim:word@proxy"]
        plan.playbook = PlaybookStoredInPlan(file: "reboot.yaml", text: "", inputs: inputs)
        #expect(!Self.text(plan).contains("(start-first)"))
        plan.policy.startFirst = .always
        var notes = PlanNotes()
        notes.measuredNodes = 0
        let text = PlanTextRenderer(
            plan: plan,
            notes: notes,
            next: .save(arguments: nil),
            style: TextLayoutOptions(width: 200)
        ).text
        #expect(
            text.contains(" (FORCE=yes, PROXY=…). Time estimates are defaults, because there are no earlier runs.\n"),
            "\(text)"
        )
        #expect(text.contains("(start-first)"))
    }

    @Test func `every pod of a shared cause is named with its node`() {
        let text = Self.text(Self.plan(.bare()))
        for name in ["shop/debug-anna on w-1", "shop/debug-ben on w-2"] { #expect(text.contains(name), "\(text)") }
    }

    /// Each pod requests a different number of cores.
    @Test(arguments: [(false, 3), (true, 5)])
    func `pods with a shared cause are listed with their own shortfall`(isVerbose: Bool, expectedCount: Int) {
        let text = Self.text(Self.plan(.crowded()), TextLayoutOptions(isVerbose: isVerbose)).singleSpaced
        let known = (9...13).filter { text.contains("it requests \($0) cores") }
        #expect(known.count == expectedCount, "\(text)")
        for name in ["a", "b", "c", "d", "e"] { #expect(text.contains("shop/\(name)"), "\(text)") }
    }

    @Test(arguments: [("w-1", 1), ("w-2", 2), ("w-3", 1)])
    func `a pod that moves twice is named with the wave of the finding's node`(node: String, number: Int) {
        let pod = PodID(namespace: "shop", name: "dns")
        let waves = [("w-1", "w-2"), ("w-2", "w-2")].enumerated().map { index, route in
            Wave(
                number: index + 1,
                rounds: 1,
                nodes: [route.0],
                moves: [PlannedPodMove(pod: pod, from: route.0, to: route.1)]
            )
        }
        let finding = Finding(
            rule: .noCapacity,
            severity: .warning,
            node: node,
            pod: pod,
            message: "no room",
            fix: "more"
        )
        let lines = PlanWarningsRenderer([finding], in: waves, isVerbose: false).paragraphs(TextLayoutOptions())
            .flatMap(\.self)
        #expect(lines.first == "no room (wave \(number)) [no-room]")
    }

    @Test func `a headline counts all pods, also those that no line names`() {
        let findings = [1, 2].map { count in
            var finding = Finding(rule: .toleratesCordon, severity: .note, pods: count, message: "some", fix: "none")
            (finding.node, finding.pod) = ("w-\(count)", PodID(namespace: "shop", name: "agent-\(count)"))
            return finding
        }
        let lines = PlanWarningsRenderer(findings, isVerbose: true).paragraphs(TextLayoutOptions(isVerbose: true))
            .flatMap(\.self)
        #expect(lines.first == "3 pods may be rescheduled onto the drained nodes [tolerates-cordon]")
    }

    @Test func `a shared cause is printed once, with the name that its fix needs`() {
        let text = Self.text(Self.plan(.pinned())).singleSpaced
        #expect(
            text.ranges(of: "shop/es allows only 1 unavailable at a time and 2 pods would be down").count == 1,
            "\(text)"
        )
        #expect(text.contains("also applies to shop/es-2 on w-1"), "\(text)")
        #expect(text.contains("relax the PDB shop/es to allow 2 unavailable"), "\(text)")
    }

    /// The only database pod is pinned to its node, and so are twenty members of a search cluster.
    @Test func `a full outage is listed before pods whose workload stays available`() throws {
        let text = Self.text(Self.plan(.nodeBound(["postgres"], members: 20))).singleSpaced
        let outage = try #require(
            text.firstRange(of: "StatefulSet shop/postgres will be down for 2 min 30 s to 13 min")
        )
        let others = try #require(text.firstRange(of: "20 pods will be down until their own nodes are back"))
        #expect(outage.lowerBound < others.lowerBound, "\(text)")
    }

    @Test func `every workload that is down as long as its node is named with its time`() {
        let names = (1...9).map { "db\($0)" }
        let text = Self.text(Self.plan(.nodeBound(names, members: 5))).singleSpaced
        #expect(text.contains("9 workloads will be down until their nodes are back"), "\(text)")
        for name in names { #expect(text.contains("shop/\(name) for 2 min 30 s to 13 min"), "\(text)") }
    }

    /// A waiver names the workload, and each pod blocks its own node.
    @Test func `pods of one workload that each block their node are all named with it`() {
        let text = Self.text(Self.plan(.doNotEvict())).singleSpaced
        #expect(text.contains("3 pods must not be evicted now"), "\(text)")
        #expect(text.contains("shop/mongodb-1 on w-1 is marked as unsafe to evict"), "\(text)")
        #expect(text.contains("also applies to shop/mongodb-2 on w-2, shop/mongodb-3 on w-3"), "\(text)")
        #expect(!text.contains("wait for the pod to finish"), "\(text)")
    }

    @Test func `a default budget that blocks many nodes is a cause of its own, with their number`() {
        let text = Self.text(Self.plan(.unready()), TextLayoutOptions(width: 200))
        for workload in ["web", "api"] {
            #expect(
                text.contains("Evenkeel's default budget for StatefulSet shop/\(workload) (maxUnavailable 1)"),
                "\(text)"
            )
        }
        #expect(text.contains("13 more (--verbose)"), "\(text)")
    }

    @Test func `the plan file equals the output of the JSON encoder, with any pod names`() throws {
        var odd = Self.plan(.small())
        odd.waves[0].moves.append(PlannedPodMove(pod: PodID(namespace: "a", name: "sa\"y\\ ü"), from: "w", to: "w"))
        for plan in Array(Self.plans.values) + [odd] {
            let document = PlanFileContent(plan: plan, notes: PlanNotes())
            #expect(try document.text == PrintableJSON.text(of: document))
        }
    }

    @Test(arguments: plans.keys.sorted())
    func `the Korean page of a plan is fully translated, also for a plan loaded from a file`(name: String) throws {
        let plan = try #require(Self.plans[name])
        let file = try PrintableJSON.text(of: PlanFileContent(plan: plan, notes: PlanNotes()))
        let stored = try JSONDecoder().decode(PlanFile.self, from: Data(file.utf8)).plan()
        for plan in [plan, stored] {
            let page = ChangeRequestDocument(PlanFileContent(plan: plan, notes: PlanNotes()), file: nil, language: .ko)
                .html
            #expect(page.contains("<html lang=\"ko\">"))
            let entries = page.matches(of: /<(?:li|h2|p)>(.+?)<\//).map { String($0.1) }
            let hangul: ClosedRange<Unicode.Scalar> = "가"..."힣"
            let foreign = entries.filter { !$0.unicodeScalars.contains(where: hangul.contains) }
            #expect(!entries.isEmpty && foreign.isEmpty, "\(foreign)")
        }
    }

    @Test func `only waivers that apply are listed, each with its date as typed`() throws {
        for names in [["debug-anna", "debug-ben"], ["debug-ben", "gone"]] {
            let waivers = try names.map { try Waiver(text: "bare-pod shop/\($0) until 2027-03-01: old") }
            let text = Self.text(Self.plan(.bare(), waivers: waivers))
            #expect(text.contains("bare-pod shop/debug-ben until 2027-03-01: old"), "\(text)")
            #expect(!text.contains("2027-03-02") && !text.contains("shop/gone"), "\(text)")
        }
    }

    @Test(arguments: [
        ("Service", "No service exceeds its disruption limit."), ("Deployment", "No PodDisruptionBudget is violated."),
    ])
    func `the safety guarantee uses the wording of the orchestrator`(kind: String, promise: String) {
        let nodes = ["w-1", "w-2", "w-3"]
        let cluster = Cluster(nodes).with(kind, "web", on: nodes) { if kind == "Service" { $0.owner?.kind = kind } }
        #expect(Self.text(Self.plan(cluster)).contains(promise))
    }

    @Test(arguments: [(true, ""), (false, " --powered-off worker-1")])
    func `the command that starts a replacement confirms that a silent machine is off`(isReady: Bool, end: String) {
        var cluster = Cluster.small()
        var node = cluster.nodes[0]
        node.ready = isReady
        cluster.apply(.node(node))
        let text = Self.text(Self.plan(cluster, .replace(node: "worker-1", with: nil)))
        #expect(text.contains("evenkeel run plan.json --config 'site of Kim.yaml'\(end)\n"), "\(text)")
    }

    @Test func `no command starts a plan that a run would refuse`() {
        var anonymous = Self.plan(.small())
        anonymous.anonymizedAt = anonymous.createdAt
        #expect(Self.text(anonymous).contains("evenkeel verify plan.json --names"))
        var half = Self.plan(.small())
        half.request.nodeNames = ["worker-1", "cp-1"]
        let (old, new) = (Version(major: 1, minor: 35, patch: 1), Version(major: 1, minor: 36, patch: 2))
        half.request.trialPhase = EmulatedVersionUpgradePhase(.trial, from: old, to: new)
        #expect(Self.text(half).contains("cp-1 is skipped"))
        for plan in [anonymous, half] { #expect(!Self.text(plan).contains("evenkeel run plan.json")) }
    }

    @Test(arguments: Finding.Rule.allCases)
    func `every rule has a plural headline for several findings`(rule: Finding.Rule) {
        #expect(FindingRow.all.count { $0.code == rule } == 1)
        for severity in [Finding.Severity.obstacle, .warning] {
            let words = FindingHeadline.of(rule, severity).text(2).description.split { !$0.isLetter }
            #expect(!words.contains { ["it", "its"].contains($0) }, "\(words)")
        }
    }
}

extension String {
    /// The text on one line, without its wrapping.
    fileprivate var singleSpaced: String { split(whereSeparator: \.isWhitespace).joined(separator: " ") }
}

extension Cluster {
    /// A cluster of nodes without pods.
    fileprivate init(_ names: [String], cpu: Int64 = 8000, cordoned: [String] = []) {
        let allocatable = ResourceAmounts(cpu: cpu, memory: 1 << 34, ephemeralStorage: 1 << 34, pods: 40)
        var nodes = names.map { Node(name: $0, labels: ["kubernetes.io/hostname": $0], allocatable: allocatable) }
        for index in nodes.indices { nodes[index].unschedulable = cordoned.contains(names[index]) }
        self.init(nodes: nodes)
    }

    /// Adds a workload with one pod on each of these nodes, and a PDB if `rule` is given.
    fileprivate func with(
        _ kind: String,
        _ name: String,
        in namespace: String = "shop",
        on homes: some Collection<String>,
        budget rule: DisruptionBudget.Rule? = nil,
        _ change: (inout Pod) -> Void = { _ in }
    ) -> Cluster {
        var cluster = self
        let id = WorkloadID(kind: kind, namespace: namespace, name: name)
        cluster.apply(.workload(Workload(id: id, replicas: homes.count)))
        for (number, node) in zip(1..., homes) {
            var pod = Pod(id: PodID(namespace: namespace, name: "\(name)-\(number)"), labels: ["app": name], node: node)
            (pod.requests.cpu, pod.owner, pod.workload) = (100, OwnerReference(kind: "ReplicaSet", name: name), id)
            change(&pod)
            cluster.apply(.pod(pod))
        }
        let (budget, selector) = (BudgetID(namespace: namespace, name: name), LabelSelector(matchLabels: ["app": name]))
        if let rule { cluster.apply(.budget(DisruptionBudget(id: budget, selector: selector, rule: rule))) }
        return cluster
    }

    /// Adds pods without a controller. `debuggers` maps each node to the name suffix of its pod.
    private func with(debuggers: [String: String]) -> Cluster {
        withPods(pods + debuggers.map { Pod(id: PodID(namespace: "shop", name: "debug-\($1)"), node: $0) })
    }

    private static func pin(_ pod: inout Pod) { pod.nodeSelector = ["kubernetes.io/hostname": pod.node ?? ""] }
    private static let thirty = (1...30).map { "worker-\($0)" }

    /// A cluster with workloads of one, two and three replicas, spread over the nodes.
    private static func busy(_ names: [String], workloads count: Int, cordoned: [String] = []) -> Cluster {
        (0..<count).reduce(Cluster(names, cordoned: cordoned)) { cluster, number in
            let homes = (0...(number % 3)).map { names[(number * 5 + $0 * 11) % names.count] }
            let rule: DisruptionBudget.Rule? = homes.count > 1 ? .maxUnavailable(.count(1)) : nil
            let (name, team) = ("app-\(1000 + number)", "team-\(number % 7 + 1)")
            return cluster.with("Deployment", name, in: team, on: homes, budget: rule) {
                $0.hasEmptyDir = number % 4 == 1
            }
        }
    }

    fileprivate static func small() -> Cluster { busy((1...6).map { "worker-\($0)" }, workloads: 4) }

    fileprivate static func large() -> Cluster { busy((1...200).map { "node-\(10_000 + $0)" }, workloads: 300) }

    /// A cluster with PDBs that never allow an eviction, pods without a controller, and external cordons.
    fileprivate static func blocked() -> Cluster {
        busy(thirty, workloads: 40, cordoned: ["worker-29", "worker-30"])
            .with("Deployment", "imageproxy", on: thirty[2..<12], budget: .minAvailable(.percent(100)))
            .with("StatefulSet", "tokenizer", in: "payments", on: thirty[8..<16], budget: .maxUnavailable(.count(0)))
            .with(debuggers: ["worker-21": "anna", "worker-22": "ben", "worker-23": "kim"])
    }

    /// Two StatefulSets without a PDB, each with one unready pod. They may need a quorum.
    fileprivate static func unready() -> Cluster {
        Cluster(thirty).with("StatefulSet", "web", on: thirty) { $0.ready = $0.id.name != "web-5" }
            .with("StatefulSet", "api", on: thirty[9..<29]) { $0.ready = $0.id.name != "api-11" }
    }

    /// Five nodes of 16 cores, each with a pod that requests more than half of them.
    fileprivate static func crowded() -> Cluster {
        zip(1..., ["a", "b", "c", "d", "e"]).reduce(Cluster((1...5).map { "w-\($0)" }, cpu: 16_000)) { cluster, app in
            cluster.with("Deployment", app.1, on: ["w-\(app.0)"]) { $0.requests.cpu = 8_000 + 1_000 * Int64(app.0) }
        }
    }

    /// Two pods that are pinned to one node, under a PDB that allows one disruption.
    fileprivate static func pinned() -> Cluster {
        Cluster(["w-1", "w-2"]).with("StatefulSet", "es", on: ["w-1", "w-1"], budget: .maxUnavailable(.count(1)), pin)
    }

    /// A cluster of pinned pods: a single-pod workload for each name, and one workload with `members` pods.
    fileprivate static func nodeBound(_ names: [String], members: Int) -> Cluster {
        let machines = (1...max(names.count, members)).map { "w-\($0)" }
        let search = Cluster(machines).with("StatefulSet", "es", on: machines.prefix(members), pin)
        return zip(names, machines).reduce(search) { $0.with("StatefulSet", $1.0, on: [$1.1], pin) }
    }

    /// Three database pods with Karpenter's do-not-disrupt annotation.
    fileprivate static func doNotEvict() -> Cluster {
        let names = ["w-1", "w-2", "w-3"]
        return Cluster(names).with("StatefulSet", "mongodb", on: names) { $0.doNotEvictAnnotation = .doNotDisrupt }
    }

    fileprivate static func bare() -> Cluster {
        Cluster(["w-1", "w-2", "w-3"]).with(debuggers: ["w-1": "anna", "w-2": "ben"])
    }
}
