import ClusterModel

/// Something that each new pod gets from its node. `library/pod-environment.sh` reads the raw values, and has the limits.
package enum PodEnvironment: String, CaseIterable {
    case token, files, processes, descriptors, memory, privileges, disk, programs, hairpin, loopback, logs, shm

    var failureText: LocalizableMessage {
        switch self {
        case .token: "a new pod gets an empty volume instead of its service account token"
        case .files: "a new pod cannot read /etc/hosts or /etc/resolv.conf as a non-root user"
        case .processes: "a new pod is limited to fewer than 256 processes"
        case .descriptors: "a new pod is limited to fewer than 8192 open files"
        case .memory: "the memory limit that the node imposes on containers is too low"
        case .privileges: "the container runtime cannot grant a pod the default Linux capabilities"
        case .disk: "a new pod has too little ephemeral storage for files or logs"
        case .programs: "a new pod cannot run binaries from an emptyDir volume"
        case .hairpin: "a new pod cannot reach itself through a Service"
        case .loopback: "the containers of a new pod cannot reach each other on localhost"
        case .logs: "the logs of a new pod are not in /var/log/pods, where log collectors read them"
        case .shm: "a new pod cannot use /dev/shm as a non-root user, or gets less than 64 MiB there"
        }
    }
}
