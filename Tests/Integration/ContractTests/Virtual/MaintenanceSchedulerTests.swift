import ClusterModel
import Execution
import Rollout
import Testing

/// A site where nobody sits at a keyboard, one case at a time. The simulator's judge watches each of them.
struct MaintenanceSchedulerTests {
    private let nodes = SimulatedMaintenanceEnvironment.nodes

    // MARK: Outcomes

    @Test func `every node is patched once for each patch, and a window without one needs nothing`() {
        let site = MaintenanceScenario([(.days(10), .patch())]).play(weeks: 3)
        #expect(site.results == [.done, .nothingNeeded, .done])
        #expect(site.patched == nodes + nodes)
        #expect(site.outcomes.map(\.nodesDone) == [5, 0, 5])
        #expect(site.notices.map(\.event) == ["windowEnded", "windowEnded", "windowEnded"])
        #expect(site.folderRecord?.lastSuccess?["patches"] == site.outcomes.last?.at)
    }

    @Test func `a long campaign is partly done until its last window, and each window counts its own nodes`() {
        let site = MaintenanceScenario { $0.makeLong() }.play(weeks: 3)
        #expect(site.results == [.partlyDone, .partlyDone, .done])
        #expect(site.outcomes.map(\.nodesDone) == [1, 2, 2] && site.outcomes.map(\.nodesLeft) == [4, 2, 0])
        #expect(site.patched == nodes && site.blockedNoticeCount("") == 0)
    }

    @Test func `a run that finishes after the closing has done its window`() {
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
        #expect(site.outcomes.map(\.text) == ["2027-01-09 is in `skip`", "its entry has `paused: true`"])
    }

    @Test func `a paused entry holds no other up, and starts later in the same window`() {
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
    func `what keeps a run from beginning fails each window, and is told once in each`(fault: EnvironmentFault) {
        let site = MaintenanceScenario([(.days(-1), .begin(fault))]) { $0.traits.hasOrder = fault == .signerRemoved }
            .play(weeks: 2)
        #expect(
            site.results == [.failed, .failed] && site.blockedNoticeCount("patches: nothing could be started") == 2
        )
    }

    @Test func `a selector that chooses no node fails the window`() {
        let site = MaintenanceScenario { $0.entries[0].choosesNothing = true }.play()
        #expect(site.results == [.failed] && site.blockedNoticeCount("no node is chosen") == 1)
    }

    @Test func `an entry that fails again and again holds no other up`() {
        let site = MaintenanceScenario([(.days(-1), .begin(.playbookMissing))]) {
            $0.entries.append(SimulatedMaintenanceEntry(name: "reboots"))
        }
        .play()
        #expect(site.outcomes.map(\.maintenance) == ["reboots", "patches"] && site.results == [.done, .failed])
    }

    @Test func `windows that pass while the service is down have failed, which is told once`() {
        let site = MaintenanceScenario([(.days(-1), .restart(.graceful, after: .days(10)))]).play(weeks: 3)
        #expect(
            site.results == [.failed, .failed, .done] && site.blockedNoticeCount("while the service was down") == 1
        )
    }

    @Test func `new windows count from the edit on`() {
        let site = MaintenanceScenario([(.days(6), .edit { $0.window = .twice })]).play(weeks: 2)
        #expect(site.results == [.done, .nothingNeeded], "Wednesday's window was before the edit")
    }

    @Test func `a notice waits for a hook that is down, also through a new pod`() {
        let site = MaintenanceScenario([
            (.zero, .begin(.hooksDown)), (.hours(5), .restart(.killed, asNewPod: true)), (.days(1), .end(.hooksDown)),
        ]) { $0.traits.isPod = true }.play()
        #expect(site.notices.map(\.outcome?.result) == [.done])
    }

    // MARK: Failures and people

    @Test func `a bad patch stops after its canary, and nothing starts until a person has aborted the run`() {
        let site = MaintenanceScenario([(.zero, .begin(.badPatch)), (.days(1), .end(.badPatch)), (.days(9), .abort)])
            .play(
                weeks: 3
            )
        #expect(site.results == [.failed, .failed, .done] && site.patched == nodes)
        #expect(site.blockedNoticeCount("the patch is bad; out of service: node-a") == 2)
    }

    @Test func `a new pod names the commands that work without a journal`() {
        let site = MaintenanceScenario([(.zero, .begin(.badPatch)), (.days(1), .restart(.killed, asNewPod: true))]) {
            $0.traits.isPod = true
        }.play(weeks: 2)
        #expect(
            site.blockedNoticeCount(
                "`evenkeel resume --from-cluster`, or give it up with `evenkeel abort --from-cluster`"
            ) == 1
        )
    }

    @Test(arguments: [SimulatedIncident.killRun, .restart(.graceful), .restart(.killed), .restart(.killedAlone)])
    func `a run that ended with its process or service is continued`(incident: SimulatedIncident) {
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

    @Test func `a run that is still at work when the next window opens is stopped`() {
        let site = MaintenanceScenario { $0.traits.stepTime = .days(4) }.play(weeks: 2)
        #expect(site.run?.events.contains { $0.event == .stopRequested(by: .service, who: nil) } == true)
    }

    @Test func `after the closing a crashed run only finishes the node that is out`() {
        let site = MaintenanceScenario([(.minutes(1), .restart(.killed, after: .hours(3)))]).play()
        #expect(site.patched == ["node-a"] && site.cordoned.isEmpty && site.blockedNoticeCount("has broken off") == 1)
    }

    @Test func `a node that was cordoned without a word goes back to service`() {
        let site = MaintenanceScenario([(.seconds(25), .restart(.killed, after: .hours(3)))]).play()
        #expect(site.patched.isEmpty && site.cordoned.isEmpty && site.blockedNoticeCount("out of service: node-a") == 1)
    }

    @Test func `a pause of a waiting run holds through a new pod until a person resumes`() {
        let site = MaintenanceScenario([
            (.days(1), .pause), (.days(2), .restart(.killed, asNewPod: true)), (.days(9), .resume),
        ]) {
            $0.makeLong()
            $0.traits.isPod = true
        }.play(weeks: 3)
        #expect(
            site.results == [.partlyDone, .skipped, .partlyDone] && site.blockedNoticeCount("it was paused by ana") == 1
        )
    }

    @Test func `an abort ends its window, and the next one starts anew`() {
        let site = MaintenanceScenario([(.minutes(1), .pause), (.minutes(10), .abort)]).play(weeks: 2)
        #expect(site.results == [.partlyDone, .done] && site.outcomes[0].text.hasSuffix("was aborted"))
    }

    @Test(arguments: [(true, 5), (false, 1)])
    func `a run that an older release has stopped with its service is continued`(isAtWork: Bool, patched: Int) throws {
        var site = MaintenanceScenario().site
        site.advance(to: SimulatedMaintenanceWindow.start + .days(5))
        let terms = RunStartConditions(maintenance: "patches")
        try site.launch(.init(aim: .run(SimulatedMaintenanceEntry(), nodes: nodes), terms: terms, window: .saturday))
        while let next = site.nextMoment {
            site.advance(to: next)
            // Older releases recorded a signal as a person's pause.
            if site.process?.rollout.nodes["node-a"]?.stepsDone == 1 { site.askToStop(.signal) }
        }
        site.folderRecord = MaintenanceRecord()
        site.folderRecord?.wasRunning = isAtWork ? true : nil
        #expect(MaintenanceSimulation.play(site, for: .days(7)).patched.count == patched)
    }

    // MARK: Harmless failures

    @Test(arguments: [Duration.zero, .seconds(12)])
    func `a node whose mirror is away stays in service with a notice, and the next window does it`(from: Duration) {
        let site = MaintenanceScenario([(from, .begin(.mirrorAway)), (.days(1), .end(.mirrorAway))]).play(weeks: 2)
        #expect(site.results == [.partlyDone, .done] && site.outcomes.map(\.nodesLeft) == [1, 0])
        #expect(site.patched == ["node-a", "node-b", "node-d", "node-e", "node-c"])
        #expect(site.blockedNoticeCount("its mirror is away") == 1)
    }

    @Test func `a mirror that is away for weeks keeps no other node from a later patch`() {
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
    func `a node that still needs it after its turn gets a notice and no second turn`(isPod: Bool) {
        let site = MaintenanceScenario([(.zero, .begin(.stuckPackage))]) { $0.traits.isPod = isPod }.play()
        #expect(site.results == [.partlyDone] && site.patched.sorted() == nodes)
        #expect(site.blockedNoticeCount("node-c was not done: it still needs") == 1)
    }

    // MARK: Rounds

    @Test func `a pod does its own node last, and its next pod continues`() {
        let site = MaintenanceScenario { $0.traits.isPod = true }.play()
        #expect(site.patched == ["node-a", "node-c", "node-d", "node-e", "node-b"])
        #expect(site.results == [.done] && site.service.number == 2)
    }

    @Test func `a campaign is not done while nodes of its earlier windows need a newer patch`() {
        let site = MaintenanceScenario([(.days(10), .patch())]) { $0.makeLong() }.play(weeks: 5)
        #expect(site.results == [.partlyDone, .partlyDone, .partlyDone, .partlyDone, .done])
        #expect(site.needs["patches"] == [])
    }

    @Test func `without needed a round takes each node once, and the next window begins another`() {
        let site = MaintenanceScenario {
            $0.makeLong()
            $0.traits.asksNodes = false
        }.play(weeks: 4)
        #expect(site.results == [.partlyDone, .partlyDone, .done, .partlyDone] && site.patched == nodes + ["node-a"])
    }

    @Test func `a waiting run gives way only to an entry that has work, and its nodes keep their turn`() {
        let site = MaintenanceScenario([(.days(3), .patch("reboots"))]) {
            $0.makeLong()
            $0.traits.asksNodes = false
            $0.entries.append(SimulatedMaintenanceEntry(name: "reboots", window: .berlin))
        }.play(weeks: 2)
        #expect(site.patched == ["node-a"] + nodes + ["node-b"] + nodes)
    }

    @Test func `a run whose playbook has changed is given up, and planned anew`() {
        let site = MaintenanceScenario([(.days(1), .edit { $0.playbook += 1 })]) { $0.makeLong() }.play(weeks: 2)
        #expect(site.run?.playbook == 1 && site.patched == ["node-a", "node-b"])
    }
}
