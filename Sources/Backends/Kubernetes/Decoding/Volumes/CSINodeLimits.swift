import ClusterModel

/// The drivers of volumes that have registered on a node, and how many volumes of each it attaches at most, as its CSINode
/// says.
struct CSINodeLimits: Hashable {
    var node = ""
    /// `Int.max` for a driver without a limit.
    var counts: [String: Int] = [:]
    /// Labels by which the drivers tell where the machine stands.
    var topologyKeys: Set<String> = []

    init(json cursor: inout JSONCursor, _ shared: ParseCache) throws {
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
        counts[name] = count ?? .max
    }
}

/// Volumes of Kubernetes' own former plugins are attached by these drivers (`csi-translation-lib`).
enum InTreeVolumes {
    /// By the field of a PersistentVolume.
    static func driver(of field: JSONStringSlice) -> String? {
        migrations.first { field.is($0.field) }?.driver
    }

    /// Reads a volume that a pod names without a claim: the scheduler counts it for the driver, too.
    static func volume(in field: JSONStringSlice, _ cursor: inout JSONCursor) throws -> Volume? {
        guard let plugin = migrations.first(where: { field.is($0.field) }) else { return nil }
        var disk = ""
        try cursor.object(at: plugin.disk) { disk = try $0.text() }
        if disk.isEmpty { return nil }
        return Volume(
            claim: ClaimID(namespace: "", name: disk),
            binding: .bound(volume: disk),
            driver: plugin.driver
        )
    }

    /// By the provisioner of a StorageClass; those that are not Kubernetes' own are drivers themselves.
    static func driver(ofProvisioner name: String) -> String? {
        let isInTree = name.isEmpty || name.hasPrefix("kubernetes.io/")
        return isInTree ? migrations.first { $0.provisioner == name }?.driver : name
    }

    /// The fields of a volume that tell such a plugin, each with the one that names the disk.
    static var fields: [(field: String, disk: String)] {
        migrations.map { ($0.field.description, $0.disk.description) }
    }

    static var drivers: [String] { migrations.map(\.driver) }

    private struct CSIMigration {
        var field: StaticString
        /// The member that names the disk.
        var disk: StaticString
        var provisioner: String
        var driver: String

        init(_ field: StaticString, _ disk: StaticString, _ provisioner: String, _ driver: String) {
            (self.field, self.disk, self.provisioner, self.driver) = (field, disk, provisioner, driver)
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
