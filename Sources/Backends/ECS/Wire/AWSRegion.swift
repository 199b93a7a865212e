/// Where AWS has its services in a region.
package enum AWSRegion {
    /// By the beginning of the region's name (botocore, `partitions.json`).
    private static let domains = [
        "cn-": "amazonaws.com.cn", "eusc-": "amazonaws.eu", "us-iso-": "c2s.ic.gov", "us-isob-": "sc2s.sgov.gov",
        "us-isof-": "csp.hci.ic.gov", "eu-isoe-": "cloud.adc-e.uk",
    ]

    package static func endpoint(of service: String, in region: String) -> String {
        let domain = domains.first { region.hasPrefix($0.key) }?.value ?? "amazonaws.com"
        return "https://\(service).\(region).\(domain)"
    }
}
