import Support

/// Finds the server of a network volume, in a PersistentVolume or in a pod's own volumes.
enum VolumeServerAddress {
    /// The `volumeAttributes` in which CSI drivers name their server.
    static let attributes = ["server", "source", "targetPortal", "portal", "host"]

    /// Returns the server's host. Nil if this kind of volume names none.
    ///
    /// - Parameter cursor: a cursor at the value of the volume source `kind`, such as `nfs`.
    static func host(in kind: JSONStringSlice, _ cursor: JSONCursor) -> String? {
        guard kind.is("nfs") || kind.is("iscsi") || kind.is("csi") else { return nil }
        var cursor = cursor
        var fields: [String: String] = [:]
        tryOrLog {
            if kind.is("csi") {
                try cursor.object(at: "volumeAttributes") { fields = try $0.map() }
            } else {
                fields = try cursor.map()
            }
        }
        return attributes.compactMap { fields[$0] }.compactMap { NetworkAddress($0)?.host }.first
    }

    /// The fields that a snapshot keeps of `volumeAttributes`.
    static var allowlist: [String: FieldAllowlist] {
        Dictionary(uniqueKeysWithValues: attributes.map { ($0, FieldAllowlist.name) })
    }
}
