import ClusterModel
import Foundation
package import Planning
import Support

/// What nights are made of: how long things take, and how often they go wrong.
package struct SimulationParameters: Sendable {
    package var times: DurationEstimates
    package var rates: FaultRates

    package init(times: DurationEstimates = DurationEstimates(), rates: FaultRates = FaultRates()) {
        (self.times, self.rates) = (times, rates)
    }
}

/// How often something goes wrong, as a share of its chances.
package struct FaultRates: Hashable, Sendable, Codable {
    /// A node takes half an hour longer, for example for a check of its disks.
    package var slowNode = 0.015
    /// A step fails on a node.
    package var failingStep = 0.003
    /// A node does not come back from its reboot.
    package var lostNode = 0.001
    /// A pod needs five minutes more, for example for its image.
    package var slowPod = 0.01
    /// A node fails by itself, in a year.
    package var deadNode = 1.0
    /// Somebody or an autoscaler deletes a node, in a night.
    package var deletedNode = 0.03
    /// The API server does not answer for a minute, in a night.
    package var silentServer = 0.05
    /// Evenkeel is killed, and the run is resumed a quarter of an hour later, in a night.
    package var killedRun = 0.01
    /// What is brought to the nodes is bad for every one of them, in a night.
    package var badUpdate = 0.005

    package init() {}

    package static let none: FaultRates = {
        var rates = FaultRates()
        for fault in SimulatedFault.allCases { rates[fault] = 0 }
        return rates
    }()
}

/// What may go wrong, by the name that people give it.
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

    /// What its rate is a share of.
    package var chances: String {
        switch self {
        case .slowNode, .failingStep, .lostNode: "nodes"
        case .slowPod: "moves"
        case .silentServer, .killedRun, .badUpdate, .deletedNode: "runs"
        case .deadNode: "nodes a year"
        }
    }
}

extension FaultRates {
    /// The usual rates, but for those that are given, each as `NAME=PERCENT`.
    ///
    /// - Throws: ``Ports/Objection`` for another text.
    package init(_ texts: [String]) throws {
        self.init()
        for text in texts {
            let parts = text.split(separator: "=", maxSplits: 1)
            guard let fault = parts.first.flatMap({ SimulatedFault(rawValue: String($0)) }) else {
                let names = SimulatedFault.allCases.map(\.rawValue).joined(separator: ", ")
                throw UserError("--fault \(text): is not a fault: use one of \(names)", isUsage: true)
            }
            guard parts.count == 2, parts[1].hasSuffix("%"), let percent = Double(parts[1].dropLast()),
                (0...100).contains(percent)
            else {
                throw UserError("--fault \(text): has no rate: write it as \(fault.rawValue)=2%", isUsage: true)
            }
            self[fault] = percent / 100
        }
    }

    package subscript(fault: SimulatedFault) -> Double {
        get { self[keyPath: Self.path(to: fault)] }
        set { self[keyPath: Self.path(to: fault)] = newValue }
    }

    private static func path(to fault: SimulatedFault) -> WritableKeyPath<FaultRates, Double> {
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

    /// In words, for the line of assumptions.
    package var words: String {
        let rates = SimulatedFault.allCases.map { fault in
            let percent = (self[fault] * 1000).rounded() / 10
            let number = percent == percent.rounded() ? "\(Int(percent))" : "\(percent)"
            return "\(fault.rawValue) \(number) % of \(fault.chances)"
        }
        return "Faults: \(rates.joined(separator: ", "))."
    }
}

/// Chance that depends on what it is for, and not on what was asked before: another plan meets the same luck.
struct KeyedRandom {
    let seed: UInt64

    enum RandomPurpose: UInt64 {
        case service = 1
        case slowNode, trouble, grace, readiness, slowPod, tie, order, death, silence, earlier, update, absence
        case deletion
    }

    /// From 0 up to 1.
    func share(_ subject: RandomPurpose, _ thing: Int = 0, _ time: Int = 0) -> Double {
        var value = seed &* 0x9E37_79B9_7F4A_7C15
        for part in [subject.rawValue, UInt64(thing), UInt64(time)] {
            value = Self.mix(value ^ (part &+ 0x632B_E59B_D9B4_E019))
        }
        return Double(value >> 11) / Double(1 << 53)
    }

    /// MurmurHash3's finaliser (Appleby).
    private static func mix(_ value: UInt64) -> UInt64 {
        var value = (value ^ (value >> 33)) &* 0xFF51_AFD7_ED55_8CCD
        value = (value ^ (value >> 33)) &* 0xC4CE_B9FE_1A85_EC53
        return value ^ (value >> 33)
    }

    /// Between 10 and 90 of a hundred lie in the range, and a few far above it.
    func seconds(_ range: TimeEstimate, _ subject: RandomPurpose, _ thing: Int, _ time: Int = 0) -> Double {
        let (low, high) = (max(range.low, 0.5), max(range.high, 0.6))
        let bell =
            sqrt(-2 * log(1 - share(subject, thing, time * 2))) * cos(2 * .pi * share(subject, thing, time * 2 + 1))
        return exp(log(low * high) / 2 + bell * log(max(high / low, 1)) / 2.563)
    }
}

extension SimulationScenario {
    /// One night's luck.
    init(_ ground: SimulationInput, _ conditions: SimulationParameters, _ luck: KeyedRandom) {
        let (times, rates, nodes) = (conditions.times, conditions.rates, ground.cluster.nodes)
        func service(_ node: Int, _ subject: KeyedRandom.RandomPurpose) -> Double {
            luck.seconds(times.serviceByNode[nodes[node].name] ?? times.service, subject, node)
        }
        // A round is a pod's end and its successor's start.
        let (end, start) = (times.round.part(0.25), times.round.part(0.75))
        self.init(
            service: nodes.indices.map {
                service($0, .service) + (luck.share(.slowNode, $0) < rates.slowNode ? 1800 : 0)
            },
            earlier: nodes.indices.map { service($0, .earlier) },
            grace: ground.pods.indices.map { pod in
                (0..<Self.visits).map { luck.seconds(end, .grace, pod, $0) }
            },
            readiness: ground.pods.indices.map { pod in
                (0..<Self.visits).map { visit in
                    let isSlow = luck.share(.slowPod, pod, visit) < rates.slowPod
                    return luck.seconds(start, .readiness, pod, visit) + (isSlow ? 300 : 0)
                }
            },
            ties: (0..<Self.turns * nodes.count).map { luck.share(.tie, $0) },
            shuffled: Array(nodes.indices).sorted { luck.share(.order, $0) < luck.share(.order, $1) }
        )
        for node in nodes.indices {
            let chance = luck.share(.trouble, node)
            if chance < rates.failingStep { troubles[node] = .stepFails }
            if chance > 1 - rates.lostNode { troubles[node] = .staysAway }
            if rates.deadNode > 0 {
                let hours = -log(1 - luck.share(.death, node)) / rates.deadNode * Self.hoursAYear
                if hours < 24 { deaths[node] = hours * 3600 }
            }
        }
        if luck.share(.silence) < rates.silentServer {
            let start = luck.share(.silence, 1) * 3600
            silence = start...(start + 60)
        }
        if luck.share(.absence) < rates.killedRun {
            let start = luck.share(.absence, 1) * 3600
            absence = start...(start + 900)
        }
        if luck.share(.deletion) < rates.deletedNode {
            deletions[Int(luck.share(.deletion, 1) * Double(nodes.count))] = luck.share(.deletion, 2) * 3600
        }
        isUpdateBad = luck.share(.update) < rates.badUpdate
        beat = min(10, max(times.service.low, 1) / 6)
    }

    private static let hoursAYear = 8766.0
}

extension TimeEstimate {
    fileprivate func part(_ share: Double) -> TimeEstimate { TimeEstimate(low: low * share, high: high * share) }
}
