import Foundation
import Simulation
import TestSupport
import Testing

extension EndToEndTests {
    /// Tests `evenkeel watch` and `evenkeel report` with a real Prometheus.
    @Suite(.enabled(if: ProcessInfo.processInfo.environment["EVENKEEL_PROGRAMS"] == "1", "in the slow test programs"))
    struct PrometheusScrapeTests {
        /// Starts a Prometheus that scrapes one target every second.
        private func scraper(of target: String, at address: String, in scratch: ScratchFolder) throws -> ChildProcess {
            let job = "{job_name: evenkeel, static_configs: [{targets: [\"\(target)\"]}]}"
            try scratch.write("global: {scrape_interval: 1s}\nscrape_configs: [\(job)]\n", to: "prometheus.yml")
            let options = "--config.file=prometheus.yml --storage.tsdb.path=tsdb --web.listen-address=\(address)"
            let script = "cd \(scratch.folder) && exec prometheus \(options) 2>/dev/null"
            return try ChildProcess("/bin/sh", ["-c", script])
        }

        @Test func `each query of the dashboard gets data after an outage and a failed run`() async throws {
            let dashboard = try Project.text(of: "packaging/monitoring/grafana-dashboard.json")
            let expressions = try dashboard.matches(of: /"expr": ("(?:[^"\\]|\\.)*")/).map {
                try JSONDecoder().decode(String.self, from: Data($0.1.utf8)).replacing("$cluster", with: "practice")
            }
            try #require(expressions.count >= 15)
            // These are the conditions of two alerts, and the query that lists the clusters.
            let others = [
                "evenkeel_last_run_needs_person == 1", "evenkeel_node_cordoned_timestamp_seconds",
                #"evenkeel_period_seconds{cluster="practice"}"#,
            ]
            let nowhere = FakePodTemplate(spec: ["nodeSelector": ["pool": "none"]])
            let cluster = SSHClusterFixture.cluster().adding([.deployment("shop", "stuck", replicas: 1, pod: nowhere)])
            try await SSHClusterFixture.with(script: "exit 1", cluster: cluster) { site in
                try site.configure("objectives: [{workload: shop/stuck, availability: 99.99%}]")
                try site.scratch.write((expressions + others).joined(separator: "\n") + "\n", to: "queries")
                let (metrics, own) = ("127.0.0.1:\(FreePort.take())", "127.0.0.1:\(FreePort.take())")
                let prometheus = try scraper(of: metrics, at: own, in: site.scratch)
                defer { prometheus.terminate() }
                try await site.plan()
                let watch = "watch --config evenkeel.yaml --state-dir state --metrics-listen \(metrics)"
                let result = try await site.tool.run(watch.unwrapped) { line in
                    guard line.contains("watching") else { return false }
                    try await site.run("run plan.json --state-dir state", exits: nil)
                    try await site.shell(
                        """
                        end=$(($(date +%s) + 60))
                        while read -r query; do
                          until promtool query instant http://\(own) "$query" 2>&1 | grep -q '=> [-0-9]'; do
                            [ "$(date +%s)" -lt $end ] || { echo "no data: $query"; exit 1; }
                          done
                        done <queries
                        """
                    )
                    return true
                }
                result.ends(.signaled(9))
            }
        }

        @Test func `Prometheus scrapes watchers that are killed, and a report uses its data`() async throws {
            try await SSHClusterFixture.with { site in
                let (metrics, own) = ("127.0.0.1:\(FreePort.take())", "127.0.0.1:\(FreePort.take())")
                let prometheus = try scraper(of: metrics, at: own, in: site.scratch)
                defer { prometheus.terminate() }
                func wait(for query: String, toBe value: Int) async throws {
                    let ask = "promtool query instant http://\(own) \(query) | grep -q '=> \(value) '"
                    try await site.shell("for attempt in $(seq 2000); do \(ask) && exit; done")
                }
                var lived = Duration.zero
                for _ in 0..<2 {
                    let watch = "watch --config evenkeel.yaml --state-dir state --metrics-listen \(metrics)"
                    let result = try await site.tool.run(watch.unwrapped) { line in
                        guard line.contains("watching") else { return false }
                        let begin = ContinuousClock.now
                        try await wait(for: "up", toBe: 1)
                        try await wait(for: "evenkeel_period_seconds", toBe: 2_592_000)
                        // Kill the watcher only after it has recorded some observed time.
                        try await wait(for: "evenkeel_node_availability_ratio", toBe: 1)
                        lived += ContinuousClock.now - begin
                        return true
                    }
                    result.ends(.signaled(9))
                    try await wait(for: "up", toBe: 0)
                }

                try site.configure(
                    "probes: [{workload: shop/web, prometheus: up, server: \"http://\(own)\", every: 1s}]"
                )
                let report = "report --state-dir state --last 1h --output"
                let facts = try await site.run("\(report) json").json
                // The time before and after the watchers is unobserved, and no observed second counts twice.
                #expect(facts.at("observation.gaps").items.count >= 2)
                let observed = facts.at("observation.secondsObserved").doubleOrNaN
                #expect(0 < observed && observed <= lived / .seconds(1) + 1)
                let probe = try #require(facts.at("probes").items.first)
                #expect(probe.at("source") == "prometheus" && probe.at("figures.outages").doubleOrNaN > 0)
                let down = probe.at("figures.secondsDown").doubleOrNaN
                #expect(0 < down && down < probe.at("figures.secondsObserved").doubleOrNaN)
                // Use a constant query, because the query step of 15 s is longer than this whole test.
                try await site.run("\(report) text --prometheus http://\(own) --query shop/cart=vector(0)")
                    .prints("shop/cart")
                try site.scratch.write(try await site.run("\(report) openmetrics").output, to: "report.prom")
                try await site.shell("promtool check metrics < report.prom")
            }
        }
    }
}
