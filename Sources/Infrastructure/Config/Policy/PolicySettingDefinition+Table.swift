import ClusterModel

extension PolicySettingDefinition {
    /// All policy options, in the order of the help. To add an option, add a property to ``PolicySettings`` and a row
    /// here.
    package static let table: [PolicySettingDefinition] = [
        PolicySettingDefinition(
            "maxOut",
            \.maxOut,
            PolicyValueParser.nodeLimit.optional(),
            Flag("max-out", of: [.plan], "How many nodes may be unavailable at once, such as 3 or 10% (the default).")
        ),
        PolicySettingDefinition(
            "perZone",
            \.maxOutPerZone,
            PolicyValueParser.nodeLimit.optional(),
            only: (.withZones, unless: nil),
            Flag(
                "per-zone",
                of: [.plan],
                "How many nodes per zone may be unavailable at once, for example 2 or 25% of the zone."
            )
        ),
        PolicySettingDefinition(
            "pools",
            \.pools,
            .pools,
            Flag(
                "pool",
                of: [.plan],
                value: "selector=limit",
                "Limit how many nodes matching a selector may be unavailable at once, as SELECTOR=LIMIT, for example "
                    + "pool=gpu=1 or '!spot=20%'. Repeatable; adds to the pools in the config file."
            )
        ),
        PolicySettingDefinition(
            "oneZoneAtATime",
            \.oneZoneAtATime,
            .toggle,
            only: (.withZones, unless: false),
            Flag("one-zone-at-a-time", of: [.plan], "Keep all nodes of a wave in one zone.")
        ),
        PolicySettingDefinition(
            "defaultBudget",
            \.defaultBudget,
            .defaultBudget,
            Flag(
                "default-budget",
                of: [.plan, .drain],
                "How many pods of a workload without a PodDisruptionBudget may be down at once: none, N or N%."
            )
        ),
        PolicySettingDefinition(
            "canary",
            \.canary,
            .canary,
            Flag(
                "canary",
                of: [.plan],
                value: "nodes[:soak]",
                """
                How many canary workers to maintain first, and how long to observe them before continuing, for \
                example 1, 2:10m or none.
                """
            )
        ),
        PolicySettingDefinition(
            "jobs",
            \.jobs,
            .jobs,
            only: (.withJobs, unless: .evict),
            Flag(
                "jobs",
                of: [.plan, .drain],
                value: "evict|wait|never",
                "How to handle Job pods: evict, wait:DURATION, or never (skip nodes with running Jobs)."
            )
        ),
        PolicySettingDefinition("skip", \.skippedNodes, .nodeNames),
        PolicySettingDefinition(
            "steering",
            \.taintsWaitingNodes,
            .toggle,
            only: (.kubernetes, unless: false),
            Flag("steering", of: [.plan], "Ask the scheduler to avoid nodes still awaiting maintenance.")
        ),
        PolicySettingDefinition(
            "rebalance",
            \.rebalance,
            .toggle,
            only: (.kubernetes, unless: false),
            Flag("rebalance", of: [.plan], "After the last node, move some pods from full nodes to less loaded ones.")
        ),
        PolicySettingDefinition(
            "startFirst",
            \.startFirst,
            .startFirst,
            only: (.kubernetes, unless: .off),
            Flag(
                "start-first",
                of: [.plan, .drain],
                "For single-replica Deployments, start the new pod before stopping the old one. By default, Evenkeel "
                    + "does this only if RBAC and the PDB allow it. Pass --start-first to do so even if the PDB "
                    + "allows no disruptions."
            )
        ),
        PolicySettingDefinition(
            "alwaysDrain",
            \.alwaysDrain,
            .toggle,
            Flag("always-drain", of: [.plan], "Drain every node before installing any update on it.")
        ),
        PolicySettingDefinition(
            "kexec",
            \.kexec,
            .toggle,
            Flag("kexec", of: [.plan], "Reboot with kexec where it is safe, to skip firmware initialization.")
        ),
        PolicySettingDefinition("pullImages", \.pullImages, .toggle),
        PolicySettingDefinition("checkConnections", \.checkConnections, .toggle),
        PolicySettingDefinition("watchFirstNode", \.watchFirstNode, PolicyValueParser<Duration>.duration.optional()),
        PolicySettingDefinition("waivers", \.waivers, .waivers),
        PolicySettingDefinition(
            "maxFailures",
            \.maxFailures,
            .count,
            Flag("max-failures", of: [.run], "Do not start maintenance on any more nodes once this many have failed.")
        ),
        PolicySettingDefinition(
            "onFailure",
            \.onFailure,
            .choice,
            Flag(
                "on-failure",
                of: [.run],
                """
                What to do with a failed node: undo (roll back its playbook steps) or hold (leave it cordoned for \
                inspection).
                """
            )
        ),
        PolicySettingDefinition(
            "onDrift",
            \.onDrift,
            .choice,
            Flag(
                "on-drift",
                of: [.run],
                "What to do if the cluster has changed since planning: replan the remaining nodes, or halt."
            )
        ),
        PolicySettingDefinition(
            "pace",
            \.pace,
            .choice,
            Flag(
                "pace",
                of: [.run],
                "When to start the next nodes: eager (each node as soon as it is safe and within the limits) or wave "
                    + "(after the previous wave has finished)."
            )
        ),
        PolicySettingDefinition(
            "drainAhead",
            \.drainAhead,
            .drainAhead,
            Flag(
                "drain-ahead",
                of: [.run],
                "How many extra nodes may be drained ahead of their turn, in addition to the --max-out limit, for "
                    + "example 2 or 3%. Requires --pace eager."
            )
        ),
        PolicySettingDefinition("podsAtOnce", \.maxConcurrentEvictions, PolicyValueParser.count.optional(orNone: true)),
        PolicySettingDefinition(
            "onWindowClose",
            \.onWindowClose,
            .choice,
            Flag(
                "on-window-close",
                of: [.run],
                "What to do with nodes still in maintenance when a window closes: finish (complete their maintenance) "
                    + "or pause (stop after the current step and continue in the next window)."
            )
        ),
    ]
}
