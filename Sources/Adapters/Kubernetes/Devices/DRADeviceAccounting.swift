import ClusterModel

/// Counts offered and claimed devices (Dynamic Resource Allocation). Each `DeviceRequestMatcher` describes one kind of
/// request, and has its own count.
///
/// One device can suit two kinds of request, and the scheduler might give it to either. So a claim then counts for both
/// kinds.
struct DRADeviceAccounting {
    private let objects: DRAObjectIndex
    private let requested: Set<String>
    /// The devices in the newest generation of each pool.
    private var devices: [DeviceID: DRAResourceSlice.Device] = [:]
    private var users: [ClaimID: Int] = [:]
    private var filterIndices: [DeviceRequestMatcher: Int] = [:]
    private var names: [String] = []
    /// Further extended resource names for the same devices, by the index of their `DeviceRequestMatcher`. The first
    /// name is in `names`.
    private var extraResourceNames: [Int: [String]] = [:]
    /// How many devices each pod requests, by the index of their `DeviceRequestMatcher`.
    private var requestedCounts: [PodID: [Int: Int64]] = [:]
    private var uncounted: [PodID: String] = [:]

    /// Counts the Dynamic Resource Allocation devices that the nodes offer and the pods claim.
    ///
    /// - Parameter requested: the extended resources that pods request.
    static func devices(_ objects: DRAObjectIndex, requested: Set<String> = []) -> DRADeviceInventory {
        if objects.isEmpty { return DRADeviceInventory() }
        var count = DRADeviceAccounting(objects, requested)
        return count.count()
    }

    private init(_ objects: DRAObjectIndex, _ requested: Set<String>) {
        self.objects = objects
        self.requested = requested
        var generations: [DeviceID: Int] = [:]
        func pool(_ slice: DRAResourceSlice) -> DeviceID { DeviceID(driver: slice.driver, pool: slice.pool, name: "") }
        for slice in objects.slices.values {
            generations[pool(slice)] = max(generations[pool(slice), default: 0], slice.generation)
        }
        for slice in objects.slices.values where generations[pool(slice)] == slice.generation {
            for device in slice.devices {
                devices[DeviceID(driver: slice.driver, pool: slice.pool, name: device.name)] = device
            }
        }
        for (pod, uses) in objects.claimsByPod {
            for case let claim? in uses.map(\.claim) {
                users[ClaimID(namespace: pod.namespace, name: claim), default: 0] += 1
            }
        }
    }

    private mutating func count() -> DRADeviceInventory {
        for (name, deviceClass) in objects.classes.sorted(by: { $0.key < $1.key }) {
            // A DeviceClass has two extended resource names: the one in its spec, and this implicit one
            // (`ResourceDeviceClassPrefix`).
            let own = DeviceClass.resourcePrefix + name
            let resources = [deviceClass.extendedResource, requested.contains(own) ? own : nil].compactMap(\.self)
            if resources.isEmpty { continue }
            guard let filter = DeviceRequestMatcher(deviceClass.selectors, example: exampleDevice(of: name)) else {
                continue
            }
            for resource in resources { add(resource, for: filter) }
        }
        for (pod, uses) in objects.claimsByPod.sorted(by: { $0.key < $1.key }) {
            var wanted: [Int: Int64] = [:]
            for use in uses where uncounted[pod] == nil { uncounted[pod] = count(use, of: pod, &wanted) }
            if uncounted[pod] == nil { self.requestedCounts[pod] = wanted }
        }
        return result()
    }

    /// Adds the devices of one ResourceClaim to the pod's counts in `wanted`.
    ///
    /// - Returns: the reason why the claim's devices cannot be counted, or nil on success.
    private mutating func count(_ use: ResourceClaimReference, of pod: PodID, _ wanted: inout [Int: Int64]) -> String? {
        let id = use.claim.map { ClaimID(namespace: pod.namespace, name: $0) }
        let template = use.template.map { ClaimID(namespace: pod.namespace, name: $0) }
        guard let claim = id.flatMap({ objects.claims[$0] }) ?? template.flatMap({ objects.templates[$0] }) else {
            return "ResourceClaim \(id ?? template ?? pod) was not found"
        }
        if let id, users[id, default: 0] > 1 { return "ResourceClaim \(id) is shared with other pods" }
        if let obstacle = claim.uncountableReason { return "ResourceClaim \(claim.id) \(obstacle)" }
        for request in claim.requests {
            let held = claim.allocation.first { $0.request == request.name }?.device
            let example = held.flatMap { id in devices[id].map { (id, $0) } }
            if let example, !example.1.isExclusive || example.1.node == nil {
                return "device \(example.0.name) (driver \(example.0.driver)) is shared"
            }
            let known = objects.classes[request.deviceClass]
            guard let filter = DeviceRequestMatcher(known.map { $0.selectors + request.selectors }, example: example)
            else {
                return "cannot determine which devices match ResourceClaim \(claim.id)"
            }
            wanted[filterIndex(of: filter, request.deviceClass), default: 0] += request.count
        }
        return nil
    }

    private mutating func add(_ resource: String, for filter: DeviceRequestMatcher) {
        let number = filterIndex(of: filter, resource)
        if names[number] != resource { extraResourceNames[number, default: []].append(resource) }
    }

    private func allNames(of filter: Int) -> [String] { [names[filter]] + extraResourceNames[filter, default: []] }

    private mutating func filterIndex(of filter: DeviceRequestMatcher, _ name: String) -> Int {
        if let known = filterIndices[filter] { return known }
        filterIndices[filter] = names.count
        let same = names.count { $0 == name || $0.hasPrefix("\(name) (") }
        names.append(same == 0 ? name : "\(name) (\(same + 1))")
        return names.count - 1
    }

    /// Returns a device that is already allocated to a claim of this DeviceClass.
    private func exampleDevice(of deviceClass: String) -> (id: DeviceID, device: DRAResourceSlice.Device)? {
        for claim in objects.claims.values.sorted(by: { $0.id < $1.id }) {
            guard let request = claim.requests.first(where: { $0.deviceClass == deviceClass }) else { continue }
            guard let id = claim.allocation.first(where: { $0.request == request.name })?.device else { continue }
            if let device = devices[id] { return (id, device) }
        }
        return nil
    }
}

extension DRADeviceAccounting {
    private func result() -> DRADeviceInventory {
        let filters = filterIndices.sorted { $0.value < $1.value }.map(\.key)
        var overlapping = filters.indices.map { Set([$0]) }
        var offers: [String: [String: Int64]] = [:]
        let taken = devicesOfUncountedClaims()
        for (id, device) in devices {
            let accepting = filters.indices.filter { filters[$0].accepts(device, of: id.driver) }
            for filter in accepting { overlapping[filter].formUnion(accepting) }
            guard let node = device.node, device.isExclusive, !device.isTainted, !taken.contains(id) else { continue }
            if objects.taintRules.values.contains(where: { $0.taints(id) }) { continue }
            for name in accepting.flatMap(allNames) { offers[node, default: [:]][name, default: 0] += 1 }
        }
        let claims = requestedCounts.mapValues { wanted in
            var claims: [String: Int64] = [:]
            for (filter, count) in wanted {
                for name in overlapping[filter].flatMap(allNames) { claims[name, default: 0] += count }
            }
            return claims
        }
        return DRADeviceInventory(
            capacity: offers,
            claims: claims,
            uncounted: uncounted,
            areKnown: !objects.slices.isEmpty
        )
    }

    /// These devices are allocated, so they are not free for other pods.
    private func devicesOfUncountedClaims() -> Set<DeviceID> {
        let counted = Set(
            requestedCounts.keys.flatMap { pod in
                objects.claimsByPod[pod, default: []].compactMap { use in
                    use.claim.map { ClaimID(namespace: pod.namespace, name: $0) }
                }
            }
        )
        let others = objects.claims.values.filter { !counted.contains($0.id) }
        return Set(others.flatMap { $0.allocation.filter { !$0.hasAdminAccess }.map(\.device) })
    }
}
