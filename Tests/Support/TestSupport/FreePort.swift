import Foundation
import Synchronization

/// Finds free ports for test servers that run concurrently.
package enum FreePort {
    /// The range is below the ephemeral ports, which start at 32768. So no outgoing connection can take a port just
    /// before its server binds it.
    private static let range = 20_000..<32_000
    private static let next = Atomic(Int(getpid()) &* 97)

    /// Returns a port that is free on all addresses. A process never gets the same port twice.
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
