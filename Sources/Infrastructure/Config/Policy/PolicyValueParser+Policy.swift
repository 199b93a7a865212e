import ClusterModel

extension PolicyValueParser<CountOrPercent> {
    static let nodeLimit = Self(
        read: { $0.countOrPercent(zeroMeans: "a limit of 0 would never let a node be taken out of service") },
        typed: { try CountOrPercent(nodeLimit: $0) }
    )
}

extension PolicyValueParser<CountOrPercent?> {
    static let drainAhead = PolicyValueParser<CountOrPercent>(
        read: {
            $0.countOrPercent(
                zeroMeans: "must be greater than 0, or `none` to disable draining ahead",
                orElse: "`none`"
            )
        },
        typed: { try CountOrPercent(nodeLimit: $0, zeroMeans: "the limit must be greater than 0") }
    ).optional(orNone: true)
}

extension CountOrPercent {
    fileprivate init(
        nodeLimit text: String,
        zeroMeans: String = "a limit of 0 would never let a node be taken out of service"
    ) throws {
        switch CountOrPercent(text) {
        case nil: throw InvalidOptionValueError("use a value such as 2 or 10%")
        case .count(0), .percent(0): throw InvalidOptionValueError("\(zeroMeans); use at least 1 or 1%")
        case .percent(101...): throw InvalidOptionValueError("out of range; use at most 100%")
        case let value?: self = value
        }
    }
}

extension PolicyValueParser<PolicySettings.DefaultDisruptionBudget> {
    static let defaultBudget = Self(
        read: { node in
            if node.scalarText == "none" { return Value.none }
            return node.countOrPercent(zeroMeans: zeroMeans, orElse: "`none`").map { .maxUnavailable($0) }
        },
        typed: { text in
            if text == "none" { return .none }
            guard let value = CountOrPercent(text) else {
                throw InvalidOptionValueError("use a value such as none, 1 or 25%")
            }
            if value == .count(0) || value == .percent(0) {
                throw InvalidOptionValueError("\(zeroMeans): use at least 1")
            }
            return .maxUnavailable(value)
        }
    )

    private static let zeroMeans = "with a limit of 0, pods without a PDB could never be evicted"
}

extension PolicyValueParser<[PolicySettings.PoolMaxUnavailableSetting]> {
    /// Parses the limits on out-of-service nodes for each node pool. Those of the command line apply in addition
    /// to those of the settings file, also for the same label selector.
    static let pools = Self(
        form: .values,
        read: { $0.items(of: "pools with `label` and `maxOut`")?.compactMap(pool(at:)) },
        parse: { texts, current in try (current ?? []) + texts.map(pool(typed:)) }
    )

    private static func pool(at node: YAMLValueWithLocation) -> PolicySettings.PoolMaxUnavailableSetting? {
        guard let keys = node.fields() else { return nil }
        let selector = keys.required("label").flatMap { $0.selector() }
        let maxOut = keys.required("maxOut").flatMap(PolicyValueParser<CountOrPercent>.nodeLimit.read)
        guard let selector, let maxOut else { return nil }
        return PolicySettings.PoolMaxUnavailableSetting(selector: selector, maxOut: maxOut)
    }

    /// Parses `SELECTOR=N` or `SELECTOR=N%`. The selector may itself contain equals signs.
    private static func pool(typed text: String) throws -> PolicySettings.PoolMaxUnavailableSetting {
        guard let sign = text.lastIndex(of: "="), sign > text.startIndex else {
            throw InvalidOptionValueError("use SELECTOR=N or SELECTOR=N%, for example pool=gpu=1")
        }
        guard let selector = LabelSelector(text: String(text[..<sign])) else {
            throw InvalidOptionValueError(
                "`\(text[..<sign])` is not a valid label selector: use SELECTOR=LIMIT, such as pool=gpu=1 or !spot=20%"
            )
        }
        let limit = try CountOrPercent(nodeLimit: String(text[text.index(after: sign)...]))
        return PolicySettings.PoolMaxUnavailableSetting(selector: selector, maxOut: limit)
    }
}

extension PolicyValueParser<PolicySettings.Canary?> {
    /// Parses the canary setting: `none`, `N` or `N:DURATION`. `1:5m` means: maintain one node first, then watch the
    /// cluster for five minutes.
    static let canary = Self(
        read: { node in
            guard let keys = node.fields() else { return nil }
            var canary = PolicySettings.Canary()
            if let nodes = keys["nodes"]?.integer(in: 1...10_000) { canary.nodes = nodes }
            if let soak = keys["soak"]?.durationOrZero() { canary.soak = soak }
            return canary
        },
        typed: { text in
            if text == "none" { return nil }
            let parts = text.split(separator: ":", maxSplits: 1, omittingEmptySubsequences: false)
            guard let nodes = parts.first.flatMap({ Int($0) }), nodes > 0 else {
                throw InvalidOptionValueError("use none, N or N:SOAK, for example 1:5m")
            }
            guard parts.count == 2 else { return PolicySettings.Canary(nodes: nodes) }
            guard let soak = DurationSyntax.parse(parts[1], in: .zero...DurationSyntax.maxDuration) else {
                throw InvalidOptionValueError(
                    "`\(parts[1])` is not a duration: use a soak time such as 90s, 5m or 1h30m, up to 8760h"
                )
            }
            return PolicySettings.Canary(nodes: nodes, soak: soak)
        }
    )
}

extension PolicyValueParser<PolicySettings.JobPodDrainPolicy> {
    static let jobs = Self(
        read: { node in
            node.scalarText.flatMap { Value($0) }
                ?? node.reportProblem(
                    "expected a way to handle Job pods, found \(node.valueDescription)",
                    fix: "use `evict`, `wait:30m` or `never`"
                )
        },
        typed: { text in
            guard let jobs = Value(text) else {
                throw InvalidOptionValueError(
                    "use evict, never or wait:DURATION, such as wait:30m (at most 8760h)"
                )
            }
            return jobs
        }
    )
}

extension PolicyValueParser<[String]> {
    static let nodeNames = Self(read: {
        $0.items(of: "node names")?.compactMap { $0.singleLine("the node name") }
            .map { String($0.trimmingPrefix("node/")) }
    })
}

extension PolicyValueParser<[PolicySettings.Waiver]> {
    static let waivers = Self(read: { $0.items(of: "waivers with `rule`")?.compactMap(waiver(at:)) })

    private static func waiver(at node: YAMLValueWithLocation) -> PolicySettings.Waiver? {
        guard let keys = node.fields() else { return nil }
        let rule = keys.required("rule")?.singleLine("the rule")
        let subject = keys.required("subject")?.singleLine("the subject")
        let until = keys.required("until").flatMap { $0.time() == nil ? nil : $0.scalarText }
        let reason = keys.required("reason")?.singleLine("the reason")
        guard let rule, let subject, let until, let reason else { return nil }
        return PolicySettings.Waiver(rule: rule, subject: subject, until: until, reason: reason, line: node.line)
    }
}
