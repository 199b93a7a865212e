import ClusterModel

/// Counts devices by what requests accept.
///
/// Where two requests accept some of the same devices, each takes from what the other one counts: a driver hands out the
/// first device that will do, not the one that others need least.
struct DeviceCounter {
    private let objects: DRAObjectIndex
    private let requested: Set<String>
    /// The devices of the newest generation of their pools.
    private var devices: [DeviceID: DeviceSlice.Device] = [:]
    private var users: [ClaimID: Int] = [:]
    private var filterIndices: [DeviceFilter: Int] = [:]
    private var names: [String] = []
    /// Further names of the same devices, by filter.
    private var aliases: [Int: [String]] = [:]
    /// By pod and filter.
    private var wanted: [PodID: [Int: Int64]] = [:]
    private var uncounted: [PodID: String] = [:]

    /// - Parameter requested: the extended resources that pods ask for.
    static func devices(_ objects: DRAObjectIndex, requested: Set<String> = []) -> DeviceInventory {
        if objects.isEmpty { return DeviceInventory() }
        var count = DeviceCounter(objects, requested)
        return count.count()
    }

    private init(_ objects: DRAObjectIndex, _ requested: Set<String>) {
        self.objects = objects
        self.requested = requested
        var generations: [DeviceID: Int] = [:]
        func pool(_ slice: DeviceSlice) -> DeviceID { DeviceID(driver: slice.driver, pool: slice.pool, name: "") }
        for slice in objects.slices.values {
            generations[pool(slice)] = max(generations[pool(slice), default: 0], slice.generation)
        }
        for slice in objects.slices.values where generations[pool(slice)] == slice.generation {
            for device in slice.devices {
                devices[DeviceID(driver: slice.driver, pool: slice.pool, name: device.name)] = device
            }
        }
        for (pod, uses) in objects.users {
            for case let claim? in uses.map(\.claim) {
                users[ClaimID(namespace: pod.namespace, name: claim), default: 0] += 1
            }
        }
    }

    private mutating func count() -> DeviceInventory {
        for (name, deviceClass) in objects.classes.sorted(by: { $0.key < $1.key }) {
            // Every class has a resource of its own beside the one that it names (`ResourceDeviceClassPrefix`).
            let own = DeviceClass.resourcePrefix + name
            let resources = [deviceClass.extendedResource, requested.contains(own) ? own : nil].compactMap(\.self)
            if resources.isEmpty { continue }
            guard let filter = DeviceFilter(deviceClass.selectors, example: example(of: name)) else { continue }
            for resource in resources { add(resource, for: filter) }
        }
        for (pod, uses) in objects.users.sorted(by: { $0.key < $1.key }) {
            var wanted: [Int: Int64] = [:]
            for use in uses where uncounted[pod] == nil { uncounted[pod] = count(use, of: pod, &wanted) }
            if uncounted[pod] == nil { self.wanted[pod] = wanted }
        }
        return result()
    }

    /// - Returns: why it cannot be counted, if so.
    private mutating func count(_ use: ResourceClaimReference, of pod: PodID, _ wanted: inout [Int: Int64]) -> String? {
        let id = use.claim.map { ClaimID(namespace: pod.namespace, name: $0) }
        let template = use.template.map { ClaimID(namespace: pod.namespace, name: $0) }
        guard let claim = id.flatMap({ objects.claims[$0] }) ?? template.flatMap({ objects.templates[$0] }) else {
            return "its ResourceClaim \(id ?? template ?? pod) is not known"
        }
        if let id, users[id, default: 0] > 1 { return "it shares its ResourceClaim \(id) with other pods" }
        if let obstacle = claim.obstacle { return "its ResourceClaim \(claim.id) \(obstacle)" }
        for request in claim.requests {
            let held = claim.allocation.first { $0.request == request.name }?.device
            let example = held.flatMap { id in devices[id].map { (id, $0) } }
            if let example, !example.1.isExclusive || example.1.node == nil {
                return "its device \(example.0.name) of \(example.0.driver) is shared"
            }
            let known = objects.classes[request.deviceClass]
            guard let filter = DeviceFilter(known.map { $0.selectors + request.selectors }, example: example) else {
                return "nobody can tell which devices its ResourceClaim \(claim.id) accepts"
            }
            wanted[filterIndex(of: filter, request.deviceClass), default: 0] += request.count
        }
        return nil
    }

    private mutating func add(_ resource: String, for filter: DeviceFilter) {
        let number = filterIndex(of: filter, resource)
        if names[number] != resource { aliases[number, default: []].append(resource) }
    }

    private func allNames(of filter: Int) -> [String] { [names[filter]] + aliases[filter, default: []] }

    private mutating func filterIndex(of filter: DeviceFilter, _ name: String) -> Int {
        if let known = filterIndices[filter] { return known }
        filterIndices[filter] = names.count
        let same = names.count { $0 == name || $0.hasPrefix("\(name) (") }
        names.append(same == 0 ? name : "\(name) (\(same + 1))")
        return names.count - 1
    }

    /// A device that a claim of this class holds.
    private func example(of deviceClass: String) -> (id: DeviceID, device: DeviceSlice.Device)? {
        for claim in objects.claims.values.sorted(by: { $0.id < $1.id }) {
            guard let request = claim.requests.first(where: { $0.deviceClass == deviceClass }) else { continue }
            guard let id = claim.allocation.first(where: { $0.request == request.name })?.device else { continue }
            if let device = devices[id] { return (id, device) }
        }
        return nil
    }
}

extension DeviceCounter {
    private func result() -> DeviceInventory {
        let filters = filterIndices.sorted { $0.value < $1.value }.map(\.key)
        var overlapping = filters.indices.map { Set([$0]) }
        var offers: [String: [String: Int64]] = [:]
        let taken = takenByOthers()
        for (id, device) in devices {
            let accepting = filters.indices.filter { filters[$0].accepts(device, of: id.driver) }
            for filter in accepting { overlapping[filter].formUnion(accepting) }
            guard let node = device.node, device.isExclusive, !device.isTainted, !taken.contains(id) else { continue }
            if objects.taintRules.values.contains(where: { $0.taints(id) }) { continue }
            for name in accepting.flatMap(allNames) { offers[node, default: [:]][name, default: 0] += 1 }
        }
        let claims = wanted.mapValues { wanted in
            var claims: [String: Int64] = [:]
            for (filter, count) in wanted {
                for name in overlapping[filter].flatMap(allNames) { claims[name, default: 0] += count }
            }
            return claims
        }
        return DeviceInventory(
            capacity: offers,
            claims: claims,
            uncounted: uncounted,
            areKnown: !objects.slices.isEmpty
        )
    }

    /// Devices of claims that are not counted with a pod.
    private func takenByOthers() -> Set<DeviceID> {
        let counted = Set(
            wanted.keys.flatMap { pod in
                objects.users[pod, default: []].compactMap { use in
                    use.claim.map { ClaimID(namespace: pod.namespace, name: $0) }
                }
            }
        )
        let others = objects.claims.values.filter { !counted.contains($0.id) }
        return Set(others.flatMap { $0.allocation.filter { !$0.hasAdminAccess }.map(\.device) })
    }
}
