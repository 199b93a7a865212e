/// A cluster of AWS ECS with hosts of its own.
package struct ECSSettings: Hashable, Sendable {
    /// Its name or ARN.
    package var cluster: String?
    /// Nil for that of the environment, or of the profile.
    package var region: String?
    /// A profile of AWS's own tools, in `~/.aws`; nil for what the environment says.
    package var profile: String?
    /// A URL in place of AWS's own, as of a VPC endpoint.
    package var endpoint: String?

    package var isConfigured: Bool { cluster != nil }

    package init(cluster: String? = nil, region: String? = nil, profile: String? = nil, endpoint: String? = nil) {
        (self.cluster, self.region, self.profile, self.endpoint) = (cluster, region, profile, endpoint)
    }
}
