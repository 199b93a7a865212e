import ClusterModel

extension ClaimDeleter {
    /// The flags that enable such a controller, each with the flag for its label selector. A sidecar has no selector:
    /// it acts on the pods of its own workload.
    private static let flags: [(name: String, selector: String?)] = [
        // Redpanda's operator and its sidecar.
        ("--unbind-pvcs-after", "--unbinder-label-selector"), ("--run-pvc-unbinder", nil),
    ]

    /// Nil if the command line enables no such controller.
    ///
    /// - Parameter labels: those of the workload's pod template.
    init?(commandLine: [String], in id: WorkloadID, labels: Labels) {
        let settings = KubernetesComponentSetting.parse(commandLine, of: id.name)
        func value(of flag: String) -> String? { settings.last { $0.name == flag }?.value }
        let flag = Self.flags.first { value(of: $0.name).map { !["0", "0s", "false"].contains($0) } ?? false }
        guard let flag else { return nil }
        self.init(workload: "\(id.namespace)/\(id.name)", flag: flag.name, namespace: id.namespace, labels: labels)
        guard let selectorFlag = flag.selector else { return }
        namespace = value(of: "--namespace") ?? ""
        // Only the selector's `key=value` terms are kept. Ignoring the others can only block more pods, which is safe.
        let terms = value(of: selectorFlag).flatMap { LabelSelector(text: $0) }?.matchExpressions ?? []
        self.labels = terms.filter { $0.operator == .in && $0.values.count == 1 }
            .reduce(into: [:]) { $0[$1.key] = $1.values[0] }
    }
}
