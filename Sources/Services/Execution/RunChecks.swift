package import BackendAPI
package import ClusterModel
package import NodeAPI
import Rollout
import Support

/// Moves the primary role to another pod, such as a database replica. Returns the reason for a failure, or nil.
///
/// `successor` is a healthy pod of the same workload, if there is one.
package typealias PrimarySwitchover = @Sendable (_ primary: Pod, _ successor: Pod?) async throws -> String?

/// What protects the workloads during a run. No member has a default, so a caller cannot leave one off by omission.
package struct RunChecks: Sendable {
    package enum Choice<Check: Sendable>: Sendable {
        case on(Check)
        case off(because: String)

        package init(_ check: Check?, orOffBecause reason: String) {
            self = check.map(Self.on) ?? .off(because: reason)
        }

        /// The debug log gets the reason of a check that is off.
        fileprivate func check(named name: String) -> Check? {
            switch self {
            case .on(let check): return check
            case .off(let reason):
                DebugLog.record("check", "skipping `\(name)` because \(reason)")
                return nil
            }
        }
    }

    /// Throws unless the API still answers. A watch can hang without an error.
    package typealias Liveness = @Sendable () async throws -> Void

    package var liveness: Liveness?
    package var gates: (any HealthGateChecker)?
    package var quorum: (any QuorumChecker)?
    package var images: ImagePullQueue?
    package var switchOver: PrimarySwitchover?
    package var probePods: (any ProbePodAPI)?
    package var podNetwork: (any PodNetworkAPI)?
    package var connections: ConnectionChecks
    package var machines: (any MachineInspector)?
    package var inPlace: (any InPlaceInspector)?
    package var services: [any ServiceObserver]

    package init(
        liveness: Choice<Liveness>,
        gates: Choice<any HealthGateChecker>,
        quorum: Choice<any QuorumChecker>,
        images: Choice<ImagePullQueue>,
        switchOver: Choice<PrimarySwitchover>,
        probePods: Choice<any ProbePodAPI>,
        podNetwork: Choice<any PodNetworkAPI>,
        connections: ConnectionChecks,
        machines: Choice<any MachineInspector>,
        inPlace: Choice<any InPlaceInspector>,
        services: Choice<[any ServiceObserver]>
    ) {
        self.liveness = liveness.check(named: "liveness")
        self.gates = gates.check(named: "gates")
        self.quorum = quorum.check(named: "quorum")
        self.images = images.check(named: "images")
        self.switchOver = switchOver.check(named: "switchOver")
        self.probePods = probePods.check(named: "probePods")
        self.podNetwork = podNetwork.check(named: "podNetwork")
        self.connections = connections
        self.machines = machines.check(named: "machines")
        self.inPlace = inPlace.check(named: "inPlace")
        self.services = services.check(named: "services") ?? []
    }

    /// For a simulated cluster, which has no machines, registries or networks to check.
    package static func ofSimulation() -> RunChecks { allOff(because: "the cluster is simulated") }

    package static func allOff(because reason: String) -> RunChecks {
        RunChecks(
            liveness: .off(because: reason),
            gates: .off(because: reason),
            quorum: .off(because: reason),
            images: .off(because: reason),
            switchOver: .off(because: reason),
            probePods: .off(because: reason),
            podNetwork: .off(because: reason),
            connections: .unsupported,
            machines: .off(because: reason),
            inPlace: .off(because: reason),
            services: .off(because: reason)
        )
    }
}
