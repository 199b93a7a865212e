/// Describes which parts of a JSON value a snapshot keeps. A field that is not listed never reaches the file.
indirect enum FieldAllowlist: Sendable {
    /// A value that is copied unchanged: a quantity, a version, a time, or a word that Kubernetes defines.
    case plain
    /// A map of quantities by resource name, such as a container's requests. Anonymization does not change these
    /// resource names, even when one of them is the key of a taint.
    case amounts
    /// A UID that identifies the cluster. An anonymous snapshot omits it.
    case identity
    /// A name that users, cloud providers or controllers have chosen. An anonymized snapshot replaces the name with an
    /// alias.
    case name
    /// The key of a label or a taint.
    case key
    /// The value of a label or a taint. The label's or taint's key is in the `key` field of the same JSON object.
    case value
    /// Only the presence of the field is kept, not its content.
    case presence
    /// A Lease's `holderIdentity`, which has the form `NODE_UUID`. Only the node name is kept.
    case leaseHolder
    /// A CEL expression. An anonymous snapshot must hide the names in its string literals.
    case expression
    /// A container's command line. The snapshot keeps only the API server's `--etcd-servers` flag.
    case etcdServersFlag
    /// A value that the snapshot keeps only for a container with `imagePullPolicy: Never`.
    case ifNeverPulled(FieldAllowlist)
    /// An `emptyDir` field. The snapshot keeps it only if the pod stores data in `emptyDir` volumes. Evenkeel decides
    /// that from the volume mounts while it takes the snapshot. The mounts themselves are not saved.
    case emptyDir(FieldAllowlist)
    case labels
    /// Only the annotations that planning reads.
    case annotations
    /// Only the conditions that planning reads.
    case conditions
    case list(FieldAllowlist)
    /// A map with keys that a device driver defines. The same allowlist applies to every value.
    case attributes(FieldAllowlist)
    /// An object with only these members.
    case object([String: FieldAllowlist])
    /// A JSON object with three kinds of members. The listed members are kept. The members in `knowing` are dropped.
    /// All other members are unknown to Evenkeel and may affect scheduling, so their names are kept.
    case strict([String: FieldAllowlist], knowing: JSONFieldNameSet)
}
