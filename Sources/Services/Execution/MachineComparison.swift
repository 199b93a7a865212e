package import Rollout

/// What a machine has changed and lost in its maintenance.
package struct MachineComparison: Hashable, Sendable {
    package struct Loss: Hashable, Sendable {
        /// What a waiver names, for example `lost/mount/data`.
        package var code: String
        package var text: String
    }

    package private(set) var changes: [MachineChange] = []
    package private(set) var losses: [Loss] = []
    package let hasKernelTrial: Bool

    /// Reads the output of `compare_machine` in `library/machine-state.sh`.
    package init(lines: [String]) {
        hasKernelTrial = lines.contains("trial")
        var (before, after, required) = ([String: [String]](), [String: [String]](), Set<String>())
        for line in Set(lines).sorted() {
            let fields = line.split(separator: "\t", omittingEmptySubsequences: false).map(String.init) + ["", "", ""]
            if fields[0] == "after" { after[fields[1], default: []].append(fields[2]) }
            guard fields[0] == "before" else { continue }
            before[fields[1], default: []].append(fields[2])
            if fields[3].isEmpty { required.insert(fields[1]) }
        }
        for key in Set(before.keys).union(after.keys).sorted() {
            let (old, new) = (before[key]?.joined(separator: ", "), after[key]?.joined(separator: ", "))
            if let kind = MachineChange.Kind(rawValue: key) {
                if old != "" || new != "" { changes.append(MachineChange(kind, before: old, after: new)) }
            } else if let name = key.wholeMatch(of: /package\/(.+)/)?.1 {
                changes.append(MachineChange(.package, name: String(name), before: old, after: new))
            } else if required.contains(key), let old, let text = Self.loss(of: key, old: old, new: new) {
                losses.append(Loss(code: "lost/\(key)", text: text))
            }
        }
        changes = MachineChange.Kind.allCases.flatMap { kind in changes.filter { $0.kind == kind } }
    }

    private static func loss(of key: String, old: String, new: String?) -> String? {
        let subject = key.replacing("/", with: key.hasPrefix("mount/") ? " /" : " ", maxReplacements: 1)
        let (oldNumber, newNumber) = (Int(old.trimmingPrefix("MTU ")), new.flatMap { Int($0.trimmingPrefix("MTU ")) })
        guard let new else { return oldNumber == 0 ? nil : subject }
        guard let oldNumber, let newNumber else { return new.isEmpty && !old.isEmpty ? "\(subject) (was \(old))" : nil }
        // The kernel derives some limits from the free memory, so they differ a little after each boot.
        let tolerance = key.hasPrefix("sysctl/") ? oldNumber / 10 : 0
        return newNumber < oldNumber - tolerance ? "\(subject) (was \(old), is \(new))" : nil
    }
}
