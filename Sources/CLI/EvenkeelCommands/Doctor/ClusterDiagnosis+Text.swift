import BackendAPI
import ClusterModel
import Operations

extension ClusterDiagnosis {
    var text: String {
        let counts = Severity.allCases.map { severity in findings.count { $0.severity == severity } }
        let server = version.map { "\(system) \($0)" } ?? system
        let checks = checksPassed > 0 ? "; \(checksPassed) API server health checks pass" : ""
        let head = "\(server), \(Self.count(nodes, "node")), \(Self.count(pods, terms.pod))\(checks)"
        let lines = findings.map { entry in
            let subject = entry.subject.isEmpty ? "" : "\(entry.subject): "
            let scope = entry.severity == .broken && entry.concernsOnlyUpgrade ? "(upgrades only) " : ""
            return "  \(entry.severity.rawValue.uppercased())  \(scope)\(subject)\(entry.message) [\(entry.check)]\n"
                + "          fix: \(entry.fix)"
        }
        let verdict =
            findings.isEmpty
            ? "No problems found."
            : "\(counts[0]) broken, \(Self.count(counts[1], "warning")), \(Self.count(counts[2], "note"))."
        return ([head] + notes + lines + [verdict] + upgradeOnlyLines).joined(separator: "\n")
    }

    private var upgradeOnlyLines: [String] {
        isBroken && !blocksMaintenance
            ? ["These problems affect only the next minor upgrade, so they do not block patches or reboots."] : []
    }
}
