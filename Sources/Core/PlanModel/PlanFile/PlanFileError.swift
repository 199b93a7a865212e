/// Why a file is not a valid plan.
package enum PlanFileError: Error, Hashable, Sendable, CustomStringConvertible {
    /// The file is another kind of document.
    case kind(apiVersion: String?, kind: String?)
    /// The value at this path in the file is invalid.
    case value(at: String, found: String, expected: String)
    case duplicateWave(Int)

    package var description: String {
        switch self {
        case .kind(let apiVersion, let kind):
            "expected a plan, but found \(Self.name(apiVersion, kind)); use a file written by `evenkeel plan --save` "
                + "(apiVersion evenkeel/v1, kind Plan)"
        case .value(let path, let found, let expected):
            """
            \(path) has the invalid value "\(found)" (expected \(expected)); recreate the plan with `evenkeel plan \
            --save`
            """
        case .duplicateWave(let number):
            "wave \(number) appears twice: recreate the plan with `evenkeel plan --save`"
        }
    }

    private static func name(_ apiVersion: String?, _ kind: String?) -> String {
        guard apiVersion != nil || kind != nil else { return "a file with no apiVersion or kind" }
        return "\(kind ?? "no kind") of \(apiVersion ?? "an unspecified apiVersion")"
    }
}
