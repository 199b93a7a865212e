/// Describes which parts of a JSON value a snapshot keeps. A field that is not listed never reaches the file.
indirect enum FieldAllowlist: Sendable {
    /// A value that is copied unchanged: a quantity, a version, a time, or a word that Kubernetes defines.
    case plain
    /// A map of quantities by resource name. A taint key that equals one of these resource names is not anonymized.
    case amounts
    /// A UID that identifies the cluster. An anonymous snapshot omits it.
    case identity
    /// A name that users, cloud providers or controllers have chosen. An anonymous snapshot replaces it.
    case name
    /// The key of a label or a taint.
    case key
    /// A label or taint value that belongs to the `key` field of the same object.
    case value
    /// Only the presence of the field is kept, not its content.
    case presence
    /// A Lease's `holderIdentity`, which has the form `NODE_UUID`. Only the node name is kept.
    case leaseHolder
    /// A CEL expression. Its string literals may contain names.
    case expression
    /// A command line, of which only the API server's `--etcd-servers` flag is kept.
    case etcdServersFlag
    /// A value that is kept only for a container with `imagePullPolicy: Never`.
    case ifNeverPulled(FieldAllowlist)
    /// An `emptyDir` field, which is kept only if the pod stores data in `emptyDir` volumes. This is decided when the
    /// snapshot is taken, because the snapshot omits the volume mounts.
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
    /// An object of which these members are kept. If Evenkeel does not know a member at all, the member's name is kept
    /// too, because the member may affect scheduling.
    case strict([String: FieldAllowlist], knowing: JSONFieldNameSet)
}
