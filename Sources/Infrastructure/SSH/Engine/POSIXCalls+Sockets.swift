import CUnixSockets

#if canImport(Darwin)
import Darwin
#elseif canImport(Musl)
import Musl
#else
import Glibc
#endif

extension POSIXCalls {
    /// Connects to a Unix socket, sends a request, and then passes one end of `count` new socket pairs.
    ///
    /// - Returns: the connection, followed by the other ends. No child process inherits them.
    static func passSockets(_ count: Int, after request: [UInt8], to path: String) throws(SystemCallError) -> [CInt] {
        let connection = evenkeel_connect_unix_socket(path)
        guard connection >= 0 else { throw SystemCallError(code: errno) }
        var kept = [connection]
        var code = evenkeel_send_all(connection, request, request.count) ? 0 : errno
        while code == 0, kept.count <= count {
            let end = evenkeel_pass_new_socket(connection)
            if end >= 0 { kept.append(end) } else { code = errno }
        }
        if code == 0 { return kept }
        kept.forEach(closeFile)
        throw SystemCallError(code: code)
    }
}
