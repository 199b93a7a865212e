import Config
import Testing

struct URLTextTests {
    @Test(arguments: [
        ("https://kim:wolves@shop.internal:8443/health", "https://shop.internal:8443/health"),
        ("https://a@b:c@shop.internal", "https://shop.internal"),
        ("https://shop.internal/x?token=wolves&full=1", "https://shop.internal/x?token=…&full=1"),
        ("https://shop.internal/x?v=0123456789abcdef#top", "https://shop.internal/x?v=…"),
        ("https://shop.internal?0123456789abcdef", "https://shop.internal?…"),
        ("https://shop.internal/users/@kim?full", "https://shop.internal/users/@kim?full"),
        ("10.0.0.7:443", "10.0.0.7:443"), ("", ""),
    ])
    func `a URL is shown without its login and its tokens`(url: String, shown: String) {
        #expect(url.urlWithoutSecrets == shown)
    }

    @Test func `of a webhook only the server is shown`() {
        #expect("https://kim:wolves@hooks.internal/T0/B0/wolves?x=1".urlWithoutPath == "https://hooks.internal")
    }
}
