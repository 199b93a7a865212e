import Foundation
import Testing

extension EndToEndTests {
    /// The screens on a real terminal, which tmux plays.
    @Suite(.enabled(if: ProcessInfo.processInfo.environment["EVENKEEL_PROGRAMS"] != nil))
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
                // The table below the lines is gone in the end: only that of the report is left.
                #expect(run.count { $0.hasPrefix("NODE ") } == 1)
                #expect(try await Self.show("status", width, site).first?.hasPrefix("DONE") == true)
                #expect(try await Self.show("report", width, site).contains("3 workloads stayed healthy"))
            }
        }

        /// Types a command, and reads the screen once it has ended.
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
            // A terminal breaks what is too long for it.
            #expect(try site.scratch.text("screen") == site.scratch.text("unwrapped"), "\(width) columns: \(command)")
            return site.scratch.lines("screen")
        }
    }
}
