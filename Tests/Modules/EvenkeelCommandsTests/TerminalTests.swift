import Foundation
import Testing

extension EndToEndTests {
    /// Tests the output on a real terminal, provided by tmux.
    @Suite(.enabled(if: ProcessInfo.processInfo.environment["EVENKEEL_PROGRAMS"] != nil, "in the slow test programs"))
    struct TerminalTests {
        @Test(arguments: [80, 100, 200])
        func `plan, run, status and report fit the screen, and a run erases its progress table`(width: Int) async throws
        {
            try await SSHClusterFixture.with { site in
                let plan = try await Self.show(
                    "plan maintenance \(SSHClusterFixture.selection) --save plan.json",
                    width,
                    site
                )
                #expect(plan.first?.hasPrefix("OK  All 4 selected nodes can be maintained.") == true, "\(plan)")
                let run = try await Self.show("run plan.json", width, site)
                #expect(run.contains { $0.contains("back in service") })
                // The live progress table is erased at the end. Only the table of the report remains.
                #expect(run.count { $0.hasPrefix("NODE ") } == 1)
                #expect(try await Self.show("status", width, site).first?.hasPrefix("DONE") == true)
                #expect(try await Self.show("report", width, site).contains("3 workloads stayed healthy"))
            }
        }

        /// Runs a command in tmux, and returns the screen contents after the command has ended.
        private static func show(_ command: String, _ width: Int, _ site: SSHClusterFixture) async throws -> [String] {
            try site.scratch.write("exec env -u NO_COLOR \"$1\" \(command)\n", to: "typed")
            let script = #"""
                screen() { tmux -S screen.socket "$@"; }
                screen -f /dev/null new-session -d -x \#(width) -y 300 "sh typed '$0'; tmux wait-for -S over; cat"
                screen wait-for over
                screen capture-pane -p | sed 's/ *$//' > screen
                screen capture-pane -p -J | sed 's/ *$//' > unwrapped
                screen kill-server
                """#
            try await site.shell(script)
            // The two captures differ if the terminal had to wrap a line.
            #expect(try site.scratch.text("screen") == site.scratch.text("unwrapped"), "\(width) columns: \(command)")
            return site.scratch.lines("screen")
        }
    }
}
