/// Devices of Dynamic Resource Allocation (DRA), counted by kind. Two devices are of the same kind if they can satisfy
/// the same ResourceClaims.
package struct DRADeviceInventory: Hashable, Sendable {
    /// The number of devices, by node and kind.
    package var capacity: [String: [String: Int64]]
    /// The number of claimed devices, by pod and kind.
    package var claims: [PodID: [String: Int64]]
    /// Pods for which Evenkeel cannot count the claimed devices, each with the reason.
    package var uncounted: [PodID: String]
    /// True if the snapshot shows which devices the drivers offer.
    package var areKnown: Bool

    package init(
        capacity: [String: [String: Int64]] = [:],
        claims: [PodID: [String: Int64]] = [:],
        uncounted: [PodID: String] = [:],
        areKnown: Bool = true
    ) {
        self.capacity = capacity
        self.claims = claims
        self.uncounted = uncounted
        self.areKnown = areKnown
    }
}
