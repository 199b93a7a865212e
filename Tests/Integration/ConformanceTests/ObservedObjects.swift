/// The fields of a pod that the observer records.
struct ObservedPod: Hashable, Sendable {
    let uid: String
    let name: String
    /// The workload as `NAMESPACE/APP`, from the `app` label that all lab pods have.
    let workload: String
    let node: String?
    /// True if the pod's `Ready` condition is true.
    let ready: Bool
    /// True if the pod has a `deletionTimestamp`.
    let terminating: Bool
    /// True if the pod's phase is `Succeeded` or `Failed`.
    private(set) var finished = false

    init(uid: String, name: String, workload: String, node: String? = nil, ready: Bool, terminating: Bool = false) {
        self.uid = uid
        self.name = name
        self.workload = workload
        self.node = node
        self.ready = ready
        self.terminating = terminating
    }

    /// The pod as `NAMESPACE/NAME`.
    var id: String { "\(workload.prefix { $0 != "/" })/\(name)" }

    init?(_ pod: JSONObject) {
        let metadata = pod.object("metadata")
        guard let uid = metadata.string("uid"), let name = metadata.string("name"),
            let namespace = metadata.string("namespace"), let app = metadata.object("labels").string("app")
        else { return nil }
        let conditions = pod.object("status").objects("conditions")
        self.init(
            uid: uid,
            name: name,
            workload: "\(namespace)/\(app)",
            node: pod.object("spec").string("nodeName"),
            ready: conditions.contains { $0.string("type") == "Ready" && $0.string("status") == "True" },
            terminating: metadata.has("deletionTimestamp")
        )
        finished = ["Succeeded", "Failed"].contains(pod.object("status").string("phase"))
    }
}

/// The fields of a node that the observer records.
struct ObservedNode: Hashable, Sendable {
    let name: String
    let cordoned: Bool
    let annotations: [String]

    init?(_ node: JSONObject) {
        guard let name = node.object("metadata").string("name") else { return nil }
        self.name = name
        cordoned = node.object("spec").flag("unschedulable")
        annotations = node.object("metadata").strings("annotations").keys.sorted()
    }
}

/// The rule and status of a PDB, and the workload that it protects.
struct ObservedPDB: Hashable, Sendable {
    enum Rule: Hashable, Sendable {
        case minAvailable(Amount)
        case maxUnavailable(Amount)
    }

    enum Amount: Hashable, Sendable {
        case count(Int)
        case percent(Int)

        /// Percentages are rounded up for both rules, as the disruption controller does.
        func of(_ whole: Int) -> Int {
            switch self {
            case .count(let count): count
            case .percent(let percent): (whole * percent + 99) / 100
            }
        }
    }

    /// The PDB status, which the API server uses to grant evictions.
    struct PDBStatus: Hashable, Sendable {
        var allowed = 0
        var healthy = 0
        var desired = Int.max
        var expected = 0
        /// The `disruptedPods`: the time of each granted eviction that is not counted yet, by pod name. A StatefulSet
        /// pod can return under the same name, so the time distinguishes two evictions.
        var disrupted: [String: String] = [:]
        /// True if the controller has seen the current generation of the PDB.
        var isCurrent = true
    }

    let name: String
    let workload: String
    let rule: Rule
    let ledger: PDBStatus

    init(name: String, workload: String, rule: Rule, ledger: PDBStatus = PDBStatus()) {
        self.name = name
        self.workload = workload
        self.rule = rule
        self.ledger = ledger
    }

    init?(_ budget: JSONObject) {
        let spec = budget.object("spec")
        guard let namespace = budget.object("metadata").string("namespace"),
            let name = budget.object("metadata").string("name"),
            let app = spec.object("selector").object("matchLabels").string("app")
        else { return nil }
        self.name = "\(namespace)/\(name)"
        workload = "\(namespace)/\(app)"
        if let amount = Self.amount(spec, "minAvailable") {
            rule = .minAvailable(amount)
        } else if let amount = Self.amount(spec, "maxUnavailable") {
            rule = .maxUnavailable(amount)
        } else {
            return nil
        }
        let status = budget.object("status")
        ledger = PDBStatus(
            allowed: status.integer("disruptionsAllowed") ?? 0,
            healthy: status.integer("currentHealthy") ?? 0,
            desired: status.integer("desiredHealthy") ?? .max,
            expected: status.integer("expectedPods") ?? 0,
            disrupted: status.strings("disruptedPods"),
            isCurrent: status.integer("observedGeneration") == budget.object("metadata").integer("generation")
        )
    }

    private static func amount(_ spec: JSONObject, _ key: String) -> Amount? {
        if let count = spec.integer(key) { return .count(count) }
        guard let text = spec.string(key), text.hasSuffix("%") else { return nil }
        return Int(text.dropLast()).map { .percent($0) }
    }

    /// How many pods must stay healthy when the workload asks for `replicas`.
    func desiredHealthy(replicas: Int) -> Int {
        switch rule {
        case .minAvailable(let amount): amount.of(replicas)
        case .maxUnavailable(let amount): max(0, replicas - amount.of(replicas))
        }
    }
}
