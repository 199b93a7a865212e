import Foundation

/// A fault that a user can switch on and off in the practice cluster.
package enum PracticeFault: String, CaseIterable, Sendable {
    case pdb, hang, fail, down

    /// The node that gets the fault, unless the user names another one. Nil if the fault is not that of a node.
    package var usualNode: String? {
        switch self {
        case .pdb: nil
        // The tutorial shows a hang and a failure at once. No node starts while the first worker is in maintenance, or
        // after a failure, so the hanging node must be the second worker, and the failing node a later one.
        case .hang: "worker-4"
        case .fail: "worker-6"
        case .down: "worker-5"
        }
    }

    package func effect(on node: String) -> String {
        switch self {
        case .pdb: "a PDB blocks eviction of payments/ledger"
        case .hang: "every step hangs on \(node)"
        case .fail: "every step fails on \(node)"
        case .down: "\(node) stays unreachable after it runs a playbook step or reboots"
        }
    }
}

/// The faults that are switched on. Each is a file with the name of its node, which the machines also read.
package struct PracticeFaultFiles: Sendable {
    let folder: String

    /// - Parameter root: the folder of the practice cluster.
    package init(in root: String) { folder = root + "/practice/faults" }

    /// The node of each fault that is switched on. It is empty for a fault that is not that of a node.
    package var active: [PracticeFault: String] {
        PracticeFault.allCases.reduce(into: [:]) { faults, fault in faults[fault] = text(of: fault.rawValue) }
    }

    package func switchOn(_ fault: PracticeFault, node: String?) throws {
        try write(node ?? fault.usualNode ?? "", to: fault.rawValue)
    }

    package func switchOff(_ fault: PracticeFault) throws {
        if text(of: fault.rawValue) != nil { try FileManager.default.removeItem(atPath: "\(folder)/\(fault.rawValue)") }
    }

    /// True if the cluster shows exactly the faults that are switched on.
    package var areApplied: Bool { text(of: Self.appliedName) == Self.summary(of: active) }

    func markApplied(_ faults: [PracticeFault: String]) throws {
        let summary = Self.summary(of: faults)
        if text(of: Self.appliedName) != summary { try write(summary, to: Self.appliedName) }
    }

    private static let appliedName = "applied"

    private static func summary(of faults: [PracticeFault: String]) -> String {
        faults.map { "\($0.key.rawValue) \($0.value)\n" }.sorted().joined()
    }

    private func text(of name: String) -> String? { try? String(contentsOfFile: "\(folder)/\(name)", encoding: .utf8) }

    private func write(_ text: String, to name: String) throws {
        try Data(text.utf8).write(to: URL(fileURLWithPath: "\(folder)/\(name)"), options: .atomic)
    }
}
