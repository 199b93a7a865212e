/// How many tasks with a network interface of their own (`awsvpc`) each host takes.
///
/// ECS refuses a further one with `RESOURCE:ENI`, and says nowhere how many there may be. The numbers here are those that
/// hold for every type of a size; what a host was seen to run, or a person has written on it, counts for more.
///
/// Source: the table of instance types under "Elastic network interface trunking" in the ECS developer guide.
struct NetworkInterfaceLimits {
    static let resource = "ENI"

    /// By ``kind(of:)``: the most such tasks that one host was seen to run.
    let seen: [String: Int64]

    func limit(of host: ContainerInstance) -> Int64 {
        if host.isExternal { return 0 }
        return configuredLimit(on: host) ?? max(Self.knownLimit(host) ?? 0, seen[Self.kind(of: host), default: 0])
    }

    /// Whether it may well take more than ``limit(of:)`` says.
    func isUnknown(_ host: ContainerInstance) -> Bool {
        !host.isExternal && configuredLimit(on: host) == nil && Self.knownLimit(host) == nil
    }

    private func configuredLimit(on host: ContainerInstance) -> Int64? {
        host.attribute(ContainerInstance.interfacesAttribute).flatMap { Int64($0) }
    }

    /// Hosts of one instance type take as many, if all have a trunk or none has.
    static func kind(of host: ContainerInstance) -> String {
        (host.attribute(typeAttribute) ?? "an unknown type") + (host.has(trunkAttribute) ? " with a trunk" : "")
    }

    private static let typeAttribute = "ecs.instance-type"
    private static let trunkAttribute = "ecs.awsvpc-trunk-id"

    // MARK: Well-known types

    /// Without a trunk, and with one: the fewest that any general type of this size takes.
    private static let sizes: [Substring: (own: Int64, trunk: Int64)] = [
        "medium": (1, 4), "large": (2, 10), "xlarge": (3, 20), "2xlarge": (3, 40), "4xlarge": (7, 60),
        "8xlarge": (7, 50), "9xlarge": (7, 50), "12xlarge": (7, 50), "16xlarge": (14, 98), "18xlarge": (14, 98),
        "24xlarge": (14, 98),
    ]
    /// Of the burstable types, which have no trunk.
    private static let burstable: [Substring: Int64] = [
        "nano": 1, "micro": 1, "small": 2, "medium": 2, "large": 2, "xlarge": 3, "2xlarge": 3,
    ]

    private static func knownLimit(_ host: ContainerInstance) -> Int64? {
        let parts = (host.attribute(typeAttribute) ?? "").split(separator: ".")
        guard parts.count == 2 else { return nil }
        let (family, size) = (parts[0], parts[1])
        if ["t3", "t3a", "t4g"].contains(family) {
            // The only one that takes fewer than its sisters.
            return family == "t3a" && size == "small" ? 1 : burstable[size]
        }
        guard isGeneral(family), let limits = sizes[size] else { return nil }
        return host.has(trunkAttribute) ? limits.trunk : limits.own
    }

    /// Such as `m5`, `c6gn` or `r7i`, and none of the odd ones such as `m7i-flex` and `m8azn`.
    private static func isGeneral(_ family: Substring) -> Bool {
        guard let letter = family.first, let generation = family.dropFirst().first?.wholeNumberValue else {
            return false
        }
        return "cmr".contains(letter) && (5...8).contains(generation) && family.dropFirst(2).allSatisfy(\.isLetter)
            && !family.hasSuffix("zn")
    }
}

extension ECSState {
    /// By the kind of host: the most tasks with a network interface of their own that one of them runs now.
    var interfacesInUse: [String: Int64] {
        let tasks = tasks.filter { !$0.isOnFargate && definitions[$0.taskDefinitionArn]?.hasOwnInterface == true }
        let counts = Dictionary(grouping: tasks) { $0.containerInstanceArn ?? "" }.mapValues { Int64($0.count) }
        let byKind = instances.map {
            (NetworkInterfaceLimits.kind(of: $0), counts[$0.containerInstanceArn, default: 0])
        }
        return Dictionary(byKind, uniquingKeysWith: max).filter { $0.value > 0 }
    }
}
