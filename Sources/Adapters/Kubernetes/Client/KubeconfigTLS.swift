import BackendAPI
import ClusterModel
import HTTP
import LibCrypto

/// Validates a kubeconfig's certificates and keys, and converts them for the HTTP client.
enum KubeconfigTLS {
    /// Returns which CA certificates the HTTP client trusts, according to the kubeconfig.
    ///
    /// - Throws: `ClusterAPIError` if the CA certificates cannot be read.
    static func trust(of config: Kubeconfig) throws -> HTTPOptions.TLSTrust {
        if config.skipsVerification { return .insecure }
        guard let authority = config.certificateAuthority else { return .system(and: nil) }
        _ = try certificates(authority)
        return .only(authority.pem)
    }

    /// Returns the client certificate and key. Nil if the kubeconfig has none.
    ///
    /// - Throws: `ClusterAPIError` if the certificate or the key cannot be read.
    static func identity(of config: Kubeconfig) throws -> HTTPOptions.ClientCertificate? {
        guard let certificate = config.certificate, let key = config.key else { return nil }
        return try identity(certificate, key)
    }

    /// Converts a client certificate and its key for the HTTP client.
    ///
    /// - Throws: `ClusterAPIError` if the certificate or the key is not in PEM format.
    static func identity(
        _ certificate: Kubeconfig.PEMData,
        _ key: Kubeconfig.PEMData
    ) throws -> HTTPOptions.ClientCertificate {
        _ = try certificates(certificate)
        guard X509Certificate.isPrivateKey(pem: key.pem) else {
            throw ClusterAPIError.refused(
                "\(key.source) contains no PEM private key; get a fresh copy of the kubeconfig"
            )
        }
        return HTTPOptions.ClientCertificate(certificate: certificate.pem, key: key.pem)
    }

    private static func certificates(_ material: Kubeconfig.PEMData) throws -> [X509Certificate] {
        let certificates = X509Certificate.all(pem: material.pem)
        guard !certificates.isEmpty else {
            throw ClusterAPIError.refused(
                "\(material.source) contains no PEM certificate; get a fresh copy of the kubeconfig"
            )
        }
        return certificates
    }

    /// Checks that the kubeconfig's client certificate has not expired.
    ///
    /// - Throws: `ClusterAPIError` if the certificate has expired.
    static func checkExpiry(of config: Kubeconfig, at now: Instant) throws {
        guard let material = config.certificate, let end = try expiry(of: material), end < now else { return }
        throw ClusterAPIError.refused(
            """
            \(material.source): the client certificate expired at \(end); renew it, then copy the new kubeconfig to \
            this host
            """
        )
    }

    static func expiry(of certificate: Kubeconfig.PEMData) throws -> Instant? {
        try certificates(certificate).first.map { Instant(milliseconds: $0.notAfter * 1000) }
    }
}
