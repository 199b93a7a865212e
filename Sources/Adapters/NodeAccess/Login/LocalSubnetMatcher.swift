import Foundation
import Support

/// Finds the IP networks of the computer that runs Evenkeel.
enum LocalSubnetMatcher {
    /// True if the computer that runs Evenkeel has an address in this network.
    ///
    /// - Parameter network: a range such as `10.0.0.0/8`, or one address.
    /// - Returns: nil if the text is not a network.
    @Sendable static func contain(_ network: String) -> Bool? {
        IPAddressRange(network).map { range in addresses().contains(where: range.contains) }
    }

    /// The addresses of all local network interfaces that are up. OpenSSH's `ssh` program checks the same addresses.
    private static func addresses() -> [String] {
        var first: UnsafeMutablePointer<ifaddrs>?
        guard getifaddrs(&first) == 0 else { return [] }
        defer { freeifaddrs(first) }
        return sequence(first: first, next: { $0?.pointee.ifa_next }).compactMap { entry in
            guard let entry = entry?.pointee, entry.ifa_flags & UInt32(IFF_UP) != 0, let address = entry.ifa_addr,
                let length = lengths[Int32(address.pointee.sa_family)]
            else { return nil }
            var name = [CChar](repeating: 0, count: Int(NI_MAXHOST))
            let code = getnameinfo(address, length, &name, socklen_t(name.count), nil, 0, NI_NUMERICHOST)
            guard code == 0 else { return nil }
            // Remove the `%interface` suffix of a link-local address.
            return name.withUnsafeBufferPointer { $0.baseAddress.map { String(cString: $0) } }?
                .split(separator: "%").first.map(String.init)
        }
    }

    private static let lengths: [Int32: socklen_t] = [
        AF_INET: socklen_t(MemoryLayout<sockaddr_in>.size), AF_INET6: socklen_t(MemoryLayout<sockaddr_in6>.size),
    ]
}
