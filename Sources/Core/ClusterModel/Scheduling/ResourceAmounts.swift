/// Amounts of resources, such as a node's allocatable or a pod's requests.
package struct ResourceAmounts: Hashable, Sendable {
    /// CPU, in millicores.
    package var cpu: Int64
    /// Memory, in bytes.
    package var memory: Int64
    /// Ephemeral storage, in bytes.
    package var ephemeralStorage: Int64
    /// The number of pods.
    package var pods: Int64
    /// Extended resources (`nvidia.com/gpu`) and huge pages, in their own units.
    package var extended: [String: Int64]

    package static let zero = ResourceAmounts()

    package init(
        cpu: Int64 = 0,
        memory: Int64 = 0,
        ephemeralStorage: Int64 = 0,
        pods: Int64 = 0,
        extended: [String: Int64] = [:]
    ) {
        self.cpu = cpu
        self.memory = memory
        self.ephemeralStorage = ephemeralStorage
        self.pods = pods
        self.extended = extended
    }

    /// Adds the amounts. A sum that would overflow is clamped, so that huge amounts cannot crash the program.
    package static func + (left: ResourceAmounts, right: ResourceAmounts) -> ResourceAmounts {
        var sum = left
        sum += right
        return sum
    }

    package static func - (left: ResourceAmounts, right: ResourceAmounts) -> ResourceAmounts {
        var rest = left
        rest -= right
        return rest
    }

    package static func += (left: inout ResourceAmounts, right: ResourceAmounts) {
        left.change(by: right) { one, other in
            let (sum, overflow) = one.addingReportingOverflow(other)
            return overflow ? (other < 0 ? .min : .max) : sum
        }
    }

    package static func -= (left: inout ResourceAmounts, right: ResourceAmounts) {
        left.change(by: right) { one, other in
            let (difference, overflow) = one.subtractingReportingOverflow(other)
            return overflow ? (other < 0 ? .max : .min) : difference
        }
    }

    /// Returns, for each resource, the larger of this amount and the amount in `other`.
    package func maximum(_ other: ResourceAmounts) -> ResourceAmounts {
        var result = self
        result.change(by: other, max)
        for (name, amount) in extended where other.extended[name] == nil { result.extended[name] = max(amount, 0) }
        return result
    }

    /// Whether these resources are enough for `request`. A resource that `request` does not ask for is ignored, even if
    /// its available amount is negative.
    package func covers(_ request: ResourceAmounts) -> Bool { firstShortage(of: request) == nil }

    /// The first resource that is insufficient for `request`, with the requested and the free amount.
    package func firstShortage(of request: ResourceAmounts) -> Shortage? {
        if request.cpu > 0, request.cpu > cpu { return Shortage(resource: "cpu", requested: request.cpu, free: cpu) }
        if request.memory > 0, request.memory > memory {
            return Shortage(resource: "memory", requested: request.memory, free: memory)
        }
        if request.ephemeralStorage > 0, request.ephemeralStorage > ephemeralStorage {
            return Shortage(resource: "ephemeral-storage", requested: request.ephemeralStorage, free: ephemeralStorage)
        }
        if request.pods > 0, request.pods > pods {
            return Shortage(resource: "pods", requested: request.pods, free: pods)
        }
        if request.extended.isEmpty { return nil }
        for (name, wanted) in request.extended.sorted(by: { $0.key < $1.key }) where wanted > 0 {
            let free = extended[name, default: 0]
            if wanted > free { return Shortage(resource: name, requested: wanted, free: free) }
        }
        return nil
    }

    /// An insufficient resource.
    package struct Shortage: Hashable, Sendable {
        package var resource: String
        package var requested: Int64
        package var free: Int64
    }

    /// Combines each amount with the same resource in `other`, for example by adding them.
    ///
    /// `change(x, 0)` must return `x`, because extended resources missing from `other` are skipped.
    @inline(__always)
    private mutating func change(by other: ResourceAmounts, _ change: (Int64, Int64) -> Int64) {
        cpu = change(cpu, other.cpu)
        memory = change(memory, other.memory)
        ephemeralStorage = change(ephemeralStorage, other.ephemeralStorage)
        pods = change(pods, other.pods)
        if other.extended.isEmpty { return }
        for (name, amount) in other.extended { extended[name] = change(extended[name, default: 0], amount) }
    }
}

extension ResourceAmounts {
    /// Sets the amount of one resource from an entry of a Kubernetes resource list, such as `requests` or
    /// `allocatable`. Returns false if the quantity cannot be parsed.
    package mutating func set(_ name: String, quantity: String) -> Bool {
        let amount = name == "cpu" ? QuantityParser.milli(quantity) : QuantityParser.units(quantity)
        guard let amount else { return false }
        switch name {
        case "cpu": cpu = amount
        case "memory": memory = amount
        case "ephemeral-storage": ephemeralStorage = amount
        case "pods": pods = amount
        default: if amount != 0 { extended[name] = amount }
        }
        return true
    }
}
