import ClusterModel

/// The names that anonymization leaves unchanged, because Kubernetes or a planning rule depends on them. Any cluster
/// can have these names, so they reveal nothing.
enum NamesExemptFromAnonymization {
    static func contains(_ name: String) -> Bool { all.contains(name) || name.hasPrefix("kubernetes.io/") }

    private static let all: Set<String> = Set(
        [
            "default-scheduler", "kube-controller-manager", "kube-scheduler", "pods", "pods/binding", "pods/eviction",
            "pods/*", "*/binding", "*/eviction", "rook-ceph-osd", "rook-ceph-mon",
            "rook-ceph-crashcollector", "rook-ceph-exporter", "instance-manager", "hotplug-disk",
            "0.0.0.0", "127.0.0.1", "nodes", "guard", "fargate", "virtual-kubelet", Volume.longhorn,
            Workload.startFirst, EvictionRisk.gkeScheduler, IngressRegistryRoutes.registryPath, "/v2",
        ] + InTreeVolumes.drivers
    ).union(NodeMaintenanceByOthers.knownValues).union(PersistentVolumeIndex.networkFileSystemDrivers)

    /// The words that are never anonymized, such as those in `kube-system` and `kube-apiserver-NODE`.
    static let words = WorkloadID.backgroundKeywords.union([
        "apiserver", "csi", "default", "etcd", "false", "kube", "kubernetes", "leader", "master", "openshift",
        "primary", "scheduler", "svc", "system", "true",
    ])

    /// Returns a prefix that must stay, such as `rook-ceph-`, because the planner recognizes objects by it. Empty if
    /// there is none.
    static func keptPrefix(of name: String) -> Substring {
        keptPrefixes.first(where: name.hasPrefix).map { name.prefix($0.count) } ?? name.prefix(0)
    }

    private static let keptPrefixes = [
        "etcd-manager-main-", "etcd-server-", "rook-ceph-", "topology-location-",
        PersistentVolumeClaim.firmwareClaimPrefix,
    ]

    /// Returns a suffix that must stay, such as Strimzi's `-kafka`, because the planner recognizes pods by it. Empty if
    /// there is none.
    static func keptSuffix(of value: String, labelled key: String) -> String {
        if key == VaultServerDetector.label, VaultServerDetector.programs[value] != nil { return value }
        return key == StrimziDrainCleaner.label ? StrimziDrainCleaner.suffix(of: value) : ""
    }

    /// The labels whose values Kubernetes defines.
    static let labelsWithStandardValues: Set<String> = [
        "kubernetes.io/os", "kubernetes.io/arch", "beta.kubernetes.io/os", "beta.kubernetes.io/arch",
        Node.windowsBuildLabel, "kubernetes.io/role", "apiserver.kubernetes.io/identity",
        PodSecurityLevel.label, PodSecurityLevel.versionLabel,
    ]
}

/// Generates aliases that sort like the words that they replace.
enum AnonymousNameGenerator {
    /// Returns an alias for each word. The aliases sort in the same order as the words.
    ///
    /// - Parameter words: the words to replace, sorted.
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

    /// The prefixes that keep names in their sort order after anonymization. Each `word` stays unchanged. A name that
    /// sorts after `word` gets an alias with the prefix `next`. For example, `etcd` < `example` < `false` becomes
    /// `etcd` < `eu…` < `false`.
    private static let aliasPrefixes: [(word: String, next: String)] = [
        ("", "aa"), ("apiserver", "b"), ("csi", "ct"), ("default", "df"), ("etcd", "eu"), ("false", "g"),
        ("ingress", "j"), ("kube", "kubec"), ("kubernetes", "l"), ("leader", "m"), ("master", "n"), ("openshift", "p"),
        ("primary", "q"),
        ("rook", "s"), ("system", "t"), ("traefik", "tre"), ("true", "u"),
    ]
}
