import ClusterModel

/// A request to the API server or the etcd of one machine. `library/own-servers.sh` reads the raw values.
package enum OwnServerRequest: String {
    case etcd, clients, kubelets, tokens, logs, extensions, admission
    /// The test has the name `keys:A+B`. A and B stand for the keys that the server had before the steps.
    case keys
    /// These tests name a static pod, as in `manifest:kube-scheduler`.
    case manifest, leader

    package init?(_ test: ConnectionTest) {
        guard test.kind == .ownServer, let name = test.name else { return nil }
        self.init(rawValue: String(name.prefix { $0 != ":" }))
    }

    /// True if the answer depends on pods elsewhere in the cluster, such as a webhook.
    package var needsOtherPods: Bool { self == .extensions || self == .admission }

    func failureText(of test: ConnectionTest) -> LocalizableMessage {
        let component = String(test.name?.drop { $0 != ":" }.dropFirst() ?? "")
        return switch self {
        case .manifest: "the node's \(component) is unhealthy or does not match its manifest"
        case .leader: "no \(component) is renewing the leader election Lease"
        case .etcd: "the node's etcd member rejects new clients or has an active alarm"
        case .clients: "the node's API server fails requests that use the credentials and server name in admin.conf"
        case .kubelets: "the node's API server does not let kubelets access their own Node objects"
        case .tokens: "the node's API server rejects service account tokens"
        case .keys: "the node's API server signs tokens or encrypts Secrets with a key that the other API servers lack"
        case .logs: "the node's API server cannot read pod logs"
        case .extensions: "the node's API server cannot list aggregated APIs, such as metrics"
        case .admission: "the node's API server rejects a dry-run request to create a copy of a running pod"
        }
    }
}
