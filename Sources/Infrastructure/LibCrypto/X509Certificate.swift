import CLibCrypto

/// An X.509 certificate (RFC 5280). Only its expiry is read.
package struct X509Certificate: Hashable, Sendable {
    /// The last second of validity, in seconds since 1970.
    package let notAfter: Int64

    /// Parses all certificates of a PEM text, in order. Empty if any of them is invalid.
    package static func all(pem: String) -> [X509Certificate] {
        pem.withCString { text in
            let memory = BIO_new_mem_buf(text, -1)
            defer { BIO_free(memory) }
            return all(from: memory)
        }
    }

    private static func all(from memory: OpaquePointer?) -> [X509Certificate] {
        var all: [X509Certificate] = []
        while let certificate = PEM_read_bio_X509(memory, nil, nil, nil) {
            defer { X509_free(certificate) }
            guard let end = notAfter(of: certificate) else { return [] }
            all.append(X509Certificate(notAfter: end))
        }
        let isAtEnd = ERR_GET_REASON(ERR_peek_last_error()) == PEM_R_NO_START_LINE
        ERR_clear_error()
        return isAtEnd ? all : []
    }

    private static func notAfter(of certificate: OpaquePointer) -> Int64? {
        let epoch = ASN1_TIME_set(nil, 0)
        defer { ASN1_TIME_free(epoch) }
        var (days, seconds): (CInt, CInt) = (0, 0)
        guard ASN1_TIME_diff(&days, &seconds, epoch, X509_get0_notAfter(certificate)) == 1 else { return nil }
        return Int64(days) * 86_400 + Int64(seconds)
    }

    /// True if the text contains a private key in PEM format that needs no passphrase.
    package static func isPrivateKey(pem: String) -> Bool {
        pem.withCString { text in
            let memory = BIO_new_mem_buf(text, -1)
            defer { BIO_free(memory) }
            // Pass an empty passphrase. Otherwise libcrypto would ask for one on the terminal.
            let key = "".withCString {
                PEM_read_bio_PrivateKey(memory, nil, nil, UnsafeMutableRawPointer(mutating: $0))
            }
            defer { EVP_PKEY_free(key) }
            ERR_clear_error()
            return key != nil
        }
    }
}
