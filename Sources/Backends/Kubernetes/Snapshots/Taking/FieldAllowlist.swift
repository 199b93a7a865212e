/// Describes which parts of a JSON value a snapshot keeps. A field that is not listed never reaches the file.
indirect enum FieldAllowlist: Sendable {
    /// A value that is copied unchanged: a quantity, a version, a time, or a word that Kubernetes defines.
    case plain
    /// A map of quantities by resource name, such as a container's requests. Anonymization keeps these resource names,
    /// also where a taint uses one as its key.
    case amounts
    /// A UID that identifies the cluster. An anonymous snapshot omits it.
    case identity
    /// A name that users, cloud providers or controllers have chosen. An anonymous snapshot replaces it.
    case name
    /// The key of a label or a taint.
    case key
    /// The value of a label or a taint. The label's or taint's key is in the `key` field of the same JSON object.
    case value
    /// Only the presence of the field is kept, not its content.
    case presence
    /// A Lease's `holderIdentity`, which has the form `NODE_UUID`. Only the node name is kept.
    case leaseHolder
    /// A CEL expression. Its string literals may contain names.
    case expression
    /// A command line, of which only the API server's `--etcd-servers` flag is kept.
    case etcdServersFlag
    /// A value that the snapshot keeps only for a container with `imagePullPolicy: Never`.
    case ifNeverPulled(FieldAllowlist)
    /// An `emptyDir` field, which the snapshot keeps only if the pod stores data in `emptyDir` volumes. Only the volume
    /// mounts show whether it does, and the snapshot omits them. So the decision is made when the snapshot is taken.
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
    /// A JSON object of which the snapshot keeps the listed members. Members in `knowing` are dropped. Of any other
    /// member, the snapshot keeps the name, because a member that Evenkeel does not know may affect scheduling.
    case strict([String: FieldAllowlist], knowing: JSONFieldNameSet)
}
