import Foundation
package import Testing

/// How many random cases a test plays: a share of them in `make test`, and all of them in the slow tests.
package enum TestThoroughness {
    /// True if `EVENKEEL_THOROUGH=1` requests all cases.
    package static let isEnabled = ProcessInfo.processInfo.environment["EVENKEEL_THOROUGH"] == "1"

    package static func cases(_ share: Int, of all: Int) -> Int { isEnabled ? all : share }

    /// All cases in thorough mode. Otherwise `share` evenly spaced cases.
    package static func cases<Case>(_ share: Int, among all: [Case]) -> [Case] {
        isEnabled || share >= all.count ? all : (0..<share).map { all[$0 * all.count / share] }
    }

    /// The numbers from 1 to `last`: all of them in thorough mode, otherwise every `step`th.
    package static func instants(to last: Int, by step: Int) -> StrideThrough<Int> {
        stride(from: 1, through: last, by: isEnabled ? 1 : step)
    }
}

extension Trait where Self == ConditionTrait {
    /// Leaves a test out of `make test`, because it takes long and hardly ever fails by itself.
    package static var thorough: Self { inSlowTest("thorough") }

    /// Leaves a test out of `make test`. The slow test with this name in `Tests/Slow/tests.toml` runs it.
    package static func inSlowTest(_ name: String) -> Self {
        .enabled(if: TestThoroughness.isEnabled, "in the slow test \(name)")
    }
}
