import Foundation
import Synchronization

/// Ports for servers that tests start side by side.
package enum FreePort {
    /// Below those that the system gives to outgoing connections (from 32768 on), so that no other test's connection takes a
    /// port in the moment before its server does.
    private static let range = 20_000..<32_000
    private static let next = Atomic(Int(getpid()) &* 97)

    /// A port on which nothing listens, whatever the address; never the same one twice in a process.
    package static func take() -> Int {
        while true {
            let number = next.wrappingAdd(1, ordering: .relaxed).oldValue
            let port = range.lowerBound + number % range.count
            if isFree(port) { return port }
        }
    }

    private static func isFree(_ port: Int) -> Bool {
        let socket = socket(AF_INET, Int32(SOCK_STREAM.rawValue), 0)
        defer { close(socket) }
        var address = sockaddr_in()
        address.sin_family = sa_family_t(AF_INET)
        address.sin_port = in_port_t(port).bigEndian
        return withUnsafePointer(to: &address) { pointer in
            pointer.withMemoryRebound(to: sockaddr.self, capacity: 1) {
                bind(socket, $0, socklen_t(MemoryLayout<sockaddr_in>.size)) == 0
            }
        }
    }
}
