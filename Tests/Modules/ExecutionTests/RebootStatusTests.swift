import ClusterModel
import Testing

@testable import Execution

struct RebootStatusTests {
    @Test func `a step says that its machine is away, from the reboot until its next script`() throws {
        let (steps, now) = (RunningStepTracker(), Instant(milliseconds: 0))
        func text() throws -> String { try #require(steps.runningStep(on: "a")).text(at: now).description }
        steps.begin("boot", on: "a", at: now)
        steps.recordReboot(of: "a")
        #expect(try text().hasSuffix("the machine is not back from its reboot yet"))
        steps.record(.script(limit: .seconds(60), output: { "" }), on: "a", at: now)
        #expect(try !text().contains("not back"))
    }
}
