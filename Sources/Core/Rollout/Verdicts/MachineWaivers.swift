package import ClusterModel
package import PlanModel

/// The waivers of `machine-check` that are valid at one moment.
package struct MachineWaivers: Sendable {
    private let waivers: [Waiver]

    package init(of run: RunView, at now: Instant) {
        waivers = run.spec.waivers.filter { $0.rule == .machineCheck && now < $0.expires }
    }

    /// A waiver matches by the code (`lost/mount/data`), by a prefix of it (`lost/mount`), or by the machine's name.
    package func waiver(of code: String, on name: String?) -> Waiver? {
        waivers.first { $0.subject == name || (code + "/").hasPrefix($0.subject + "/") }
    }
}
