/// What a taken snapshot keeps of a value: what is not named by a shape never gets into the file.
indirect enum FieldAllowlist: Sendable {
    /// Amounts, versions, moments, and words that Kubernetes defines; they stay as they are.
    case plain
    /// Amounts by the names of resources; taints of the same names keep theirs.
    case amounts
    /// What tells an object from one of the same name in another cluster. An anonymous snapshot leaves it out.
    case identity
    /// What people, clouds or controllers have named.
    case name
    /// The key of a label or a taint.
    case key
    /// A value that belongs to the `key` beside it.
    case value
    /// That there is something, whatever it holds.
    case presence
    /// The holder of a lease, `NODE_UUID`, without the last part.
    case leaseHolder
    /// An expression in CEL: names stand in it between quotation marks.
    case expression
    /// Of a command only the flag that says where an API server keeps the cluster's state, and nothing of other commands.
    case etcdServersFlag
    /// The same, but only of a container that never pulls its image.
    case ifNeverPulled(FieldAllowlist)
    /// The same, but not of a pod that keeps no data in such volumes: where its containers mount them is left out.
    case emptyDir(FieldAllowlist)
    case labels
    /// Those that a rule reads.
    case annotations
    /// Conditions that a rule reads.
    case conditions
    case list(FieldAllowlist)
    /// Values of one shape by names that a driver gives.
    case attributes(FieldAllowlist)
    /// These members, and no others.
    case object([String: FieldAllowlist])
    /// The same; but of a member that is neither here nor among the known ones it stays that there is such a one, as nobody
    /// knows what it means for the pod.
    case strict([String: FieldAllowlist], knowing: FieldNameSet)
}
