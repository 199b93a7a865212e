import ClusterModel

/// A VirtualMachineInstance of KubeVirt.
struct VirtualMachineInstance {
    static let kind = "VirtualMachineInstance"
    static let migratableCondition = "LiveMigratable"
    /// The kinds of volumes whose writes are lost when the instance stops. Only a machine without a persistent disk is
    /// taken to write to a `containerDisk`, because others use one as a CD-ROM.
    static let ephemeralDisks = ["emptyDisk", "ephemeral", "containerDisk"]
    static let persistentDisks = ["persistentVolumeClaim", "dataVolume"]

    let id: PodID
    let machine: VirtualMachine

    init(json cursor: inout JSONCursor, _ shared: JSONParseCache) throws {
        var head = ObjectMetadata()
        var strategy = ""
        var diskNames: [String: String] = [:]
        var obstacle: String?
        try cursor.object { cursor, key in
            switch key {
            case "metadata": try head.read(&cursor, shared, annotations: .none)
            case "spec":
                try cursor.object { cursor, key in
                    switch key {
                    case "evictionStrategy": strategy = try cursor.text()
                    case "volumes": try cursor.array { diskNames.merge(try Self.diskName(&$0)) { first, _ in first } }
                    default: try cursor.skip()
                    }
                }
            case "status": try cursor.object(at: "conditions") { obstacle = try Self.obstacleToMigration(&$0) }
            default: try cursor.skip()
            }
        }
        id = head.id
        if Self.persistentDisks.contains(where: diskNames.keys.contains) { diskNames["containerDisk"] = nil }
        // The instances of a VirtualMachineInstanceReplicaSet replace each other.
        let isReplica = head.owner?.kind == "VirtualMachineInstanceReplicaSet"
        machine = VirtualMachine(
            onEviction: Self.behavior(strategy: strategy, obstacle: obstacle),
            hasController: head.owner != nil,
            ephemeralDisk: isReplica ? nil : Self.ephemeralDisks.compactMap { diskNames[$0] }.first
        )
    }

    /// KubeVirt writes the cluster's default `evictionStrategy` into each new instance, so a missing one means `None`.
    private static func behavior(strategy: String, obstacle: String?) -> VirtualMachine.EvictionBehavior {
        switch strategy {
        case "LiveMigrate": obstacle.map { .refuses(reason: $0) } ?? .migrates
        case "LiveMigrateIfPossible": obstacle == nil ? .migrates : .shutsDown
        // Another controller moves the machine's work away, and KubeVirt denies the eviction until then.
        case "External": .migrates
        default: .shutsDown
        }
    }

    /// Returns the volume's name under the key of its kind.
    private static func diskName(_ cursor: inout JSONCursor) throws -> [String: String] {
        var (name, kind) = ("", "")
        try cursor.object { cursor, key in
            if key.is("name") {
                name = try cursor.text()
            } else {
                kind = key.text
                try cursor.skip()
            }
        }
        return [kind: name]
    }

    private static func obstacleToMigration(_ cursor: inout JSONCursor) throws -> String? {
        var obstacle: String?
        try StatusCondition.each(&cursor) { condition in
            if condition.name == migratableCondition, !condition.isTrue {
                obstacle = condition.reason?.text ?? "\(migratableCondition) is False"
            }
        }
        return obstacle
    }
}
