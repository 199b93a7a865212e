/// A probe that repeatedly checks a workload's availability from outside.
package struct AvailabilityProbeSettings: Hashable, Sendable {
    package enum ProbeMethod: Hashable, Sendable {
        /// The URL answers with one of these statuses and, if `body` is set, with that text in the body.
        case http(url: String, statuses: ClosedRange<Int>, body: String?)
        /// The port accepts a TCP connection.
        case tcp(host: String, port: Int)
        /// The command exits with 0. It runs in `/bin/sh`.
        case command(String)
        /// The workload is available if every value of the query result is at least `atLeast`. Evenkeel runs this
        /// Prometheus query when it creates a report.
        case prometheus(query: String, server: String, atLeast: Double)
        /// The cluster's API server reports that it is ready.
        case api
    }

    /// The API server probe. Every run and every `evenkeel watch` includes it automatically.
    package static let controlPlane = AvailabilityProbeSettings(
        workload: "kube-system/control-plane",
        name: "API",
        target: .api,
        interval: .seconds(1),
        timeout: .seconds(4)
    )

    /// The workload whose availability the probe measures, as `NAMESPACE/NAME`.
    package var workload: String
    package var name: String
    package var target: ProbeMethod
    package var interval: Duration
    /// The timeout for one check. A check that takes longer counts as failed.
    package var timeout: Duration
    /// The node that sends the probe's requests. Evenkeel reaches this node over SSH. If nil, the computer that runs
    /// Evenkeel sends the requests.
    package var via: String?

    package init(
        workload: String,
        name: String,
        target: ProbeMethod,
        interval: Duration = .seconds(1),
        timeout: Duration = .seconds(2),
        via: String? = nil
    ) {
        self.workload = workload
        self.name = name
        self.target = target
        self.interval = interval
        self.timeout = timeout
        self.via = via
    }

    /// False only for a Prometheus query, whose results Evenkeel reads later for a report.
    package var isSentByEvenkeel: Bool { if case .prometheus = target { false } else { true } }

    /// The kind of probe: `http`, `tcp`, `command`, `prometheus` or `api`.
    package var kindName: String {
        switch target {
        case .http: "http"
        case .tcp: "tcp"
        case .command: "command"
        case .prometheus: "prometheus"
        case .api: "api"
        }
    }
}
