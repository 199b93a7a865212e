// Tests which servers `NO_PROXY` excludes from the proxy. The expected results are those of golang.org/x/net, package
// httpproxy.
import Foundation
import Support
import Testing

@Suite struct HTTPProxyResolverTests {
    @Test(arguments: [
        ("", "https://api.corp.example", true), ("*", "https://api.corp.example", false),
        ("corp.example", "https://api.corp.example", false), ("corp.example", "https://corp.example", false),
        ("corp.example", "https://mycorp.example", true), (".corp.example", "https://api.corp.example", false),
        (".corp.example", "https://corp.example", true), ("*.corp.example", "https://api.corp.example", false),
        ("*.corp.example", "https://a.b.corp.example", false), ("*.corp.example", "https://corp.example", true),
        ("a.example, Corp.Example ", "https://API.corp.example", false),
        ("corp.example:6443", "https://api.corp.example:6443", false),
        ("corp.example:6443", "https://api.corp.example", true), ("corp.example:443", "https://corp.example", false),
        ("*.corp.example:80", "http://api.corp.example", false),
        ("10.0.0.0/8", "https://10.1.2.3:6443", false), ("10.0.0.0/8", "https://11.1.2.3:6443", true),
        ("10.1.2.3:6443", "https://10.1.2.3:6443", false), ("10.1.2.3:6443", "https://10.1.2.3", true),
        ("2.3", "https://10.1.2.3", true), ("fd00::1", "https://[fd00::1]:6443", false),
        ("[fd00::1]:6443", "https://[fd00::1]:6443", false), ("[fd00::1]:443", "https://[fd00::1]:6443", true),
        ("fd00::/8", "https://[fd00::1]", false), (":443,,", "https://api.corp.example", true),
        ("", "https://localhost:6443", false), ("", "https://127.0.0.2", false), ("", "https://[::1]", false),
    ])
    func `a proxy is used as kubectl uses it`(list: String, url: String, isProxied: Bool) throws {
        let environment = ["HTTPS_PROXY": "http://proxy:3128", "http_proxy": "http://proxy:3128", "NO_PROXY": list]
        let proxy = HTTPProxyResolver.proxyURL(for: try #require(URL(string: url)), in: environment)
        #expect((proxy != nil) == isProxied)
    }
}
