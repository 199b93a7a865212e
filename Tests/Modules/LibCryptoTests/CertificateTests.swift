import Foundation
import Testing

@testable import LibCrypto

struct CertificateTests {
    /// Created with `openssl req -x509 -newkey ed25519 -nodes -subj /CN=a -days 10000`.
    private static let certificate = """
        -----BEGIN CERTIFICATE-----
        MIIBLjCB4aADAgECAhQuyerLakFEbWAi3a0UAQk0wTCsGzAFBgMrZXAwDDEKMAgG
        A1UEAwwBYTAgFw0yNjEyMjAxMTI0MzJaGA8yMDU0MDUwNzExMjQzMlowDDEKMAgG
        A1UEAwwBYTAqMAUGAytlcAMhAMF2ahr44CMX3GJ8RphQYd4EB4mSNQebNopnDGYO
        JjYzo1MwUTAdBgNVHQ4EFgQUc+Z0tfWIE8b0eBeT/KE1V+dahB8wHwYDVR0jBBgw
        FoAUc+Z0tfWIE8b0eBeT/KE1V+dahB8wDwYDVR0TAQH/BAUwAwEB/zAFBgMrZXAD
        QQBHpvExUrFnI2wYhZZWMV/IUDqtP7VQp/AIPnCKcsVhraBIuAnQ6tA7xyEvwo0X
        anjNlmYCKvZ/R8yc6kcDwAYJ
        -----END CERTIFICATE-----

        """

    private static let key = """
        -----BEGIN PRIVATE KEY-----
        MC4CAQAwBQYDK2VwBCIEIOAZ5ooSwzm6lfJtWBrOafLNMRc3jKXZreZkm0tXRqTf
        -----END PRIVATE KEY-----

        """

    @Test func `the expiry time of each certificate is read`() {
        let ends = X509Certificate.all(pem: "Text before it.\n" + Self.certificate + Self.certificate).map(\.notAfter)
        #expect(ends == [2_661_765_872, 2_661_765_872])
    }

    @Test func `invalid PEM text yields no certificates`() {
        let broken = Self.certificate.replacing("M", with: "N")
        for text in ["", "nonsense", Self.key, broken, Self.certificate + broken] {
            #expect(X509Certificate.all(pem: text).isEmpty, "\(text)")
        }
    }

    @Test func `a private key is distinguished from other text`() {
        #expect(X509Certificate.isPrivateKey(pem: Self.key))
        for text in ["", "nonsense", Self.certificate] { #expect(!X509Certificate.isPrivateKey(pem: text)) }
    }
}
