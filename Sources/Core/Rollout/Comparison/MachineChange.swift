/// One line of the record of a machine's maintenance. The journal and the reports store it.
package struct MachineChange: Hashable, Sendable, Codable {
    package enum Kind: String, Hashable, Sendable, Codable, CaseIterable {
        /// The record has these versions also if they have not changed.
        case kernel, system, kubelet, runtime
        /// The UTC date of the last boot through the firmware. A kexec does not change it.
        case firmwareBoot
        /// `after` is the reason for the reboot.
        case reboot
        case package
        /// A service that a step has restarted, stopped, disabled or removed.
        case service
        /// A part of the Node object, such as a label or an allocatable amount.
        case node

        package var title: String { self == .firmwareBoot ? "last firmware boot" : rawValue }
    }

    package var kind: Kind
    /// The name of a package, of a service, or of a part of the Node object.
    package var name: String?
    /// Nil for a new package.
    package var before: String?
    /// Nil for a removed package.
    package var after: String?

    package init(_ kind: Kind, name: String? = nil, before: String?, after: String?) {
        (self.kind, self.name, self.before, self.after) = (kind, name, before, after)
    }

    static func restart(of service: String) -> MachineChange {
        MachineChange(.service, name: service, before: "running", after: "restarted")
    }

    /// For example, `package libc6: 2.36-8 -> 2.36-9`.
    package var text: String {
        let subject = [kind.title, name].compactMap(\.self).joined(separator: " ")
        if kind == .reboot || kind == .firmwareBoot { return "\(subject): \(after ?? "")" }
        return "\(subject): \(before ?? "none")" + (before == after ? ", as before" : " -> \(after ?? "none")")
    }
}
