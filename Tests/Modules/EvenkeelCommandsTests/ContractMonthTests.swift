import Foundation
import Simulation
import TestSupport
import Testing

extension EndToEndTests {
    /// A made-up November in Seoul, with 3 h without data. These are its outages:
    ///
    ///     10th  shop/web 14:03:10 for 25 min, shop/api 14:05:10 for 20 min, payments/gateway 14:10 for 35 min
    ///     18th  metrics-server 12:00 for 6 h, which has no objective; shop/api 16:00 for 9 min
    ///     20th  the probe of shop/web for 3 h less one second, while its pods are Ready
    ///     24th  shop/web 23:58:30 for 3 min
    ///     27th  payments/ledger for 10 min
    struct ContractMonthTests {
        private struct Site: CommandWorkspace { let scratch: ScratchFolder }

        private static let month = "report --state-dir site --month 2026-11 --time-zone Asia/Seoul"

        private func withMonth(_ body: (Site) async throws -> Void) async throws {
            try await ScratchFolder.with { scratch in
                let site = Site(scratch: scratch)
                try site.configure(
                    """
                    report: {customer: Hanbit Retail, vendor: Keel Systems}
                    objectives:
                      - {workload: shop/*, availability: 99.95%}
                      - {name: Payments, workload: payments/*, availability: 99.95%, appliesTo: each}
                      - {workload: data/postgres, availability: 99.99%}
                    """
                )
                try scratch.write(Project.text(of: "Tests/Fixtures/contract-month.jsonl"), to: "month")
                try await site.run("history import month --state-dir site")
                try await body(site)
            }
        }

        /// Each figure of the two pages, by its path in the JSON.
        private static var byHand: [String: Double] {
            let (month, observed): (Double, Double) = (30 * 86_400, 30 * 86_400 - 10_800)
            let probe = 10_799.0
            let incidents: [Double] = [2510, 540, probe, 180, 600]
            let down = incidents.reduce(0, +)
            let (web, api, gateway): (Double, Double, Double) = (1500 + probe + 180, 1200 + 540, 2100)
            var figures: [String: Double] = [:]
            func add(_ path: String, _ values: [String: Double]) {
                for (key, value) in values { figures["\(path).\(key)"] = value }
            }
            func up(_ down: Double, of time: Double) -> Double { 1 - down / time }
            add(
                "contracted.overall",
                ["secondsObserved": observed, "secondsUnobserved": 10_800, "coverage": observed / month]
            )
            add(
                "contracted.overall.measured",
                ["availability": up(down, of: observed), "secondsDown": down, "incidents": 5, "mttr": down / 5]
            )
            add(
                "contracted.overall.measured",
                ["secondsDownPlanned": 0, "incidentsPlanned": 0, "secondsLongest": probe]
            )
            add(
                "contracted.before.overall.measured",
                ["availability": up(300, of: month + 86_400), "secondsDown": 300, "incidents": 1, "mttr": 300]
            )
            for (index, seconds) in incidents.enumerated() {
                add("contracted.incidents.\(index)", ["seconds": seconds])
            }
            add("contracted.incidents.0.downtimes", ["0.seconds": 1500, "1.seconds": 1200, "2.seconds": gateway])
            for (day, seconds) in [10: 2510.0, 18: 540, 20: probe, 24: 90, 25: 90, 27: 600] {
                add("contracted.days.\(day - 1)", ["secondsDown": seconds])
            }
            add("contracted.days.14", ["secondsUnobserved": 10_800])
            let objectives: [(target: Double, workloads: Double, spent: Double)] = [
                (0.9995, 3, web + api), (0.9995, 1, gateway), (0.9999, 1, 0),
            ]
            for (index, (target, workloads, spent)) in objectives.enumerated() {
                let allowed = (1 - target) * workloads * month
                add("objectives.\(index)", ["target": target])
                add(
                    "objectives.\(index).measured",
                    [
                        "availability": up(spent, of: workloads * observed), "secondsSpent": spent,
                        "secondsAllowed": allowed,
                    ]
                )
            }
            add(
                "objectives.0.measured.workloads",
                ["0.availability": up(web, of: observed), "1.availability": up(api, of: observed)]
            )
            add("objectives.1.measured.workloads", ["0.availability": up(gateway, of: observed)])
            return figures
        }

        @Test func `every figure of the two pages equals a calculation by hand, and the shop has missed`() async throws
        {
            try await withMonth { site in
                let page = try await site.run("\(Self.month) -o html --no-appendix").prints("Keel Systems", "Payments")
                    .omits("metrics-server").output
                let shown = page.matches(of: /<data value="([^"]*)" data-[a-z]+="([^"]*)"/).map {
                    (path: String($0.2), value: Double($0.1) ?? .nan)
                }
                let expected = Self.byHand
                #expect(Set(shown.map(\.path)) == Set(expected.keys))
                // Durations are cut to milliseconds.
                for (path, value) in shown {
                    #expect(abs(value - expected[path, default: .nan]) <= (value > 1 ? 0.0011 : 1e-9), "\(path)")
                }
                try await site.run("\(Self.month) --all-workloads").prints(
                    "target was MISSED for shop/*, Payments",
                    "99.433 % up",
                    "INCIDENT (NO SLO)"
                )
            }
        }

        @Test func `the JSON, the CSV and the metrics have the verdict of the pages`() async throws {
            try await withMonth { site in
                let json = try await site.run("\(Self.month) -o json --all-workloads").json
                #expect(json.at("objectives.kept") == [false, false, true])
                #expect(json.at("overall.measured.secondsDown") == 35_689)
                try await site.run("\(Self.month) -o csv --table objectives").prints(
                    ",missed,99.816,missed,99.816,14219,"
                )
                let lines = try await site.run("\(Self.month) -o openmetrics").output.split(separator: "\n").filter {
                    $0.contains("shop/*")
                }
                #expect(lines.first { $0.hasPrefix("evenkeel_objective_met") }?.suffix(4) == " 0.0")
            }
        }

        @Test func `each --workload counts, and a wrong one among them is refused`() async throws {
            try await withMonth { site in
                let line = "\(Self.month) --workload 'shop/*' --workload 'payments/*' --workload data/postgres"
                try await site.run(line).prints("5 incidents", "target was MISSED for shop/*, Payments")
                try await site.run("\(line) --workload data/pg", exits: 64).complains(
                    "--workload data/pg matches no recorded workload"
                )
            }
        }

        @Test func `no format of a customer's report names a workload without an objective`() async throws {
            try await withMonth { site in
                for format in ["text", "json", "csv", "csv --table outages", "html", "markdown", "openmetrics"] {
                    try await site.run("\(Self.month) -o \(format)").prints("shop").omits("metrics-server")
                    try await site.run("\(Self.month) -o \(format) --all-workloads").prints("metrics-server")
                }
            }
        }

        @Test func `a note on an incident inside and outside the contract gives a warning`() async throws {
            try await withMonth { site in
                try await site.run("history note 20261118-030000 --state-dir site --excluded").says(
                    "a mix of workloads with and without an SLO"
                )
            }
        }

        @Test(arguments: ["20261118-030000 --workload shop/api", "20261118-070000"])
        func `a note belongs to the outage that it names`(incident: String) async throws {
            try await withMonth { site in
                try await site.run(
                    "history note \(incident) --state-dir site --cause 'Not pushed' --action 'Pushed it'"
                )
                try await site.run("\(Self.month) -o markdown --no-appendix").prints(
                    "| 9 min | shop/api | Not pushed (",
                    "action taken: Pushed it"
                )
                try await site.run("\(Self.month) -o markdown --workload '*'").prints(
                    "kube-system/metrics-server: Out of memory; shop/api: Not pushed"
                )
            }
        }
    }
}
