import ClusterModel

/// An object of Dynamic Resource Allocation.
enum DRAObject {
    case claim(ResourceClaimOrTemplate)
    case template(ResourceClaimOrTemplate)
    case deviceClass(DeviceClass)
    case slice(DRAResourceSlice)
    case taintRule(DeviceTaintRule)

    var name: String {
        switch self {
        case .claim(let claim), .template(let claim): claim.id.name
        case .deviceClass(let found): found.name
        case .slice(let slice): slice.name
        case .taintRule(let rule): rule.name
        }
    }
}

/// All Dynamic Resource Allocation objects of a cluster, and the ResourceClaims that each pod uses.
struct DRAObjectIndex: Sendable {
    private(set) var claims: [ClaimID: ResourceClaimOrTemplate] = [:]
    private(set) var templates: [ClaimID: ResourceClaimOrTemplate] = [:]
    private(set) var classes: [String: DeviceClass] = [:]
    private(set) var slices: [String: DRAResourceSlice] = [:]
    private(set) var taintRules: [String: DeviceTaintRule] = [:]
    /// Covers only unfinished pods that use devices.
    private(set) var claimsByPod: [PodID: [ResourceClaimReference]] = [:]

    var isEmpty: Bool { classes.isEmpty && slices.isEmpty && claimsByPod.isEmpty }

    /// True if any ResourceClaim exists or is used. Without claims, a plan does not need the other device objects.
    var hasClaims: Bool { !claimsByPod.isEmpty || !claims.isEmpty }

    mutating func put(_ object: DRAObject, gone: Bool) {
        switch object {
        case .claim(let claim): claims[claim.id] = gone ? nil : claim
        case .template(let template): templates[template.id] = gone ? nil : template
        case .deviceClass(let found): classes[found.name] = gone ? nil : found
        case .slice(let slice): slices[slice.name] = gone ? nil : slice
        case .taintRule(let rule): taintRules[rule.name] = gone ? nil : rule
        }
    }

    /// Records which ResourceClaims a pod uses. Forgets the pod if it is gone or finished.
    ///
    /// - Returns: true if the pod's claims have changed.
    mutating func recordClaims(_ pod: Pod, _ uses: [ResourceClaimReference], gone: Bool = false) -> Bool {
        if uses.isEmpty, claimsByPod.isEmpty { return false }
        let uses = gone || pod.isFinished || uses.isEmpty ? nil : uses
        defer { claimsByPod[pod.id] = uses }
        return claimsByPod[pod.id] != uses
    }

    mutating func merge(_ other: DRAObjectIndex) {
        claims.merge(other.claims) { $1 }
        templates.merge(other.templates) { $1 }
        classes.merge(other.classes) { $1 }
        slices.merge(other.slices) { $1 }
        taintRules.merge(other.taintRules) { $1 }
        claimsByPod.merge(other.claimsByPod) { $1 }
    }

    /// Replaces the objects of one kind with those in `listed`.
    mutating func replace(_ kind: String, by listed: DRAObjectIndex) {
        switch kind {
        case "ResourceClaim": claims = listed.claims
        case "ResourceClaimTemplate": templates = listed.templates
        case "DeviceClass": classes = listed.classes
        case "DeviceTaintRule": taintRules = listed.taintRules
        default: slices = listed.slices
        }
    }

    mutating func removeUser(_ pod: PodID) { claimsByPod[pod] = nil }
}
