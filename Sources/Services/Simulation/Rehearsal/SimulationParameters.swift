package import ClusterModel
import Foundation
import PlanModel
package import Planning
import Support

/// The parameters of a simulation: how long things take, and how often faults occur.
package struct SimulationParameters: Sendable {
    package var times: WaveDurationEstimates
    /// A fixed delay that stands in for the downloads and checks before the first node begins maintenance.
    package var preparationSeconds: Double
    package var rates: FaultProbabilities

    package init(
        times: WaveDurationEstimates = WaveDurationEstimates(),
        preparationSeconds: Double = 0,
        rates: FaultProbabilities = FaultProbabilities()
    ) {
        (self.times, self.preparationSeconds, self.rates) = (times, preparationSeconds, rates)
    }
}

/// The probability of each simulated fault, from 0 to 1.
package struct FaultProbabilities: Hashable, Sendable, Codable {
    /// The probability that the maintenance of a node takes half an hour longer, for example for a disk check.
    package var slowNode = 0.015
    /// The probability that a playbook step fails on a node.
    package var failingStep = 0.003
    /// The probability that a node does not come back from its reboot.
    package var lostNode = 0.001
    /// The probability that a pod needs five more minutes to start, for example to pull its image.
    package var slowPod = 0.01
    /// How often one node fails by itself, in failures per year.
    package var deadNode = 1.0
    /// The probability per run that a user or an autoscaler deletes a node.
    package var deletedNode = 0.03
    /// The probability per run that the API server does not answer for a minute.
    package var silentServer = 0.05
    /// The probability per run that Evenkeel is killed, and resumed a quarter of an hour later.
    package var killedRun = 0.01
    /// The probability per run that the update breaks every node.
    package var badUpdate = 0.005

    package init() {}

    package static let none: FaultProbabilities = {
        var rates = FaultProbabilities()
        for fault in SimulatedFault.allCases { rates[fault] = 0 }
        return rates
    }()
}

/// A fault that can be simulated. The raw value is its name for `--fault`.
package enum SimulatedFault: String, CaseIterable, Sendable {
    case slowNode = "slow-node"
    case failingStep = "failing-step"
    case lostNode = "lost-node"
    case slowPod = "slow-pod"
    case silentServer = "silent-server"
    case killedRun = "killed-run"
    case badUpdate = "bad-update"
    case deletedNode = "deleted-node"
    case deadNode = "dead-node"

    /// What the fault's rate is a percentage of, such as "nodes" or "runs".
    package var rateUnit: LocalizableMessage {
        switch self {
        case .slowNode, .failingStep, .lostNode: "nodes"
        case .slowPod: "moves"
        case .silentServer, .killedRun, .badUpdate, .deletedNode: "runs"
        case .deadNode: "nodes per year"
        }
    }
}

extension FaultProbabilities {
    /// Parses `NAME=PERCENT` texts, which override the default rates.
    ///
    /// - Throws: `UserError` if a text is invalid.
    package init(_ texts: [String]) throws {
        self.init()
        for text in texts {
            let parts = text.split(separator: "=", maxSplits: 1)
            guard let fault = parts.first.flatMap({ SimulatedFault(rawValue: String($0)) }) else {
                let names = SimulatedFault.allCases.map(\.rawValue).joined(separator: ", ")
                throw UserError("--fault \(text): unknown fault; use one of \(names)", isUsageError: true)
            }
            guard parts.count == 2, let percent: Double = Percentage.parse(parts[1]),
                (0...100).contains(percent)
            else {
                throw UserError(
                    "--fault \(text): missing or invalid rate; use the form \(fault.rawValue)=2%",
                    isUsageError: true
                )
            }
            self[fault] = percent / 100
        }
    }

    package subscript(fault: SimulatedFault) -> Double {
        get { self[keyPath: Self.path(to: fault)] }
        set { self[keyPath: Self.path(to: fault)] = newValue }
    }

    private static func path(to fault: SimulatedFault) -> WritableKeyPath<FaultProbabilities, Double> {
        switch fault {
        case .slowNode: \.slowNode
        case .failingStep: \.failingStep
        case .lostNode: \.lostNode
        case .slowPod: \.slowPod
        case .silentServer: \.silentServer
        case .killedRun: \.killedRun
        case .badUpdate: \.badUpdate
        case .deadNode: \.deadNode
        case .deletedNode: \.deletedNode
        }
    }

    /// The fault rates as one sentence, for the list of assumptions in the simulation report.
    package var summaryText: LocalizableMessage {
        let rates = SimulatedFault.allCases.map { fault -> LocalizableMessage in
            let percent = (self[fault] * 1000).rounded() / 10
            let number = percent == percent.rounded() ? "\(Int(percent))" : "\(percent)"
            return "\(fault.rawValue) \(number) % of \(fault.rateUnit)"
        }
        return "Faults: \(rates.joined(separator: ", "))."
    }
}

/// Random numbers that depend only on the seed and a key, such as "maintenance time of node 3". So simulations of
/// different plans get the same random events.
struct ReproducibleRandomNumbers {
    let seed: UInt64

    enum QuantityToRandomize: UInt64 {
        case service = 1
        case slowNode, trouble, grace, readiness, slowPod, tie, order, death, silence, earlier, update, absence
        case deletion
    }

    /// Returns a uniform random number from 0 up to, but not including, 1.
    func uniform(_ subject: QuantityToRandomize, _ thing: Int = 0, _ time: Int = 0) -> Double {
        var value = seed &* 0x9E37_79B9_7F4A_7C15
        for part in [subject.rawValue, UInt64(thing), UInt64(time)] {
            value = Self.mix(value ^ (part &+ 0x632B_E59B_D9B4_E019))
        }
        return Double(value >> 11) / Double(1 << 53)
    }

    /// Mixes the bits of the value, with the final step of Austin Appleby's MurmurHash3.
    private static func mix(_ value: UInt64) -> UInt64 {
        var value = (value ^ (value >> 33)) &* 0xFF51_AFD7_ED55_8CCD
        value = (value ^ (value >> 33)) &* 0xC4CE_B9FE_1A85_EC53
        return value ^ (value >> 33)
    }

    /// Returns a random, log-normally distributed duration in seconds. The bounds of `range` are the 10th and 90th
    /// percentiles.
    func seconds(
        _ range: EstimatedDurationRange,
        _ subject: QuantityToRandomize,
        _ thing: Int,
        _ time: Int = 0
    ) -> Double {
        let (low, high) = (max(range.low, 0.5), max(range.high, 0.6))
        let bell =
            sqrt(-2 * log(1 - uniform(subject, thing, time * 2))) * cos(2 * .pi * uniform(subject, thing, time * 2 + 1))
        return exp(log(low * high) / 2 + bell * log(max(high / low, 1)) / 2.563)
    }
}

extension SimulatedRunRandomValues {
    /// Draws the random values of one simulated run.
    init(_ input: SimulationInput, _ conditions: SimulationParameters, _ random: ReproducibleRandomNumbers) {
        let (times, rates, nodes) = (conditions.times, conditions.rates, input.cluster.nodes)
        func service(_ node: Int, _ subject: ReproducibleRandomNumbers.QuantityToRandomize) -> Double {
            random.seconds(times.maintenanceByNode[nodes[node].name] ?? times.maintenance, subject, node)
        }
        // Split the time from an eviction to a Ready replacement into the old pod's termination and the new pod's
        // start.
        let (end, start) = (times.round.part(0.25), times.round.part(0.75))
        self.init(
            maintenanceSeconds: nodes.indices.map {
                service($0, .service) + (random.uniform(.slowNode, $0) < rates.slowNode ? 1800 : 0)
            },
            previousMaintenanceSeconds: nodes.indices.map { service($0, .earlier) },
            terminationSeconds: input.pods.indices.map { pod in
                (0..<Self.samplesPerPod).map { random.seconds(end, .grace, pod, $0) }
            },
            secondsUntilReady: input.pods.indices.map { pod in
                (0..<Self.samplesPerPod).map { visit in
                    let isSlow = random.uniform(.slowPod, pod, visit) < rates.slowPod
                    return random.seconds(start, .readiness, pod, visit) + (isSlow ? 300 : 0)
                }
            },
            tieBreakers: (0..<Self.tieBreakerRows * nodes.count).map { random.uniform(.tie, $0) },
            shuffledNodes: Array(nodes.indices).sorted { random.uniform(.order, $0) < random.uniform(.order, $1) }
        )
        for node in nodes.indices {
            let chance = random.uniform(.trouble, node)
            if chance < rates.failingStep { maintenanceFailures[node] = .stepFails }
            if chance > 1 - rates.lostNode { maintenanceFailures[node] = .neverReturns }
            if rates.deadNode > 0 {
                let hours = -log(1 - random.uniform(.death, node)) / rates.deadNode * Self.hoursPerYear
                if hours < 24 { machineFailures[node] = hours * 3600 }
            }
        }
        if random.uniform(.silence) < rates.silentServer {
            let start = random.uniform(.silence, 1) * 3600
            apiOutage = start...(start + 60)
        }
        if random.uniform(.absence) < rates.killedRun {
            let start = random.uniform(.absence, 1) * 3600
            killedInterval = start...(start + 900)
        }
        if random.uniform(.deletion) < rates.deletedNode {
            deletions[Int(random.uniform(.deletion, 1) * Double(nodes.count))] = random.uniform(.deletion, 2) * 3600
        }
        preparationSeconds = conditions.preparationSeconds
        isUpdateBad = random.uniform(.update) < rates.badUpdate
        timeResolution = min(10, max(times.maintenance.low, 1) / 6)
    }

    private static let hoursPerYear = 8766.0
}

extension EstimatedDurationRange {
    fileprivate func part(_ share: Double) -> EstimatedDurationRange {
        EstimatedDurationRange(low: low * share, high: high * share)
    }
}
