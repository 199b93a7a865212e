/// Describes which parts of a JSON value a snapshot keeps. A field that is not listed never reaches the file.
indirect enum FieldAllowlist: Sendable {
    /// A value that is copied unchanged: a quantity, a version, a time, or a word that Kubernetes defines.
    case verbatim
    /// Quantities by resource name, such as a container's requests. These names are never anonymized, even as taint
    /// keys.
    case amounts
    /// A UID that identifies the cluster. An anonymous snapshot omits it.
    case clusterUID
    /// A name that users, cloud providers or controllers have chosen. An anonymized snapshot replaces the name with an
    /// alias.
    case name
    /// The key of a label or a taint.
    case key
    /// The `value` field in a label or taint of the form `{key: …, value: …}`.
    case value
    /// Only the presence of the field is kept, not its content.
    case presence
    /// A Lease's `holderIdentity`, which has the form `<node>_<uuid>`. Only the node name is kept.
    case leaseHolder
    /// A CEL expression. An anonymous snapshot must hide the names in its string literals.
    case expression
    /// A container's command line. The snapshot keeps only the API server's `--etcd-servers` flag.
    case etcdServersFlag
    /// The name of a container's image.
    case image
    /// A value of a container or a pod that the snapshot keeps only if a plan needs the image, or one of the images.
    case ifImageIsKept(FieldAllowlist)
    /// An `emptyDir` volume. The snapshot keeps it only if the pod stores data in such volumes.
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
    /// Keeps the listed fields of an object, and drops the fields in `knowing`. For an unknown field, keeps only the
    /// name, because the field might affect scheduling.
    case strict([String: FieldAllowlist], knowing: SkippableJSONFields)
}
