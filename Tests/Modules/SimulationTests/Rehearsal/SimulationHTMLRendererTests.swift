import ClusterModel
import Reporting
import TestSupport
import Testing

@testable import Simulation

struct SimulationHTMLRendererTests {
    @Test func `a share of runs is rounded down to a whole percent`() {
        for percent in 0...100 { #expect(SimulationTextRenderer.percent(Double(percent) / 100) == "\(percent) %") }
        #expect(SimulationTextRenderer.percent(0.9999) == "99 %" && SimulationTextRenderer.percent(0.579) == "57 %")
        #expect(SimulationTextRenderer.percent(0.009) == "less than 1 %")
    }

    @Test func `the page has both charts and needs no network`() async {
        let rehearsal = ShopCluster.rehearsal(rates: FaultProbabilities())
        let runs = await rehearsal.simulateRuns(20)
        let report = SimulationReport(
            rehearsal,
            runs,
            window: 3600,
            badUpdate: await rehearsal.simulateBadUpdate(runs: 2)
        )
        let time: LocalizableMessage =
            "Estimated times: \("30 s to 3 min") per round of evictions, \("2 min") per node for the playbook, "
            + "and \("10 s") for workloads to recover after a wave\("")."
        let textRenderer = SimulationTextRenderer(
            report,
            planPath: "a<b>.json",
            command: "evenkeel rehearse a<b>.json",
            assumptions: [time, FaultProbabilities().summaryText].joined(separator: " "),
            width: 100,
            usesColor: false
        )
        let page = SimulationHTMLRenderer(textRenderer, runs, of: rehearsal).text
        #expect(page.contains("a&lt;b&gt;.json") && !page.contains("a<b>"))
        #expect(!page.contains("http:") && !page.contains("https:") && !page.contains("<script"))
        let korean = SimulationHTMLRenderer(textRenderer, runs, of: rehearsal, language: .ko).text
        #expect(korean.contains("축출 한 차례 30초~3분") && korean.contains("(이동 기준)"))
        #expect(
            UntranslatedWordFinder.english(in: korean, names: ["node", "service", "evenkeel", "plan", "canary"]).isEmpty
        )
        #expect(page.contains("window closes") && page.contains("node-1: work"))
    }
}
