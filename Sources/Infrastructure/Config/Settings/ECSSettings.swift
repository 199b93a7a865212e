/// The settings for an AWS ECS cluster with its own container instances.
package struct ECSSettings: Hashable, Sendable {
    /// The cluster's name or ARN.
    package var cluster: String?
    /// The AWS region. If nil, it comes from the environment variables or from the AWS profile.
    package var region: String?
    /// The name of an AWS profile in `~/.aws`. If nil, the environment variables select the profile.
    package var profile: String?
    /// A URL to use instead of the default AWS endpoint, such as a VPC endpoint.
    package var endpoint: String?

    package var isConfigured: Bool { cluster != nil }

    package init(cluster: String? = nil, region: String? = nil, profile: String? = nil, endpoint: String? = nil) {
        (self.cluster, self.region, self.profile, self.endpoint) = (cluster, region, profile, endpoint)
    }
}
