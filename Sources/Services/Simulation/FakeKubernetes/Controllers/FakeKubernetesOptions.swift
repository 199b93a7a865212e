package import ClusterModel

/// The behavior of the fake cluster. Delays are drawn randomly from their ranges, using the cluster's seed.
package struct FakeKubernetesOptions: Sendable {
    /// The time that a controller takes to react to a change.
    package var controllerDelay: ClosedRange<Duration> = .milliseconds(20) ... .milliseconds(120)
    /// The time that the disruption controller takes to update a PDB's status. Until the update, an eviction is refused
    /// with "still being processed".
    package var budgetDelay: ClosedRange<Duration> = .milliseconds(20) ... .milliseconds(120)
    /// The time between the scheduling of two pods.
    package var schedulerDelay: ClosedRange<Duration> = .milliseconds(5) ... .milliseconds(30)
    /// The delay from a cordon until the node gets the `node.kubernetes.io/unschedulable` taint.
    package var taintDelay: ClosedRange<Duration> = .milliseconds(100) ... .milliseconds(300)
    /// The time from the scheduling of a pod until it is Running.
    package var startDelay: ClosedRange<Duration> = .seconds(1) ... .seconds(3)
    /// The time from Running to Ready.
    package var readyDelay: ClosedRange<Duration> = .seconds(1) ... .seconds(4)
    /// The time that a pod takes to stop, unless its grace period ends earlier.
    package var stopDelay: ClosedRange<Duration> = .seconds(1) ... .seconds(5)
    /// The time from a kubelet's last heartbeat until its node is Ready=Unknown.
    package var nodeMonitorGracePeriod: Duration = .seconds(50)
    /// How often a kubelet reports that nothing has changed (`nodeStatusReportFrequency`).
    package var heartbeatInterval: Duration = .seconds(300)
    /// How many recent writes the server keeps in its history. A watch can be resumed only from a revision within this
    /// history.
    package var historyLimit = 20_000
    /// The API server's version. Below 1.21 it serves `policy/v1beta1` only.
    package var serverVersion = Version(major: 1, minor: 36, patch: 2)
    /// If set, the API server behaves like this older Kubernetes version (its emulated version).
    package var emulatedVersion: Version?
    /// Simulated seconds per real second. Watch timeouts and bookmark intervals are multiplied by it, because clients
    /// measure them in real time.
    package var timeScale = 1.0
    /// The interval between bookmarks, for a watch that requests them.
    package var bookmarkInterval: Duration = .seconds(60)

    /// If set, every request must carry this token, or it gets a 401.
    package var bearerToken: String?
    /// The token of a user without any rights. Used only if `bearerToken` is set.
    package static let unprivilegedToken = "powerless"
    /// The maximum number of entries in the audit log.
    package var auditLimit = 10_000

    package init() {}

    /// The API versions that the server serves for the group `policy`, the preferred one first.
    var policyVersions: [String] {
        if serverVersion < Version(major: 1, minor: 21) { return ["v1beta1"] }
        return serverVersion < Version(major: 1, minor: 25) ? ["v1", "v1beta1"] : ["v1"]
    }

    /// The newest version of Eviction that the server knows. The server accepts older versions too.
    var evictionVersion: String { serverVersion < Version(major: 1, minor: 22) ? "v1beta1" : "v1" }
}

/// Pod annotations that control how the fake kubelet runs a pod.
package enum FakePodLifecycleAnnotations {
    /// The number of seconds after which a Job's pod succeeds.
    package static let runSeconds = "practice.evenkeel.io/run-seconds"
    /// The number of seconds that a pod takes to stop, instead of a random delay.
    package static let stopSeconds = "practice.evenkeel.io/stop-seconds"
    /// The number of seconds from Running to Ready, instead of a random delay. With `never`, the pod does not become
    /// ready.
    package static let readySeconds = "practice.evenkeel.io/ready-seconds"
}

/// Faults that a test can inject into the fake API server.
package struct FakeAPIFaults: Sendable {
    /// The denials that an admission webhook returns for evictions, by prefix of the pod's name.
    package var evictionDenials: [String: WebhookDenial] = [:]

    package struct WebhookDenial: Sendable {
        package var code: Int
        package var message: String

        package init(code: Int, message: String) {
            self.code = code
            self.message = message
        }
    }

    /// If set, requests get a plain-text 429 with this Retry-After in seconds. `/version` and the health checks are
    /// exempt.
    package var overloadRetryAfter: Int?
    /// How many more requests get the 429 response of an overloaded server. If nil, all requests get it until
    /// `overloadRetryAfter` is cleared.
    package var overloadedRequests: Int?
    /// True if clients are not allowed to create pods.
    package var forbidsPodCreation = false
    /// The namespaces in which clients are not allowed to create pods.
    package var namespacesWithoutPodCreation: Set<String> = []
    /// The images that no registry has. Only nodes that list them in their status can start them.
    package var lostImages: Set<String> = []
    /// The images that only pods with `imagePullSecrets` can pull.
    package var privateImages: Set<String> = []
    /// If set, every write request fails with a 500 and this message.
    package var writeFailureMessage: String?

    package init() {}
}
