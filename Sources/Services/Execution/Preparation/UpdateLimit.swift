package import PlanModel

/// Tells `library/updates.sh` which package versions a machine may get.
package enum UpdateLimit: Sendable {
    /// The machine gets these updates, and no others.
    case exact([PackageUpdate])
    /// The machine gets each ``PackageUpdate/target`` that it can, and the newest version of all other packages.
    case preferred([String])
    /// Like ``preferred(_:)``, but all other packages stay as they are.
    case tested([String])

    /// This many lines stay far below the maximum size of a variable.
    private static let linesPerVariable = 400

    package var variables: [String: String] {
        let (mode, lines) =
            switch self {
            case .exact(let updates): ("exact", updates.map { "\($0.target) \($0.from ?? "-")" })
            case .preferred(let targets): ("preferred", targets)
            case .tested(let targets): ("tested", targets)
            }
        var variables = ["EVENKEEL_UPDATES": mode]
        for (part, start) in stride(from: 0, to: lines.count, by: Self.linesPerVariable).enumerated() {
            variables["EVENKEEL_UPDATES_\(part)"] = lines[start...].prefix(Self.linesPerVariable).joined(
                separator: "\n"
            )
        }
        return variables
    }
}
