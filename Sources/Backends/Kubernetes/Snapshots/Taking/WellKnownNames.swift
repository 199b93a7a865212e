import ClusterModel

/// Names that mean something to Kubernetes or to a rule, and that every cluster may have: they stay as they are.
enum WellKnownNames {
    static func contains(_ name: String) -> Bool { all.contains(name) || name.hasPrefix("kubernetes.io/") }

    private static let all: Set<String> = Set(
        [
            "default-scheduler", "kube-controller-manager", "kube-scheduler", "pods", "pods/binding", "pods/eviction",
            "pods/*", "*/binding", "*/eviction", "rook-ceph-osd", "rook-ceph-mon",
            "rook-ceph-crashcollector", "rook-ceph-exporter", "instance-manager", "hotplug-disk",
            "0.0.0.0", "127.0.0.1", "nodes", "guard", "fargate", "virtual-kubelet", Volume.longhorn,
            Workload.startFirst, EvictionRisk.gkeScheduler,
        ] + InTreeVolumes.drivers
    ).union(ExternalMaintenance.knownValues).union(StorageObjects.mountingDrivers)

    /// Words that stay wherever they stand: `kube-system`, `kube-apiserver-NODE`, `etcd-NODE`, `openshift-…`, the service
    /// `default/kubernetes`, domains of drivers, and what annotations answer.
    static let words = WorkloadID.backgroundKeywords.union([
        "apiserver", "csi", "default", "etcd", "false", "kube", "kubernetes", "leader", "master", "openshift",
        "primary", "scheduler", "system", "true",
    ])

    /// The part of the name that stays because a rule goes by it.
    static func keptPrefix(of name: String) -> Substring {
        keptPrefixes.first(where: name.hasPrefix).map { name.prefix($0.count) } ?? name.prefix(0)
    }

    private static let keptPrefixes = [
        "etcd-manager-main-", "etcd-server-", "rook-ceph-", "topology-location-",
        PersistentVolumeClaim.firmwareClaimPrefix,
    ]

    /// The end of a label's value that stays because a rule goes by it.
    static func keptSuffix(of value: String, labelled key: String) -> String {
        if key == VaultServer.label, VaultServer.programs[value] != nil { return value }
        return key == StrimziDrainCleaner.label ? StrimziDrainCleaner.suffix(of: value) : ""
    }

    /// Labels whose values Kubernetes defines.
    static let keysOfPlainValues: Set<String> = [
        "kubernetes.io/os", "kubernetes.io/arch", "beta.kubernetes.io/os", "beta.kubernetes.io/arch",
        Node.windowsBuildLabel, "kubernetes.io/role", "apiserver.kubernetes.io/identity",
        PodSecurityLevel.label,
    ]
}

/// Words that stand for others and sort as they do, also among the words that stay.
enum AliasGenerator {
    /// - Parameter words: sorted.
    static func aliases(of words: [String], width: Int) -> [String: String] {
        var aliases: [String: String] = [:]
        var index = 0
        for (number, word) in words.enumerated() {
            while index + 1 < aliasPrefixes.count, aliasPrefixes[index + 1].word <= word { index += 1 }
            let digits = String(number + 1)
            let zeros = String(repeating: "0", count: max(0, width - digits.count))
            aliases[word] = "\(aliasPrefixes[index].next)\(zeros)\(digits)"
        }
        return aliases
    }

    /// Words that stay, sorted, and how the alias of a word begins that comes after one and before the next.
    private static let aliasPrefixes: [(word: String, next: String)] = [
        ("", "aa"), ("apiserver", "b"), ("csi", "ct"), ("default", "df"), ("etcd", "eu"), ("false", "g"),
        ("kube", "kubec"), ("kubernetes", "l"), ("leader", "m"), ("master", "n"), ("openshift", "p"), ("primary", "q"),
        ("rook", "s"), ("system", "t"), ("true", "u"),
    ]
}
