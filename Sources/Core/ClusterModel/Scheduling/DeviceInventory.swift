/// Devices that drivers hand out by claims, counted by kind; a kind is whatever the same claims accept.
package struct DeviceInventory: Hashable, Sendable {
    /// By node and kind: how many there are.
    package var capacity: [String: [String: Int64]]
    /// By pod and kind: how many it claims.
    package var claims: [PodID: [String: Int64]]
    /// Pods whose claims cannot be counted, and why.
    package var uncounted: [PodID: String]
    /// The source tells what drivers offer.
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

    package var isEmpty: Bool { capacity.isEmpty && claims.isEmpty && uncounted.isEmpty }
}
