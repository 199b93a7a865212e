import KubernetesReleases
package import NodeAPI

/// The result of a playbook's preflight checks on one node. These checks run before any node is drained.
package struct PlaybookPreflightResult: Hashable, Sendable {
    package struct Finding: Hashable, Sendable {
        package enum Kind: String, Sendable {
            /// The playbook would fail on this node, or would discard something on the node, such as a setting.
            case problem
            /// The check could not determine a result.
            case unknown
            case warning
        }

        package var kind: Kind
        /// The finding's identifier, without spaces. A user names it to accept the finding and continue anyway.
        package var code: String
        package var text: String
        package var fix: String

        package init(_ kind: Kind, code: String, _ text: String, fix: String) {
            let words = code.split(whereSeparator: \.isWhitespace)
            (self.kind, self.code, self.text, self.fix) = (kind, words.joined(separator: "-"), text, fix)
        }
    }

    /// A file or a container image that the maintenance needs.
    package struct RequiredArtifact: Hashable, Sendable {
        package enum Kind: String, Sendable {
            case file, image
        }

        package var kind: Kind
        package var name: String
        /// The target version of the upgrade that needs this file or image. Empty if the maintenance is not an upgrade.
        package var version: String
        package var isPresent: Bool
    }

    /// The findings of the checks. In an upgrade through several minor versions, a finding that occurs for more than
    /// one version is listed once.
    package private(set) var findings: [Finding] = []
    /// The names, patterns and advisories of the playbook's inputs that match nothing on this machine.
    fileprivate var unmatched: [Finding] = []
    package private(set) var items: [RequiredArtifact] = []
    /// True if the playbook's `needed` script reported that there is nothing to do. The remaining checks were skipped.
    package var needsNoMaintenance: Bool { !observation.needsMaintenance }
    /// What the machine has told for its method, and for the estimate of the run's length.
    package var observation = MachineObservation()
    private var inputDigests: [String] = []

    /// The digests of what the checks have read. Nil unless all have passed, because a waiver can expire.
    package var passedInputs: [String]? {
        let hasPassed = findings.allSatisfy { $0.kind == .warning } && items.allSatisfy(\.isPresent)
        return hasPassed && !inputDigests.isEmpty ? inputDigests : nil
    }

    package init(_ findings: Finding...) { self.findings = findings }

    /// The first names of built-in checks that were renamed. Users' waivers name a check by them.
    private static let originalCheckNames = [
        "the machine is ready for a reboot": "the machine comes back from a reboot"
    ]

    /// The code of the finding for a check that fails without a report.
    static func code(ofCheck name: String) -> String { originalCheckNames[name] ?? name }

    mutating func add(_ finding: Finding) {
        if !findings.contains(finding) { findings.append(finding) }
    }

    /// Parses the output of a preflight script. The script prints its findings with the functions of
    /// `library/preflight.sh`.
    ///
    /// - Returns: `hasObstacle` is true if a finding blocks the maintenance. `lastLine` is the last line of the
    ///   script's other output.
    mutating func parse(_ output: String, version: String) -> (hasObstacle: Bool, lastLine: String?) {
        var (hasObstacle, lastLine) = (false, String?.none)
        for line in output.split(whereSeparator: \.isNewline) where !line.allSatisfy(\.isWhitespace) {
            // The script might report a finding with too few arguments. Fill the missing fields with empty strings, so
            // that the finding is still recorded.
            let fields =
                line.split(separator: "\t", omittingEmptySubsequences: false).map(String.init) + ["", "", "", ""]
            if fields[0] != "evenkeel-check" {
                lastLine = String(line.prefix(Self.maxLength))
            } else if let kind = Finding.Kind(rawValue: fields[1]) {
                let code = fields[2].isEmpty ? "unnamed" : fields[2]
                let text = fields[3].isEmpty ? fields[2] : fields[3]
                let fix = fields[4].isEmpty ? Self.defaultFix : fields[4]
                add(
                    Finding(
                        kind,
                        code: code,
                        String(text.prefix(Self.maxLength)),
                        fix: String(fix.prefix(Self.maxLength))
                    )
                )
                hasObstacle = hasObstacle || kind != .warning
            } else if fields[1] == "unmatched" {
                unmatched.append(Finding(.problem, code: fields[2], fields[3], fix: fields[4]))
            } else if fields[1] == "settings" {
                for finding in Self.lostSettings(in: fields[2]) { add(finding) }
            } else if ["update", "updates", "irreversible"].contains(fields[1]) {
                observation.readUpdates(fields[1], Array(fields[2...]))
            } else if fields[1] == "inputs" {
                inputDigests.append(fields[2])
            } else if fields[1] == "kexec" {
                observation.readKexec(Array(fields[2...]))
            } else if let kind = RequiredArtifact.Kind(rawValue: fields[1]) {
                let item = RequiredArtifact(
                    kind: kind,
                    name: fields[2],
                    version: version,
                    isPresent: fields[3] == "present"
                )
                if !items.contains(item) { items.append(item) }
                hasObstacle = hasObstacle || !item.isPresent
            }
        }
        return (hasObstacle, lastLine)
    }

    private static func lostSettings(in json: String) -> [Finding] {
        guard let check = KeptSettingsCheck(json: json) else {
            let text =
                """
                could not check whether kubeadm would discard local configuration changes during the upgrade, because \
                the check returned incomplete output
                """
            return [
                Finding(
                    .unknown,
                    code: "kubeadm/settings",
                    text,
                    fix: "run `evenkeel doctor --ssh` to find the cause, then plan again"
                )
            ]
        }
        return check.findings().map {
            Finding(!$0.isCertain ? .unknown : $0.isObstacle ? .problem : .warning, code: $0.code, $0.text, fix: $0.fix)
        }
    }

    static let defaultFix = "investigate this failure on the node, then retry"
    /// The maximum length, in characters, of a text from a preflight script. Longer texts are cut.
    private static let maxLength = 2_000
}

extension [String: PlaybookPreflightResult] {
    /// Machines have different packages, so a selection is a problem only if it matches nothing on any of them.
    package var refusingUnmatchedSelection: Self {
        let listed = values.filter { $0.observation.packages != nil }
        return mapValues { result in
            var result = result
            for finding in result.unmatched where listed.allSatisfy({ $0.unmatched.contains(finding) }) {
                result.add(finding)
                result.observation.needsMaintenance = true
            }
            return result
        }
    }
}
