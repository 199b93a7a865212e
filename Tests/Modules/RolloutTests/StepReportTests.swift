import ClusterModel
import Rollout
import Testing

/// Tests the message for a failed step.
struct StepReportTests {
    private func failureMessage(_ output: String) -> String {
        PlaybookStepResult(name: "upgrade", outcome: .failed, output: output, failure: "exit status 1").failureMessage
            .description
    }

    @Test func `the message of a failed step has the last line of its output`() {
        #expect(failureMessage("copying\nno space left\n \n") == "step “upgrade”: exit status 1: no space left")
        #expect(failureMessage("") == "step “upgrade”: exit status 1")
    }

    /// The output is in the format of kubeadm.
    @Test func `a line marked as an error is preferred over the hint after it`() {
        let hint = "To see the stack trace of this error execute with --v=5 or higher"
        let preflight = """
            [preflight] Some fatal errors occurred:
            \t[ERROR CoreDNSUnsupportedPlugins]: there are unsupported plugins
            [preflight] If you know what you are doing, you can make a check non-fatal
            error: error execution phase preflight: preflight checks failed
            \(hint)
            """
        #expect(
            failureMessage(preflight).hasSuffix(": [ERROR CoreDNSUnsupportedPlugins]: there are unsupported plugins")
        )
        #expect(failureMessage("error: timed out\n\(hint)") == "step “upgrade”: exit status 1: error: timed out")
    }
}
