import ClusterModel

/// The names that anonymization leaves unchanged, because Kubernetes or a planning rule depends on them. Any cluster
/// may have these names, so they reveal nothing.
enum NamesExemptFromAnonymization {
    static func contains(_ name: String) -> Bool { all.contains(name) || name.hasPrefix("kubernetes.io/") }

    private static let all: Set<String> = Set(
        [
            "default-scheduler", "kube-controller-manager", "kube-scheduler", "pods", "pods/binding", "pods/eviction",
            "pods/*", "*/binding", "*/eviction", "rook-ceph-osd", "rook-ceph-mon",
            "rook-ceph-crashcollector", "rook-ceph-exporter", "instance-manager", "hotplug-disk",
            "0.0.0.0", "127.0.0.1", "nodes", "guard", "fargate", "virtual-kubelet", Volume.longhorn,
            Workload.startFirst, EvictionRisk.gkeScheduler,
        ] + InTreeVolumes.drivers
    ).union(ExternalMaintenance.knownValues).union(PersistentVolumeIndex.mountingDrivers)

    /// The words that are never anonymized, in any position of a name. Examples are the words in `kube-system`,
    /// `kube-apiserver-NODE`, `etcd-NODE`, `openshift-…` and `default/kubernetes`. Some words from the domains of
    /// drivers and from annotation values are included too.
    static let words = WorkloadID.backgroundKeywords.union([
        "apiserver", "csi", "default", "etcd", "false", "kube", "kubernetes", "leader", "master", "openshift",
        "primary", "scheduler", "system", "true",
    ])

    /// Returns the prefix of the name that anonymization must keep, such as `rook-ceph-`. Evenkeel's planner recognizes
    /// certain objects by such prefixes. Empty if the name has no such prefix.
    static func keptPrefix(of name: String) -> Substring {
        keptPrefixes.first(where: name.hasPrefix).map { name.prefix($0.count) } ?? name.prefix(0)
    }

    private static let keptPrefixes = [
        "etcd-manager-main-", "etcd-server-", "rook-ceph-", "topology-location-",
        PersistentVolumeClaim.firmwareClaimPrefix,
    ]

    /// Returns the suffix of a label value that anonymization must keep, such as `-kafka` in a Strimzi label.
    /// Evenkeel's planner recognizes certain pods by such suffixes. Empty if the value has no such suffix.
    static func keptSuffix(of value: String, labelled key: String) -> String {
        if key == VaultServerDetector.label, VaultServerDetector.programs[value] != nil { return value }
        return key == StrimziDrainCleaner.label ? StrimziDrainCleaner.suffix(of: value) : ""
    }

    /// The labels whose values Kubernetes defines.
    static let keysOfPlainValues: Set<String> = [
        "kubernetes.io/os", "kubernetes.io/arch", "beta.kubernetes.io/os", "beta.kubernetes.io/arch",
        Node.windowsBuildLabel, "kubernetes.io/role", "apiserver.kubernetes.io/identity",
        PodSecurityLevel.label,
    ]
}

/// Generates the aliases for anonymization. The aliases sort in the same order as the words that they replace. They
/// also keep their order relative to the words that are not anonymized.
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

    /// The words that anonymization does not replace, in sorted order. Each word has an alias prefix, which sorts
    /// between this word and the next one. For example, a name between `etcd` and `false` gets an alias that starts
    /// with `eu`. So the alias sorts like the original name.
    private static let aliasPrefixes: [(word: String, next: String)] = [
        ("", "aa"), ("apiserver", "b"), ("csi", "ct"), ("default", "df"), ("etcd", "eu"), ("false", "g"),
        ("kube", "kubec"), ("kubernetes", "l"), ("leader", "m"), ("master", "n"), ("openshift", "p"), ("primary", "q"),
        ("rook", "s"), ("system", "t"), ("true", "u"),
    ]
}
