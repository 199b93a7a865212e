package import Availability
import ClusterModel
package import Config
import Foundation
import HTTP
import Support

/// Reads the past availability of workloads from Prometheus, with range queries.
package struct PrometheusHistoryReader: Sendable {
    /// The Prometheus queries of the probes in the settings. If such a query fails, it is reported and skipped.
    private let configuredProbes: [AvailabilityProbeSettings]
    /// The Prometheus queries of the probes from the command line. If such a query fails, an error is thrown.
    package var commandLineProbes: [AvailabilityProbeSettings]
    private let authorities: String?
    private let warn: @Sendable (String) -> Void

    /// Stays below the limit of Prometheus, which returns at most 11,000 points per query.
    private static let maxPointsPerQuery: Int64 = 10_000
    private static let timeout = Duration.seconds(30)

    /// Creates a reader for the given Prometheus queries.
    ///
    /// - Parameters:
    ///   - authorities: a file of CA certificates to trust in addition to the system's.
    ///   - warn: called with a message for each query that is skipped or has no data.
    package init(
        configuredProbes: [AvailabilityProbeSettings] = [],
        commandLineProbes: [AvailabilityProbeSettings] = [],
        authorities: String? = nil,
        warn: @escaping @Sendable (String) -> Void = { _ in }
    ) {
        self.configuredProbes = configuredProbes
        self.commandLineProbes = commandLineProbes
        self.authorities = authorities
        self.warn = warn
    }

    /// Runs all Prometheus queries for the period `window`, and returns one availability record for each query.
    ///
    /// - Throws: `UserError` if a query from the command line fails.
    package func records(in window: TimeRange) async throws -> [ProbeMeasurements] {
        var records: [ProbeMeasurements] = []
        for probe in commandLineProbes { records.append(try await record(probe, window)) }
        for probe in configuredProbes {
            do { records.append(try await record(probe, window)) } catch let error as UserError {
                warn("\(probe.workload): skipped: \(error)")
            }
        }
        return records
    }

    private func record(_ probe: AvailabilityProbeSettings, _ window: TimeRange) async throws -> ProbeMeasurements {
        guard case .prometheus(let query, let server, let threshold) = probe.target else {
            return ProbeMeasurements(ProbeID(probe), sources: [])
        }
        var fold = ProbeTimelineBuilder(every: probe.interval)
        var isEmpty = true
        let step = probe.interval.milliseconds
        // Round the start time up to a multiple of the query's step, so that the same query always gives the same
        // result.
        var start = (window.start.milliseconds + step - 1) / step * step
        while start < window.end.milliseconds {
            let end = min(start + (Self.maxPointsPerQuery - 1) * step, window.end.milliseconds - 1)
            for point in try await points(query, server, from: start, to: end, step: step) {
                isEmpty = false
                let isUp = point.lowest >= threshold
                fold.add(isUp ? .good(.zero) : .failed, at: Instant(milliseconds: point.at))
            }
            start += Self.maxPointsPerQuery * step
        }
        if isEmpty {
            warn(
                """
                \(probe.workload): the query `\(query)` returned no data for this period; check its metric and label \
                names
                """
            )
        }
        return ProbeMeasurements(ProbeID(probe), sources: [fold.changes()])
    }

    private func points(
        _ query: String,
        _ server: String,
        from start: Int64,
        to end: Int64,
        step: Int64
    ) async throws -> [(at: Int64, lowest: Double)] {
        let displayURL = server.urlWithoutSecrets
        var parts = URLComponents(string: server + "/api/v1/query_range")
        parts?.queryItems = [
            URLQueryItem(name: "query", value: query), URLQueryItem(name: "start", value: "\(Double(start) / 1000)"),
            URLQueryItem(name: "end", value: "\(Double(end) / 1000)"),
            URLQueryItem(name: "step", value: "\(Double(step) / 1000)"),
        ]
        // Escape plus signs in the URL's query. Prometheus would otherwise read them as spaces.
        guard let url = parts?.string?.replacing("+", with: "%2B") else {
            throw UserError("`\(displayURL)` is not a valid URL: use the form http://prometheus:9090")
        }
        let (status, body) = try await fetch(url, server)
        guard let document = tryOrLog({ try JSONDecoder().decode(RangeResponse.self, from: body) }) else {
            throw UserError("\(displayURL) did not return a Prometheus API response (HTTP \(status)); check the URL")
        }
        guard let data = document.data else {
            throw UserError("\(displayURL): \(document.error ?? "returned \(status)"); fix the query `\(query)`")
        }
        return data.lowest
    }

    private func fetch(_ url: String, _ server: String) async throws -> (Int, Data) {
        do {
            let client = HTTPClient(.forQueries(extraCAFile: authorities))
            let label = HTTPRequestLogDescription("prometheus", path: "/api/v1/query_range")
            let request = HTTPRequest(.GET, url, timeout: Self.timeout, logLabel: label)
            let response = try await client.send(request, maxResponseBytes: 1 << 26)
            return (response.status, Data(response.bytes))
        } catch is CancellationError {
            throw CancellationError()
        } catch {
            let reason =
                ConnectionErrorMessage(error, to: server).map { "\($0)" } ?? "\(server.urlWithoutSecrets): \(error)"
            throw UserError("\(reason); check the Prometheus URL")
        }
    }
}

extension PrometheusHistoryReader {
    /// The response to a range query (Prometheus HTTP API, `/api/v1/query_range`): a matrix.
    private struct RangeResponse: Decodable {
        var data: Matrix?
        var error: String?
    }

    private struct Matrix: Decodable {
        var result: [Series]

        /// The lowest value of all series at each timestamp. NaN is ignored: a success ratio is NaN when there are no
        /// requests.
        var lowest: [(at: Int64, lowest: Double)] {
            var lowest: [Int64: Double] = [:]
            for value in result.flatMap(\.values) where !value.value.isNaN {
                lowest[value.at] = min(lowest[value.at] ?? .infinity, value.value)
            }
            return lowest.sorted { $0.key < $1.key }.map { ($0.key, $0.value) }
        }
    }

    private struct Series: Decodable {
        var values: [Sample]
    }

    /// A sample in the form `[ seconds, "value" ]`.
    private struct Sample: Decodable {
        var at: Int64
        var value: Double

        init(from decoder: any Decoder) throws {
            var list = try decoder.unkeyedContainer()
            at = Int64((try list.decode(Double.self) * 1000).rounded())
            value = Double(try list.decode(String.self)) ?? .nan
        }
    }
}
