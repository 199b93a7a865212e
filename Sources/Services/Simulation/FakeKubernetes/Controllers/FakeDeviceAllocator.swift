/// Allocates the devices of a pod's ResourceClaims from the free devices of a node.
///
/// Only the selector `device.driver == "NAME"` is understood. Other selectors accept every device.
struct FakeDeviceAllocator: Sendable {
    struct Device: Hashable, Sendable {
        var driver: String
        var pool: String
        var name: String
    }

    /// The device requests of the pod's claims that are not allocated yet.
    private var pendingRequests: [(claim: ObjectKey, request: String, drivers: Set<String>, count: Int)] = []
    private var free: [String: [Device]] = [:]

    init(of key: ObjectKey, in store: FakeObjectStore) {
        guard let pod = store[.pod, key], pod["spec", "resourceClaims"] != nil else { return }
        for name in pod.deviceClaims {
            let location = ObjectKey(namespace: key.namespace, name: name)
            guard let claim = store[.resourceClaim, location], claim["status", "allocation"] == nil else { continue }
            for request in claim["spec", "devices", "requests"]?.array ?? [] {
                let deviceClass = request["exactly", "deviceClassName"]?.string ?? ""
                let selectors = store[.deviceClass, ObjectKey(name: deviceClass)]?["spec", "selectors"]?.array ?? []
                let drivers = selectors.compactMap { $0["cel", "expression"]?.string }.compactMap(Self.driver)
                let count = request["exactly", "count"]?.integer ?? 1
                pendingRequests.append((location, request["name"]?.string ?? "", Set(drivers), count))
            }
        }
        if !pendingRequests.isEmpty { free = Self.free(in: store) }
    }

    private static func driver(in expression: String) -> String? {
        let parts = expression.split(separator: "\"")
        return expression.hasPrefix("device.driver == ") && parts.count == 2 ? String(parts[1]) : nil
    }

    private static func free(in store: FakeObjectStore) -> [String: [Device]] {
        var taken: Set<Device> = []
        for (_, claim) in store.all(.resourceClaim) {
            for result in claim["status", "allocation", "devices", "results"]?.array ?? [] {
                taken.insert(
                    Device(
                        driver: result["driver"]?.string ?? "",
                        pool: result["pool"]?.string ?? "",
                        name: result["device"]?.string ?? ""
                    )
                )
            }
        }
        var free: [String: [Device]] = [:]
        for (_, slice) in store.all(.resourceSlice) {
            guard let node = slice["spec", "nodeName"]?.string else { continue }
            let driver = slice["spec", "driver"]?.string ?? ""
            let pool = slice["spec", "pool", "name"]?.string ?? ""
            for device in slice["spec", "devices"]?.array ?? [] {
                let device = Device(driver: driver, pool: pool, name: device["name"]?.string ?? "")
                if !taken.contains(device) { free[node, default: []].append(device) }
            }
        }
        return free
    }

    func failureMessage(on node: String) -> String? { allocation(on: node) == nil ? "cannot allocate all claims" : nil }

    /// Returns the devices that each ResourceClaim would get on the node. Nil if the node has too few matching free
    /// devices.
    func allocation(on node: String) -> [ObjectKey: [FakeAPIJSONValue]]? {
        var free = free[node] ?? []
        var results: [ObjectKey: [FakeAPIJSONValue]] = [:]
        for (claim, request, drivers, count) in pendingRequests {
            for _ in 0..<count {
                let location = free.firstIndex { drivers.isEmpty || drivers.contains($0.driver) }
                guard let location else { return nil }
                let device = free.remove(at: location)
                results[claim, default: []].append([
                    "request": .string(request), "driver": .string(device.driver), "pool": .string(device.pool),
                    "device": .string(device.name),
                ])
            }
        }
        return results
    }
}

extension FakeAPIJSONValue {
    /// The names of the pod's ResourceClaims, including the claims that were created from ResourceClaimTemplates.
    var deviceClaims: [String] {
        (self["spec", "resourceClaims"]?.array ?? []).compactMap { $0["resourceClaimName"]?.string }
            + (self["status", "resourceClaimStatuses"]?.array ?? []).compactMap { $0["resourceClaimName"]?.string }
    }
}
