import Availability
import ClusterModel
import Config
import Foundation
import Support
import TestServers
import Testing

@testable import Monitoring

extension EndToEndTests {
    /// Tests reports that query Prometheus, with a stub web server.
    struct PrometheusSourceTests {
        private static let start: Int64 = 1_795_000_000
        private static let window = TimeRange(
            from: Instant(milliseconds: start * 1000),
            to: Instant(milliseconds: (start + 600) * 1000)
        )

        private static func probe(_ server: String) -> AvailabilityProbeSettings {
            let target = AvailabilityProbeSettings.ProbeMethod.prometheus(query: "up + 0", server: server, atLeast: 1)
            return AvailabilityProbeSettings(workload: "shop/web", name: "up", target: target, interval: .seconds(15))
        }

        private static func matrix(_ series: [[(Int64, String)]]) -> String {
            let all = series.map { points in
                let values = points.map { "[\(start + $0.0),\"\($0.1)\"]" }.joined(separator: ",")
                return #"{"metric":{"pod":"x"},"values":[\#(values)]}"#
            }
            return #"{"status":"success","data":{"resultType":"matrix","result":[\#(all.joined(separator: ","))]}}"#
        }

        @Test
        func `a sample holds until the next, the lowest series counts, and gaps are unobserved`()
            async throws
        {
            try await TestWebServer.serve { web in
                let first: [(Int64, String)] = [
                    (0, "1"), (15, "1"), (30, "0"), (45, "0"), (60, "1"), (300, "1"), (315, "1"),
                ]
                let second: [(Int64, String)] = [(60, "NaN"), (75, "1"), (90, "1")]
                web.answer(Self.matrix([first, second]))
                let record = try #require(
                    try await PrometheusHistoryReader(commandLineProbes: [Self.probe(web.url)]).records(in: Self.window)
                        .first
                )
                #expect(record.id.source == "prometheus" && record.counts == nil)
                #expect(record.timeline.observedPeriods(in: Self.window).duration == .seconds(90 + 15))
                #expect(record.timeline.downPeriods(in: Self.window).duration == .seconds(30))
            }
        }

        @Test func `a rejected query, a non-Prometheus server and an unreachable server each cause an error`()
            async throws
        {
            try await TestWebServer.serve { web in
                web.answer(#"{"status":"error","errorType":"bad_data","error":"parse error"}"#)
                await Self.expect("parse error", asking: Self.probe(web.url))
                web.answer("<html>")
                await Self.expect("did not return a Prometheus API response", asking: Self.probe(web.url))
            }
            let unreachable = Self.probe("http://127.0.0.1:1")
            await Self.expect("refused the connection", asking: unreachable)
            // If a Prometheus from the settings is unreachable, the report is made without it.
            #expect(try await PrometheusHistoryReader(configuredProbes: [unreachable]).records(in: Self.window).isEmpty)
        }

        private static func expect(_ text: String, asking probe: AvailabilityProbeSettings) async {
            await #expect {
                _ = try await PrometheusHistoryReader(commandLineProbes: [probe]).records(in: window)
            } throws: { ($0 as? UserError).map { "\($0)".contains(text) } ?? false }
        }
    }
}
