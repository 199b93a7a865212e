import ClusterModel
import Execution
import Rollout
import Testing

/// Tests unattended maintenance with scripted scenarios. `MaintenanceRuleChecker` also checks each scenario.
struct MaintenanceSchedulerTests {
    private let nodes = SimulatedMaintenanceEnvironment.nodes

    // MARK: Outcomes

    @Test func `every node is patched once for each patch, and a window without one needs nothing`() {
        let site = MaintenanceScenario([(.days(10), .patch())]).play(weeks: 3)
        #expect(site.results == [.done, .nothingNeeded, .done])
        #expect(site.patched == nodes + nodes)
        #expect(site.outcomes.map(\.nodesDone) == [5, 0, 5])
        #expect(site.notices.map(\.event) == ["windowEnded", "windowEnded", "windowEnded"])
        #expect(site.folderRecord?.lastSuccess["patches"] == site.outcomes.last?.at)
    }

    @Test func `a long run is partly done until its last window, and each window counts its own nodes`() {
        let site = MaintenanceScenario { $0.makeLong() }.play(weeks: 3)
        #expect(site.results == [.partlyDone, .partlyDone, .done])
        #expect(site.outcomes.map(\.nodesDone) == [1, 2, 2] && site.outcomes.map(\.nodesLeft) == [4, 2, 0])
        #expect(site.patched == nodes && site.blockedNoticeCount("") == 0)
    }

    @Test func `a run that finishes after its window closes counts as done`() {
        let site = MaintenanceScenario {
            ($0.entries[0].window, $0.traits.stepTime, $0.traits.expectedTime) = (.short, .seconds(120), .seconds(30))
        }.play()
        #expect(site.results == [.done] && site.outcomes[0].at > site.outcomes[0].closing)
    }

    @Test func `a day in skip and a paused entry are skipped without a notice`() {
        let site = MaintenanceScenario([(.days(1), .edit { $0.isPaused = true })]) {
            $0.entries[0].skippedDays = ["2027-01-09"]
        }
        .play(weeks: 2)
        #expect(site.results == [.skipped, .skipped] && site.patched.isEmpty && site.blockedNoticeCount("") == 0)
        #expect(
            site.outcomes.map(\.text) == [
                "2027-01-09 is listed under `skip` in the `maintenance` entry",
                "the `maintenance` entry has `paused: true`",
            ]
        )
    }

    @Test func `a paused entry blocks no other entry, and starts in the same window once unpaused`() {
        let site = MaintenanceScenario([(.minutes(30), .edit { $0.isPaused = false })]) {
            $0.entries = [SimulatedMaintenanceEntry(isPaused: true), SimulatedMaintenanceEntry(name: "reboots")]
        }.play()
        #expect(site.outcomes.map(\.maintenance) == ["reboots", "patches"] && site.results == [.done, .done])
    }

    @Test func `an entry that is paused while it is planned starts no run`() {
        let site = MaintenanceScenario([(.seconds(5), .edit { $0.isPaused = true })]).play()
        #expect(site.results == [.skipped] && site.run == nil)
    }

    @Test(arguments: [EnvironmentFault.keyRefused, .apiDown, .unreadableSettings, .signerRemoved, .playbookMissing])
    func `a fault that prevents the start fails each window, with one notification per window`(fault: EnvironmentFault)
    {
        let site = MaintenanceScenario([(.days(-1), .begin(fault))]) { $0.traits.hasOrder = fault == .signerRemoved }
            .play(weeks: 2)
        #expect(
            site.results == [.failed, .failed] && site.blockedNoticeCount("patches: maintenance could not start") == 2
        )
    }

    @Test func `a selector that chooses no node fails the window`() {
        let site = MaintenanceScenario { $0.entries[0].choosesNothing = true }.play()
        #expect(site.results == [.failed] && site.blockedNoticeCount("no nodes match") == 1)
    }

    @Test func `an entry that keeps failing blocks no other entry`() {
        let site = MaintenanceScenario([(.days(-1), .begin(.playbookMissing))]) {
            $0.entries.append(SimulatedMaintenanceEntry(name: "reboots"))
        }
        .play()
        #expect(site.outcomes.map(\.maintenance) == ["reboots", "patches"] && site.results == [.done, .failed])
    }

    @Test func `windows missed while the service is down count as failed, with one notification`() {
        let site = MaintenanceScenario([(.days(-1), .restart(.graceful, after: .days(10)))]).play(weeks: 3)
        #expect(
            site.results == [.failed, .failed, .done]
                && site.blockedNoticeCount("because Evenkeel was not running") == 1
        )
    }

    @Test func `edited windows apply from the time of the edit`() {
        let site = MaintenanceScenario([(.days(6), .edit { $0.window = .twice })]).play(weeks: 2)
        #expect(site.results == [.done, .nothingNeeded], "Wednesday's window was before the edit")
    }

    @Test func `a notification is retried while its hook is down, even across a pod replacement`() {
        let site = MaintenanceScenario([
            (.zero, .begin(.hooksDown)), (.hours(5), .restart(.killed, asNewPod: true)), (.days(1), .end(.hooksDown)),
        ]) { $0.traits.isPod = true }.play()
        #expect(site.notices.map(\.outcome?.result) == [.done])
    }

    // MARK: Failures and people

    @Test func `a bad patch stops after its canary, and nothing starts until a person has aborted the run`() {
        let site = MaintenanceScenario([
            (.zero, .begin(.badPatch)), (.days(1), .end(.badPatch)), (.days(9), .abort), (.days(10), .patch()),
        ]).play(weeks: 3)
        #expect(site.results == [.failed, .failed, .done] && site.patched == nodes)
        #expect(site.blockedNoticeCount("the patch is bad; nodes out of service: node-a") == 2)
    }

    @Test func `a new pod names the commands that work without a journal`() {
        let site = MaintenanceScenario([(.zero, .begin(.badPatch)), (.days(1), .restart(.killed, asNewPod: true))]) {
            $0.traits.isPod = true
        }.play(weeks: 2)
        #expect(
            site.blockedNoticeCount(
                "`evenkeel resume --from-cluster`, or abort it with `evenkeel abort --from-cluster`"
            ) == 1
        )
    }

    @Test(arguments: [SimulatedIncident.killRun, .restart(.graceful), .restart(.killed), .restart(.killedAlone)])
    func `a run is resumed after its process or the service ended`(incident: SimulatedIncident) {
        let site = MaintenanceScenario([(.minutes(1), incident)]).play()
        #expect(site.results == [.done] && site.patched == nodes && site.outcomes[0].nodesDone == 5)
    }

    @Test(arguments: [(4, 1), (600, 2)])
    func `settings that stay unreadable stop the run until they are repaired`(seconds: Int, processes: Int) {
        let end = Duration.seconds(60 + seconds)
        var site = MaintenanceScenario([(.minutes(1), .begin(.unreadableSettings)), (end, .end(.unreadableSettings))])
            .play()
        #expect(site.results == [.done] && site.run?.summary(isAtWork: false).sessionCount == processes)
    }

    @Test func `a run that is still active when the next window opens is stopped`() {
        let site = MaintenanceScenario { $0.traits.stepTime = .days(4) }.play(weeks: 2)
        #expect(site.run?.events.contains { $0.event == .stopRequested(by: .service, user: nil) } == true)
    }

    @Test func `after the window closes, a crashed run only finishes the node that is out`() {
        let site = MaintenanceScenario([(.minutes(1), .restart(.killed, after: .hours(3)))]).play()
        #expect(site.patched == ["node-a"] && site.cordoned.isEmpty && site.blockedNoticeCount("was interrupted:") == 1)
    }

    @Test func `a node whose cordon was not recorded before a crash is uncordoned`() {
        let site = MaintenanceScenario([(.seconds(25), .restart(.killed, after: .hours(3)))]).play()
        #expect(site.patched.isEmpty && site.cordoned.isEmpty && site.blockedNoticeCount("out of service: node-a") == 1)
    }

    @Test func `a pause of a waiting run survives a pod replacement until the user resumes`() {
        let site = MaintenanceScenario([
            (.days(1), .pause), (.days(2), .restart(.killed, asNewPod: true)), (.days(9), .resume),
        ]) {
            $0.makeLong()
            $0.traits.isPod = true
        }.play(weeks: 3)
        #expect(
            site.results == [.partlyDone, .skipped, .partlyDone]
                && site.blockedNoticeCount("maintenance was paused by ana") == 1
        )
    }

    @Test(arguments: [SimulatedIncident.patch(), .edit { $0.playbook += 1 }], [false, true])
    func `an abort ends its window, and its patch waits until the updates or the playbook change`(
        change: SimulatedIncident,
        isPod: Bool
    ) {
        let site = MaintenanceScenario([
            (.minutes(1), .pause), (.minutes(10), .abort), (.days(1), .restart(.killed, asNewPod: true)),
            (.days(8), change),
        ]) { $0.traits.isPod = isPod }.play(weeks: 3)
        #expect(
            site.results == [.partlyDone, .failed, .done] && site.outcomes[0].text.description.hasSuffix("was aborted")
        )
        #expect(
            site.outcomes[1].nodesDone == 0 && site.blockedNoticeCount("pending package updates have not changed") == 1
        )
    }

    @Test(arguments: [(true, 5), (false, 1)])
    func `a run that an older release stopped together with its service is resumed`(isAtWork: Bool, patched: Int) throws
    {
        var site = MaintenanceScenario().site
        site.advance(to: SimulatedMaintenanceWindow.start + .days(5))
        let terms = RunStartSettings(maintenance: "patches")
        try site.launch(.init(aim: .run(SimulatedMaintenanceEntry(), nodes: nodes), terms: terms, window: .saturday))
        while let next = site.nextMoment {
            site.advance(to: next)
            // Older releases recorded a signal as a pause by the user.
            if site.process?.rollout.run.nodes["node-a"]?.stepsDone == 1 { site.askToStop(.signal) }
        }
        site.folderRecord = UnattendedMaintenanceState()
        site.folderRecord?.wasRunning = isAtWork ? true : nil
        #expect(MaintenanceSimulation.play(site, for: .days(7)).patched.count == patched)
    }

    // MARK: Harmless failures

    @Test(arguments: [Duration.zero, .seconds(12)])
    func `a node whose mirror is down is skipped with a notification, and patched in the next window`(from: Duration) {
        let site = MaintenanceScenario([(from, .begin(.mirrorAway)), (.days(1), .end(.mirrorAway))]).play(weeks: 2)
        #expect(site.results == [.partlyDone, .done] && site.outcomes.map(\.nodesLeft) == [1, 0])
        #expect(site.patched == ["node-a", "node-b", "node-d", "node-e", "node-c"])
        #expect(site.blockedNoticeCount("its mirror is away") == 1)
    }

    @Test func `a mirror that is down for weeks does not block later patches of other nodes`() {
        let site = MaintenanceScenario([(.zero, .begin(.mirrorAway)), (.days(3), .patch())]) { $0.makeLong() }.play(
            weeks: 6
        )
        #expect(site.needs["patches"] == [SimulatedMaintenanceEnvironment.faultyNode])
    }

    @Test func `with onObstacle halt one obstacle keeps all nodes in service`() {
        let site = MaintenanceScenario([(.zero, .begin(.mirrorAway))]) { $0.entries[0].haltsOnObstacle = true }.play()
        #expect(site.results == [.failed] && site.patched.isEmpty)
    }

    @Test(arguments: [false, true])
    func `a node that still needs the patch afterwards is reported and not patched again`(isPod: Bool) {
        let site = MaintenanceScenario([(.zero, .begin(.stuckPackage))]) { $0.traits.isPod = isPod }.play()
        #expect(site.results == [.partlyDone] && site.patched.sorted() == nodes)
        #expect(
            site.blockedNoticeCount(
                "maintenance of node-c was not completed: the playbook ran, but its `needed` script still reports pending work"
            ) == 1
        )
    }

    // MARK: Rounds

    @Test func `a pod patches its own node last, and its replacement pod continues`() {
        let site = MaintenanceScenario { $0.traits.isPod = true }.play()
        #expect(site.patched == ["node-a", "node-c", "node-d", "node-e", "node-b"])
        #expect(site.results == [.done] && site.service.number == 2)
    }

    @Test func `maintenance is not done while nodes of earlier windows need a newer patch`() {
        let site = MaintenanceScenario([(.days(10), .patch())]) { $0.makeLong() }.play(weeks: 5)
        #expect(site.results == [.partlyDone, .partlyDone, .partlyDone, .partlyDone, .done])
        #expect(site.needs["patches"] == [])
    }

    @Test func `without a needed check, each round maintains every node once, then a new round begins`() {
        let site = MaintenanceScenario {
            $0.makeLong()
            $0.traits.asksNodes = false
        }.play(weeks: 4)
        #expect(site.results == [.partlyDone, .partlyDone, .done, .partlyDone] && site.patched == nodes + ["node-a"])
    }

    @Test func `a waiting run yields only to an entry that has work, and keeps its progress`() {
        let site = MaintenanceScenario([(.days(3), .patch("reboots"))]) {
            $0.makeLong()
            $0.traits.asksNodes = false
            $0.entries.append(SimulatedMaintenanceEntry(name: "reboots", window: .berlin))
        }.play(weeks: 2)
        #expect(site.patched == ["node-a"] + nodes + ["node-b"] + nodes)
    }

    @Test func `a run whose playbook has changed is discarded and planned again`() {
        let site = MaintenanceScenario([(.days(1), .edit { $0.playbook += 1 })]) { $0.makeLong() }.play(weeks: 2)
        #expect(site.run?.playbook == 1 && site.patched == ["node-a", "node-b"])
    }
}
