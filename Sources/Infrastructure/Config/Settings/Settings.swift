/// What a site sets once for every campaign, from `evenkeel.yaml`; each value has a default.
package struct Settings: Hashable, Sendable {
    /// The cluster's name in plans and reports; nil for the name in the kubeconfig.
    package var cluster: String?
    package var kubernetes: KubernetesSettings
    package var swarm: SwarmSettings
    package var compose: ComposeSettings
    package var ecs: ECSSettings
    /// Nil where nothing stands before the hosts that could be told.
    package var balancer: LoadBalancerSettings?
    /// A file of certificate authorities, besides the machine's, that the web servers of probes, gates, hooks and Prometheus
    /// may have.
    package var ca: String?
    /// A private file with lines of `NAME=VALUE`: the secret inputs of this site's playbooks.
    package var secrets: String?
    package var ssh: SSHSettings
    /// What holds for some nodes only; for each value the first entry that matches and has it wins.
    package var nodes: [NodeSettings]
    package var policy: PolicySettings
    /// When maintenance is allowed; empty means always.
    package var windows: [MaintenanceWindowSettings]
    package var gates: [GateSettings]
    package var hooks: [HookSettings]
    /// Nil where the others find out by themselves that a database's primary has left.
    package var switchOver: DatabaseSwitchoverSettings?
    package var timeouts: TimeoutSettings
    /// What was promised to those who use the workloads.
    package var objectives: [ObjectiveSettings]
    /// Whom reports are for.
    package var report: ReportSettings
    /// How workloads are looked at from outside.
    package var probes: [ProbeSettings]
    /// What an agent does here for those who may not enter.
    package var orders: RemoteAgentSettings
    /// What is done in each window without anybody at a keyboard.
    package var maintenance: [ScheduledMaintenanceSettings] = []
    /// Nil where a person frees the pods of dead machines.
    package var deadMachines: DeadMachineSettings?

    /// What holds where there is no file.
    package static let `default` = Settings()

    package init(
        cluster: String? = nil,
        kubernetes: KubernetesSettings = KubernetesSettings(),
        swarm: SwarmSettings = SwarmSettings(),
        compose: ComposeSettings = ComposeSettings(),
        ecs: ECSSettings = ECSSettings(),
        balancer: LoadBalancerSettings? = nil,
        ca: String? = nil,
        secrets: String? = nil,
        ssh: SSHSettings = SSHSettings(),
        nodes: [NodeSettings] = [],
        policy: PolicySettings = PolicySettings(),
        windows: [MaintenanceWindowSettings] = [],
        gates: [GateSettings] = [],
        hooks: [HookSettings] = [],
        switchOver: DatabaseSwitchoverSettings? = nil,
        timeouts: TimeoutSettings = TimeoutSettings(),
        objectives: [ObjectiveSettings] = [],
        report: ReportSettings = ReportSettings(),
        probes: [ProbeSettings] = [],
        orders: RemoteAgentSettings = RemoteAgentSettings()
    ) {
        self.cluster = cluster
        self.kubernetes = kubernetes
        self.swarm = swarm
        self.compose = compose
        self.ecs = ecs
        self.balancer = balancer
        self.ca = ca
        self.secrets = secrets
        self.ssh = ssh
        self.nodes = nodes
        self.policy = policy
        self.windows = windows
        self.gates = gates
        self.hooks = hooks
        self.switchOver = switchOver
        self.timeouts = timeouts
        self.objectives = objectives
        self.report = report
        self.probes = probes
        self.orders = orders
    }
}

/// What stands on a report besides its figures.
package struct ReportSettings: Hashable, Sendable {
    package var customer: String?
    package var contract: String?

    package init(customer: String? = nil, contract: String? = nil) {
        self.customer = customer
        self.contract = contract
    }
}

/// How a pod that leads others, as a database's primary, hands over before it is evicted.
package struct DatabaseSwitchoverSettings: Hashable, Sendable {
    /// A line of shell on this machine, with `$NAMESPACE`, `$POD`, `$WORKLOAD` and `$NODE`. It ends once another pod leads.
    package var command: String
    package var timeout: Duration

    package init(command: String, timeout: Duration = .seconds(120)) {
        self.command = command
        self.timeout = timeout
    }
}

/// How to reach the Kubernetes API.
package struct KubernetesSettings: Hashable, Sendable {
    /// Nil for `$KUBECONFIG`, else `~/.kube/config`; with `via`, a file on those nodes, and nil for the usual ones.
    package var kubeconfig: String?
    /// Nil for the kubeconfig's current context.
    package var context: String?
    /// URLs of API servers to ask instead of the kubeconfig's; the next where one does not answer.
    package var endpoints: [String]
    /// Nodes through whose SSH the API is reached, each as `[USER@]NODE[:PORT]`; the next where one does not answer.
    package var via: [String]
    /// How many requests the API is asked on end, and how many at once after a pause.
    package var requestsPerSecond = 50
    package var burst = 100
    /// Whether nodes show their maintenance as conditions; nil for servers from 1.37 on.
    package var nodeConditions: Bool?

    package init(
        kubeconfig: String? = nil,
        context: String? = nil,
        endpoints: [String] = [],
        via: [String] = []
    ) {
        self.kubeconfig = kubeconfig
        self.context = context
        self.endpoints = endpoints
        self.via = via
    }
}

/// How to reach a Docker Swarm; the cluster is one if any of this is given.
package struct SwarmSettings: Hashable, Sendable {
    /// Managers through whose SSH the API is reached, each as `[USER@]NODE[:PORT]`; the next where one does not answer.
    package var via: [String]
    /// The engine's socket on this machine, where that is a manager itself.
    package var socket: String?

    package var isConfigured: Bool { !via.isEmpty || socket != nil }

    package init(via: [String] = [], socket: String? = nil) {
        self.via = via
        self.socket = socket
    }
}

/// How to reach the nodes.
package struct SSHSettings: Hashable, Sendable {
    /// How a script becomes root.
    package enum Become: String, CaseIterable, Hashable, Sendable {
        case sudo
        case none
    }

    /// Nil for the one that the ssh configuration gives.
    package var user: String?
    package var port = 22
    /// The private key's file; nil for those of the ssh configuration.
    package var identity: String?
    /// Whether the keys of the agent that `SSH_AUTH_SOCK` names are tried before that file.
    package var agent = true
    package var knownHosts = "~/.ssh/known_hosts"
    /// Servers that are not listed are trusted, and listed from then on.
    package var acceptNewHostKeys = false
    /// Through which servers the nodes are reached, first to last, each as `[USER@]HOST[:PORT]`.
    package var jump: [String] = []
    /// Of no matter where the user is root.
    package var become = Become.sudo
    /// A private file that holds the password sudo asks for; nil where it asks for none.
    package var sudoPasswordFile: String?
    package var connectTimeout: Duration = .seconds(10)
    /// The user's ssh configuration, which gives what this file does not.
    package var config = "~/.ssh/config"
    /// The keys that the file gives a value to.
    package var explicitKeys: Set<String> = []

    package init() {}
}

/// How long the cluster may take before a run halts.
package struct TimeoutSettings: Hashable, Sendable {
    /// For all pods to have left a node, refused evictions included.
    package var drain: Duration = .seconds(1800)
    /// For one pod to end after it was told to; nil for as long as the drain may take.
    package var pod: Duration?
    /// For a node to be Ready after its service.
    package var nodeReady: Duration = .seconds(600)
    /// For the workloads to be healthy again after a wave.
    package var recover: Duration = .seconds(900)

    package init() {}
}
