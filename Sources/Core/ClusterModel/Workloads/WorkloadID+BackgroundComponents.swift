extension WorkloadID {
    /// It works for the cluster and not for people: hardly anybody notices that it is away for a minute, and then it catches up.
    package var isBackgroundComponent: Bool {
        let words = Set(name.split(separator: "-").map(String.init))
        // Traffic of users goes through these, whatever else they are called.
        if !words.isDisjoint(with: ["gateway", "ingress", "proxy", "router"]) { return false }
        return !words.isDisjoint(with: Self.backgroundKeywords)
            || Self.backgroundNames.contains { name == $0 || name.hasSuffix("-\($0)") }
    }

    /// It works for the nodes on which it runs, such as an exporter of metrics or the plugin of a device.
    var isNodeAgent: Bool {
        let words = name.split(separator: "-").map(String.init)
        return isBackgroundComponent || words.contains { ["agent", "driver", "metrics", "plugin"].contains($0) }
    }

    /// Words in the names of such programs.
    package static let backgroundKeywords: Set<String> = [
        "autoscaler", "cainjector", "controller", "descheduler", "exporter", "operator", "provisioner", "recommender",
        "reloader", "resizer", "snapshotter", "updater",
    ]

    /// Programs whose names have none of these words.
    private static let backgroundNames = [
        "argocd-dex-server", "argocd-redis", "argocd-repo-server", "cert-manager", "external-dns", "kube-state-metrics",
        "metrics-server", "prometheus-adapter",
    ]
}
