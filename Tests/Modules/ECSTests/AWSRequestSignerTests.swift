import ClusterModel
import Foundation
import LibCrypto
import Testing

@testable import ECS

/// Checks request signing against the published examples of AWS Signature Version 4.
struct AWSRequestSignerTests {
    private let credentials = AWSCredentials(keyID: "AKIDEXAMPLE", secret: "wJalrXUtnFEMI/K7MDENG+bPxRfiCYEXAMPLEKEY")
    private let time = Instant(text: "2015-08-30T12:36:00Z")

    private func signature(of method: String, _ url: String) throws -> String {
        var request = AWSRequest(method, try #require(URL(string: url)))
        let signer = AWSRequestSigner(credentials: credentials, region: "us-east-1", service: "service")
        signer.sign(&request, at: try #require(time))
        return try #require(request.headers["Authorization"])
    }

    @Test func `the daily signing key matches the published example`() {
        let signer = AWSRequestSigner(credentials: credentials, region: "us-east-1", service: "iam")
        #expect(
            signer.signingKey(on: "20150830").hexadecimal
                == "c4afb1cc5771d871763a393e44b703571b55cc28424d1a5e86da6ed3c154a4b9"
        )
    }

    @Test(arguments: [
        ("GET", "https://example.amazonaws.com/", "5fa00fa31553b73ebf1942676e86291e8372ff2a2260956d9b8aae1d763fbf31"),
        ("POST", "https://example.amazonaws.com/", "5da7c1a2acd57cee7505fc6676e4e544621c30862966e37dddb68e92efbe5d6b"),
        (
            "GET", "https://example.amazonaws.com/?Param2=value2&Param1=value1",
            "b97d918cfa904a5beff61c982a1b6f458b799221646efd99d3219ec94cdf2500"
        ),
    ])
    func `a request is signed as published`(_ method: String, _ url: String, _ expected: String) throws {
        let text = try signature(of: method, url)
        #expect(text.hasPrefix("AWS4-HMAC-SHA256 Credential=AKIDEXAMPLE/20150830/us-east-1/service/aws4_request, "))
        #expect(text.hasSuffix("SignedHeaders=host;x-amz-date, Signature=\(expected)"))
    }
}
