import ClusterModel

/// A parsed CSINode: the CSI drivers of a node, and the maximum number of volumes that each can attach.
struct CSINodeVolumeLimits: Hashable {
    var node = ""
    /// `Int.max` for a driver without a limit.
    var limitsByDriver: [String: Int] = [:]
    var topologyKeys: Set<String> = []

    init(json cursor: inout JSONCursor, _ shared: JSONParseCache) throws {
        var head = ObjectMetadata()
        try cursor.object { cursor, key in
            switch key {
            case "metadata": try head.read(&cursor, shared, annotations: .none)
            case "spec": try cursor.object(at: "drivers") { try $0.array { try readDriver(&$0) } }
            default: try cursor.skip()
            }
        }
        node = head.name
    }

    private mutating func readDriver(_ cursor: inout JSONCursor) throws {
        var name = ""
        var count: Int?
        try cursor.object { cursor, key in
            switch key {
            case "name": name = try cursor.text()
            case "topologyKeys": topologyKeys.formUnion(try cursor.strings())
            case "allocatable": try cursor.object(at: "count") { count = try $0.integer(in: 0...Int(Int32.max)) }
            default: try cursor.skip()
            }
        }
        limitsByDriver[name] = count ?? .max
    }
}

/// Maps the former in-tree volume plugins to the CSI drivers that replace them (`csi-translation-lib`).
enum InTreeVolumes {
    /// The CSI driver for a volume source field of a PersistentVolume.
    static func driver(of field: JSONStringSlice) -> String? {
        migrations.first { field.is($0.field) }?.driver
    }

    /// Reads an inline in-tree volume, such as `awsElasticBlockStore`. The scheduler counts it against the attach limit
    /// of the matching CSI driver.
    static func volume(in field: JSONStringSlice, _ cursor: inout JSONCursor) throws -> Volume? {
        guard let plugin = migrations.first(where: { field.is($0.field) }) else { return nil }
        var disk = ""
        try cursor.object(at: plugin.diskIDField) { disk = try $0.text() }
        if disk.isEmpty { return nil }
        return Volume(
            claim: ClaimID(namespace: "", name: disk),
            binding: .bound(volume: disk),
            driver: plugin.driver
        )
    }

    /// The CSI driver for a StorageClass's provisioner. A provisioner outside `kubernetes.io/` is itself the driver's
    /// name.
    static func driver(ofProvisioner name: String) -> String? {
        let isInTree = name.isEmpty || name.hasPrefix("kubernetes.io/")
        return isInTree ? migrations.first { $0.provisioner == name }?.driver : name
    }

    /// For each in-tree plugin: the name of its volume source field, and the name of the nested field that identifies
    /// the disk.
    static var fields: [(field: String, disk: String)] {
        migrations.map { ($0.field.description, $0.diskIDField.description) }
    }

    static var drivers: [String] { migrations.map(\.driver) }

    private struct CSIMigration {
        var field: StaticString
        /// For example `volumeID`.
        var diskIDField: StaticString
        var provisioner: String
        var driver: String

        init(_ field: StaticString, _ diskIDField: StaticString, _ provisioner: String, _ driver: String) {
            (self.field, self.diskIDField, self.provisioner, self.driver) = (field, diskIDField, provisioner, driver)
        }
    }

    private static let migrations = [
        CSIMigration("awsElasticBlockStore", "volumeID", "kubernetes.io/aws-ebs", "ebs.csi.aws.com"),
        CSIMigration("gcePersistentDisk", "pdName", "kubernetes.io/gce-pd", "pd.csi.storage.gke.io"),
        CSIMigration("azureDisk", "diskURI", "kubernetes.io/azure-disk", "disk.csi.azure.com"),
        CSIMigration("azureFile", "shareName", "kubernetes.io/azure-file", "file.csi.azure.com"),
        CSIMigration("cinder", "volumeID", "kubernetes.io/cinder", "cinder.csi.openstack.org"),
        CSIMigration("vsphereVolume", "volumePath", "kubernetes.io/vsphere-volume", "csi.vsphere.vmware.com"),
        CSIMigration("portworxVolume", "volumeID", "kubernetes.io/portworx-volume", "pxd.portworx.com"),
    ]
}
