import ClusterModel

extension ClaimDeleter {
    /// The flags that turn such a controller on, each with the flag of its label selector. A sidecar has none, and
    /// governs the pods of its own workload.
    private static let flags: [(name: String, selector: String?)] = [
        // Redpanda's operator and its sidecar.
        ("--unbind-pvcs-after", "--unbinder-label-selector"), ("--run-pvc-unbinder", nil),
    ]

    /// Nil if the command line turns no such controller on.
    ///
    /// - Parameter labels: those of the workload's pod template.
    init?(commandLine: [String], in id: WorkloadID, labels: Labels) {
        func value(of flag: String) -> Substring? {
            guard let index = commandLine.lastIndex(where: { $0 == flag || $0.hasPrefix(flag + "=") }) else {
                return nil
            }
            if commandLine[index] != flag { return commandLine[index].dropFirst(flag.count + 1) }
            return commandLine.dropFirst(index + 1).first.flatMap { $0.hasPrefix("-") ? nil : $0[...] } ?? ""
        }
        let flag = Self.flags.first { value(of: $0.name).map { !["0", "0s", "false"].contains($0) } ?? false }
        guard let flag else { return nil }
        self.init(workload: "\(id.namespace)/\(id.name)", flag: flag.name, namespace: id.namespace, labels: labels)
        guard let selector = flag.selector else { return }
        namespace = String(value(of: "--namespace") ?? "")
        // Only equalities narrow the pods here. Without the other terms, more pods count, never fewer.
        self.labels = (value(of: selector) ?? "").split(separator: ",").reduce(into: [:]) { labels, term in
            let parts = term.split(separator: "=")
            if parts.count == 2, !term.contains("!") { labels[String(parts[0])] = String(parts[1]) }
        }
    }
}
