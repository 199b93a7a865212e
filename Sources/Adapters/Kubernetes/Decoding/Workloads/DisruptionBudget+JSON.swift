import ClusterModel

extension DisruptionBudget {
    /// Parses a PodDisruptionBudget.
    ///
    /// - Parameter isBeta: true for `policy/v1beta1`, where an empty selector selects nothing.
    init(json cursor: inout JSONCursor, isBeta: Bool, _ shared: JSONParseCache = JSONParseCache()) throws {
        var head = ObjectMetadata()
        self.init(id: BudgetID(namespace: "", name: ""), selector: nil, rule: .minAvailable(.count(1)))
        var counted = RawPDBStatus()
        try cursor.object { cursor, key in
            switch key {
            case "metadata": try head.read(&cursor, shared, annotations: .none)
            case "spec": try readSpec(&cursor)
            case "status": try counted.read(&cursor)
            default: try cursor.skip()
            }
        }
        id = head.id
        if isBeta, selector?.isEmpty == true { selector = nil }
        status = counted.status(generation: head.generation)
        managingOperator = ManagingOperator(of: selector)
        owner = head.owner
    }

    private mutating func readSpec(_ cursor: inout JSONCursor) throws {
        try cursor.object { cursor, key in
            switch key {
            case "selector": selector = try LabelSelector(ifPresent: &cursor)
            case "minAvailable": if let value = try Self.amount(&cursor) { rule = .minAvailable(value) }
            case "maxUnavailable": if let value = try Self.amount(&cursor) { rule = .maxUnavailable(value) }
            case "unhealthyPodEvictionPolicy":
                unhealthyPodEviction = UnhealthyPodEvictionPolicy(rawValue: try cursor.text()) ?? .ifHealthyBudget
            default: try cursor.skip()
            }
        }
    }

    private static func amount(_ cursor: inout JSONCursor) throws -> CountOrPercent? {
        guard let text = try cursor.scalar() else { return nil }
        guard let amount = CountOrPercent(text) else {
            throw cursor.error("\u{201C}\(text)\u{201D} is neither a number nor a percentage")
        }
        if case .count(let count) = amount, count > Int32.max {
            throw cursor.error("\(count) is not between 0 and \(Int32.max)")
        }
        return amount
    }
}

/// The raw `status` of a PDB.
private struct RawPDBStatus {
    private var numbers: [String: Int] = [:]
    private var hasFailed = false

    mutating func read(_ cursor: inout JSONCursor) throws {
        try cursor.object { cursor, key in
            switch key {
            case "disruptionsAllowed", "currentHealthy", "desiredHealthy", "expectedPods":
                numbers[key.text] = try cursor.integer(in: Int(Int32.min)...Int(Int32.max))
            case "observedGeneration": numbers[key.text] = try cursor.integer()
            case "conditions":
                // Check for the reason `SyncFailed`, which means that the disruption controller could not count the
                // pods. In that case, the controller never sets `observedGeneration`.
                try StatusCondition.each(&cursor) { condition in
                    guard condition.is("DisruptionAllowed") else { return }
                    hasFailed = !condition.isTrue && condition.reason?.is("SyncFailed") ?? false
                }
            default: try cursor.skip()
            }
        }
    }

    func status(generation: Int) -> DisruptionBudget.Status? {
        guard numbers["expectedPods"] != nil || numbers["observedGeneration"] != nil || hasFailed else { return nil }
        return DisruptionBudget.Status(
            disruptionsAllowed: numbers["disruptionsAllowed"] ?? 0,
            currentHealthy: numbers["currentHealthy"] ?? 0,
            desiredHealthy: numbers["desiredHealthy"] ?? 0,
            expectedPods: numbers["expectedPods"] ?? 0,
            isCurrent: !hasFailed && numbers["observedGeneration", default: 0] >= generation
        )
    }
}
