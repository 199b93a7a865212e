import ArgumentParser
import ClusterModel
import Config
import Execution
import PlanModel
import Planning
import TestSupport
import Testing

@testable import EvenkeelCommands
@testable import Operations
@testable import Reporting

struct ChangeRequestTests {
    /// Three nodes with the only pod of a Deployment. Each node in `blocked` has a pod without a controller.
    private static func cluster(
        _ name: String = "web",
        in namespace: String = "shop",
        blocked: [String] = []
    ) -> Cluster {
        let id = WorkloadID(kind: "Deployment", namespace: namespace, name: name)
        let owner = OwnerReference(kind: "ReplicaSet", name: name)
        let pod = Pod(id: PodID(namespace: namespace, name: "\(name)-1"), node: "w-1", owner: owner, workload: id)
        return Cluster(
            nodes: ["w-1", "w-2", "w-3"].map { Node(name: $0, allocatable: ResourceAmounts(pods: 10)) },
            pods: [pod] + blocked.map { Pod(id: PodID(namespace: "shop", name: "debug-\($0)"), node: $0) },
            workloads: [Workload(id: id, replicas: 1)]
        )
    }

    private func document(
        _ cluster: Cluster = ChangeRequestTests.cluster(),
        waivers: [Waiver] = [],
        options: [String] = [],
        file: String? = "plan.json",
        language: ReportLanguage = .en
    ) -> ChangeRequestDocument {
        let plan = Planner(
            cluster: cluster,
            policy: MaintenancePolicy(waivers: waivers),
            request: PlanRequest(purpose: .maintenance),
            playbook: PlaybookStoredInPlan(file: "reboot.yaml", text: ""),
            createdAt: Instant(milliseconds: 1_782_896_400_000)
        ).plan()
        var notes = PlanNotes()
        (notes.cluster, notes.clusterFolder, notes.runOptions) = ("site-a", "site-a-1234", options)
        return ChangeRequestDocument(
            PlanFileContent(plan: plan, notes: notes),
            file: file,
            planArguments: ["plan", "maintenance"],
            language: language
        )
    }

    private func commands(in document: ChangeRequestDocument) -> [[String]] {
        document.markdown.matches(of: /\| `evenkeel ([^`>]+)/).map { $0.1.split(separator: " ").map(String.init) }
    }

    @Test func `the cluster, the verdict, the change and who notices come first`() {
        let parts = document().markdown.split(separator: "\n\n")
        #expect(parts[0].hasPrefix("# site-a: ") && parts[1].hasPrefix("**Planned ") && parts[2].hasPrefix("**OK** "))
        #expect(
            parts[3] == "## The change" && parts[5] == "## Impact" && parts[6].contains("shop/web"),
            "\(parts)"
        )
    }

    @Test func `a background component that will be down is named`() {
        let cluster = Self.cluster("metrics-server", in: "kube-system")
        let parts = document(cluster).markdown.split(separator: "\n\n")
        #expect(parts[6].contains("kube-system/metrics-server"), "\(parts)")
    }

    @Test func `each cause that blocks nodes is listed once`() throws {
        let parts = document(Self.cluster(blocked: ["w-2", "w-3"])).markdown.split(separator: "\n\n")
        let index = try #require(parts.firstIndex(of: "## Blocked nodes"))
        let causes = parts[index + 1].split(separator: "\n").filter { $0.hasPrefix("- ") }
        #expect(causes.count == 1 && parts[index + 1].contains("blocked nodes: w-2, w-3"), "\(parts[index + 1])")
    }

    @Test(arguments: [
        (["--context", "a", "--config", "s.yaml"], ["--cluster-name", "site-a-1234"]),
        (["--config", "s.yaml", "--sudo-password-file", "p", "--state-dir", "st"], ["--state-dir", "st"]),
    ])
    func `every command accepts its options, and finds the run`(options: [String], location: [String]) throws {
        let all = commands(in: document(options: options))
        #expect(all.map { $0[0] } == ["verify", "run", "status", "pause", "resume", "abort", "report"])
        for command in all {
            _ = try Evenkeel.parseAsRoot(command)
            let readsRecords = ["status", "pause", "report"].contains(command[0])
            #expect(command.contains("s.yaml") == !["status", "pause"].contains(command[0]), "\(command)")
            #expect(command[0] == "verify" || command.contains(readsRecords ? location : options), "\(command)")
        }
    }

    @Test func `a plan that is not saved is saved first`() {
        #expect(commands(in: document(file: nil)).first == ["plan", "maintenance", "--save", "plan.json"])
    }

    @Test func `the text of a user is not read as markup`() throws {
        let waiver = try Waiver(text: "bare-pod shop/debug-w-2 until 2027-03-01: <OPS-12> *now*")
        let request = document(Self.cluster(blocked: ["w-2"]), waivers: [waiver])
        #expect(request.markdown.contains(#"\<OPS-12\> \*now\*"#) && !request.markdown.contains(" <OPS"))
        #expect(request.html.contains("&lt;OPS-12&gt;") && !request.html.contains("<OPS"))
    }

    @Test func `the Korean request has a Korean verdict and Korean steps`() {
        let text = document(Self.cluster(blocked: ["w-2", "w-3"]), file: nil, language: .ko).markdown
        for words in ["PARTLY", "verdict", "blocked nodes", "Save the plan", "Start", "fix:", "Other warnings"] {
            #expect(!text.contains(words), "\(words)")
        }
    }

    @Test(arguments: ReportLanguage.allCases) func `an upgrade tells a board all that it must know`(
        language: ReportLanguage
    ) throws {
        let nodes = (1...20).map { number in
            var node = Node(name: "w-\(number)", allocatable: ResourceAmounts(pods: 10))
            node.kubeletVersion = Version("1.33.5")
            return node
        }
        var cluster = Cluster(
            nodes: nodes,
            pods: Self.cluster().pods,
            workloads: Array(Self.cluster().workloads.values)
        )
        cluster.serverVersion = Version("1.34.3")
        let settings = try Settings.load(file: "s", text: "windows: [Sat 01:00-05:00 UTC]")
        let playbook = try ChosenPlaybook(file: "kubeadm-upgrade", inputs: []).embeddedPlaybook
        let plan = Planner(
            cluster: cluster,
            policy: try MaintenancePolicy(
                PolicyFlagParser<PlanCommandPolicyFlags>.parse(["--canary", "1:30m"]).policy(over: settings.policy),
                file: "s"
            ),
            request: PlanRequest(purpose: .upgrade(to: Version(major: 1, minor: 34, patch: 3))),
            playbook: playbook,
            createdAt: Instant(milliseconds: 1_782_896_400_000)
        ).plan()
        let estimates = PastRunDurations([]).estimates()
        let notes = try PlanNotes(on: plan, settings, in: cluster, estimates, measured: estimates, runOptions: [])
        let text = ChangeRequestDocument(
            PlanFileContent(plan: plan, notes: notes),
            file: "plan.json",
            language: language
        ).markdown
        let words =
            language == .en
            ? [
                "observed for 30 min", "does not support downgrades",
                "install kubeadm", "Approved by",
            ]
            : ["30분 동안", "다운그레이드", "kubeadm 설치", "승인자"]
        for part in words + ["v1.33.5 → v1.34.3", "2026-07-04 01:00", "shop/web", "evenkeel pause", playbook.digest] {
            #expect(text.contains(part), "\(text)")
        }
        #expect(!text.contains("run: ") && !text.contains("--ssh"), "\(text)")

        // The canary is no longer the first wave.
        var later = PlanFileContent(plan: plan, notes: notes)
        later.plan.waves.swapAt(0, 1)
        later.notes.controlPlane = later.plan.waves[0].nodes
        let page = ChangeRequestDocument(later, file: "plan.json", language: language).markdown
        #expect(
            page.contains(
                language == .en
                    ? "These control-plane nodes are maintained before the canary has tested the change" : "카나리보다 먼저"
            ),
            "\(page)"
        )
    }

    @Test func `the steps of the built-in playbooks have Korean names, and no other step has one`() throws {
        let playbooks = try PlaybookCatalog.names.compactMap { try PlaybookCatalog.playbook(named: $0) }
        let steps = playbooks.flatMap { $0.stages.flatMap { $0.prepare + $0.steps } + $0.onceSteps.map(\.step) }
        #expect(Set(steps.map(\.name)).symmetricDifference(TranslationCatalog.korean[.step].keys).sorted() == [])
    }
}
