/// The calendar of a customer in 2027: one night a month across both changes of summer time, and two freezes.
package enum CustomerYear {
    private static let window = "last Sun 01:30-04:30 Europe/Berlin"

    package static let settings = """
        windows: [\(window)]
        freezes:
          - {from: 2027-02-20, to: 2027-02-28, reason: audit}
          - {from: 2027-12-01, to: 2028-01-06, reason: year end}
        """

    /// The nights as python-dateutil calculates them. The freezes cover those of February and December.
    package static func nights<Time: Comparable>(
        parsedBy parse: (String) -> Time?
    ) throws -> [(time: Range<Time>, isFrozen: Bool)] {
        let lines = try Project.text(of: "Tests/Fixtures/Calendar/openings.txt").split(separator: "\n")
        let spans = lines.filter { $0.hasPrefix(window) }.flatMap {
            $0.dropFirst(window.count + 1).split(separator: " ")
        }
        return spans.prefix(12).enumerated().map { month, span in
            let ends = span.split(separator: "/").compactMap { parse($0 + ":00Z") }
            return (ends[0]..<ends[1], month == 1 || month == 11)
        }
    }
}
