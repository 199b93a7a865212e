import ClusterModel

@testable import PlanModel
@testable import Planning

/// A random cluster of three or four nodes and a few pods with inter-pod rules, generated from a seed.
struct RandomRuleCluster {
    enum Topology: String {
        case host = "kubernetes.io/hostname"
        case zone = "topology.kubernetes.io/zone"
    }

    /// The requests and scheduling rules of one workload's pods.
    struct WorkloadSpec {
        var size = 1
        var allowed = 1
        var avoids: (app: Int, topology: Topology)?
        var needs: (app: Int, topology: Topology)?
        var spread: Topology?
        var honorsTaints = false
        var bindsPort = false
        /// The zone of the workload's volume. Nil if the workload has no zonal volume.
        var volumeZone: Int?
        /// The cores that the pod template requests. Nil if the template has the same requests as the running pods.
        var template: Int?
        /// True if each pod has its own volume that a CSI driver attaches.
        var hasDisk = false
        /// True if each pod claims a device.
        var hasDevice = false
    }

    static let capacity = 4

    var zones: [Int] = []
    var apps: [WorkloadSpec] = []
    /// Indexed by pod: the index of its workload in `apps`.
    var app: [Int] = []
    var home: [Int] = []
    var maxOut = 1
    var perZone: Int?
    /// The maximum number of attached volumes per node. Nil if there is no limit.
    var diskLimit: Int?
    /// Indexed by node: the number of devices.
    var devices: [Int] = []

    init(seed: UInt64) {
        var generator = SeededRandomGenerator(seed: seed)
        func below(_ bound: Int) -> Int { Int(generator.next() % UInt64(bound)) }
        zones = (0..<(3 + below(2))).map { _ in below(2) }
        maxOut = 1 + below(2)
        if below(5) == 0 { perZone = 1 }
        let count = 1 + below(3)
        for _ in 0..<count {
            var value = WorkloadSpec(size: 1 + below(2), allowed: 1 + below(2))
            let topology: Topology = below(3) == 0 ? .zone : .host
            switch below(9) {
            case 0, 1: value.avoids = (below(count), topology)
            case 2, 3: value.spread = topology
            case 4: value.needs = (below(count), .zone)
            case 5: value.bindsPort = true
            case 6: value.volumeZone = below(2)
            default: break
            }
            value.honorsTaints = below(3) == 0
            apps.append(value)
        }
        for _ in 0..<(2 + below(3)) {
            let app = below(count)
            let node = below(zones.count)
            let load = home.indices.reduce(apps[app].size) { $0 + (home[$1] == node ? apps[self.app[$1]].size : 0) }
            if load > Self.capacity { continue }
            self.app.append(app)
            home.append(node)
        }
        for index in apps.indices where below(5) == 0 { apps[index].template = 1 + below(3) }
        if below(3) == 0 { addDisks(limit: 1 + below(2), below(count)) }
        if below(3) == 0 { addDevices(below(count), spare: zones.map { _ in below(2) }) }
    }

    /// Gives each pod of the workload a volume. Raises the limit so that no node exceeds it at the start.
    private mutating func addDisks(limit: Int, _ app: Int) {
        let counts = zones.indices.map { node in home.indices.count { home[$0] == node && self.app[$0] == app } }
        apps[app].hasDisk = true
        diskLimit = max(limit, counts.max() ?? 0)
    }

    private mutating func addDevices(_ app: Int, spare: [Int]) {
        apps[app].hasDevice = true
        devices = zones.indices.map { node in
            spare[node] + home.indices.count { home[$0] == node && self.app[$0] == app }
        }
    }

    var policy: MaintenancePolicy {
        MaintenancePolicy(maxOut: .count(maxOut), perZone: perZone.map { .count($0) }, defaultBudget: nil)
    }

    var cluster: Cluster {
        var builder = ClusterBuilder()
        let names = Dictionary(uniqueKeysWithValues: zones.indices.map { ("w-\($0)", $0) })
        let allocatable = ResourceAmounts(cpu: Int64(Self.capacity) * 1000, pods: 10)
        for (node, zone) in zones.enumerated() {
            builder.addNode("w-\(node)", zone: "z-\(zone)", allocatable: allocatable)
        }
        for (number, value) in apps.enumerated() {
            let name = "app-\(number)"
            let nodeNames = app.indices.filter { app[$0] == number }.map { "w-\(home[$0])" }
            builder.addWorkload(name, on: nodeNames, cpu: Int64(value.size) * 1000)
            builder.addBudget(name, app: name, .maxUnavailable(.count(value.allowed)))
            for index in builder.pods.indices where builder.pods[index].labels["app"] == name {
                rule(value, name, &builder.pods[index])
                let pod = builder.pods[index].id
                if value.hasDisk {
                    builder.pods[index].claims.append(pod.name)
                    let binding = Volume.Binding.bound(volume: pod.name)
                    builder.volumes.append(
                        Volume(claim: pod, binding: binding, attachesToOneNode: true, driver: "disk")
                    )
                }
                if value.hasDevice { builder.devices.claims[pod] = ["card": 1] }
                if let template = value.template {
                    builder.pods[index].changeReplacement { $0.requests.cpu = Int64(template) * 1000 }
                }
            }
            if let zone = value.volumeZone {
                let zones: [String: Set<String>] = [zoneKey: ["z-\(zone)"]]
                builder.volumes.append(Volume(claim: shop(name), binding: .bound(volume: name), topology: zones))
            }
        }
        // Disables the rule that a single-replica workload must not be down for lack of capacity. That rule has its own
        // tests.
        builder.workloads = builder.workloads.map { $0.replicas == 1 ? Workload(id: $0.id) : $0 }
        if let diskLimit { builder.volumeLimits = names.mapValues { _ in ["disk": diskLimit] } }
        if !devices.isEmpty { builder.devices.capacity = names.mapValues { ["card": Int64(devices[$0])] } }
        return builder.cluster
    }

    private func rule(_ value: WorkloadSpec, _ name: String, _ pod: inout Pod) {
        pod.podAntiAffinity = value.avoids.map { [term("app-\($0.app)", $0.topology.rawValue)] } ?? []
        pod.podAffinity = value.needs.map { [term("app-\($0.app)", $0.topology.rawValue)] } ?? []
        if let topology = value.spread {
            pod.topologySpread = [evenly(name, over: topology.rawValue)]
            pod.topologySpread[0].nodeTaintsPolicy = value.honorsTaints ? .honor : .ignore
        }
        if value.bindsPort { pod.hostPorts = [HostPort(port: 80)] }
        if value.volumeZone != nil { pod.claims = [name] }
    }
}
