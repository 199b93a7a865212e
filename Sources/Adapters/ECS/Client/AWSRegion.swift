/// Builds the endpoint URL of an AWS service in a region.
package enum AWSRegion {
    /// The domain of each partition, by region prefix (botocore, `partitions.json`).
    private static let domains = [
        "cn-": "amazonaws.com.cn", "eusc-": "amazonaws.eu", "us-iso-": "c2s.ic.gov", "us-isob-": "sc2s.sgov.gov",
        "us-isof-": "csp.hci.ic.gov", "eu-isoe-": "cloud.adc-e.uk",
    ]

    package static func endpoint(of service: String, in region: String) -> String {
        let domain = domains.first { region.hasPrefix($0.key) }?.value ?? "amazonaws.com"
        return "https://\(service).\(region).\(domain)"
    }
}
