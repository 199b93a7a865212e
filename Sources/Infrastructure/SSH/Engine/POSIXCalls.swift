// Wrappers for the C library calls that the SSH module needs.
#if canImport(Darwin)
import Darwin
#elseif canImport(Musl)
import Musl
#else
import Glibc
#endif

enum POSIXCalls {
    /// A dummy file descriptor, because libssh2 requires a socket even when all bytes go through callbacks. libssh2
    /// only checks its blocking mode, so `/dev/null` is enough.
    static let placeholderSocket: CInt = open("/dev/null", O_RDWR | O_NONBLOCK | O_CLOEXEC)

    /// The error code for "no data has arrived yet". Evenkeel's read callback returns this code to libssh2 as a
    /// negative number.
    static let wouldBlock = EAGAIN
    /// The error code for "the connection is closed". Evenkeel's read and write callbacks return this code to libssh2
    /// as a negative number.
    static let connectionReset = ECONNRESET
    static let connectionRefused = ECONNREFUSED
    static let addressNotAvailable = EADDRNOTAVAIL

    /// Copies the bytes into memory from `malloc`, which a C library will free.
    static func allocate(_ bytes: [UInt8]) -> UnsafeMutablePointer<UInt8>? {
        guard let memory = malloc(max(bytes.count, 1)) else { return nil }
        memory.copyMemory(from: bytes, byteCount: bytes.count)
        return memory.assumingMemoryBound(to: UInt8.self)
    }

    static func allocate(_ count: Int) -> UnsafeMutableRawPointer? { malloc(count) }

    static func reallocate(_ address: UnsafeMutableRawPointer?, _ count: Int) -> UnsafeMutableRawPointer? {
        realloc(address, count)
    }

    #if canImport(Darwin)
    static func free(_ address: UnsafeMutableRawPointer?) { Darwin.free(address) }
    #elseif canImport(Musl)
    static func free(_ address: UnsafeMutableRawPointer?) { Musl.free(address) }
    #else
    static func free(_ address: UnsafeMutableRawPointer?) { Glibc.free(address) }
    #endif

    static func message(ofErrno code: CInt) -> String { String(cString: strerror(code)) }

    /// Reads a small file.
    ///
    /// - Throws: ``SystemCallError`` with the operating system's reason.
    static func contents(ofFile path: String, limit: Int) throws(SystemCallError) -> [UInt8] {
        let descriptor = open(path, O_RDONLY | O_CLOEXEC)
        guard descriptor >= 0 else { throw SystemCallError(code: errno) }
        defer { _ = close(descriptor) }
        var bytes: [UInt8] = []
        var chunk = [UInt8](repeating: 0, count: 16_384)
        while bytes.count < limit {
            let count = read(descriptor, &chunk, chunk.count)
            if count < 0 { throw SystemCallError(code: errno) }
            if count == 0 { break }
            bytes += chunk[..<count]
        }
        return bytes
    }
}

/// A system call failed with this `errno`.
struct SystemCallError: Error {
    let code: CInt
    var reason: String { POSIXCalls.message(ofErrno: code) }
    var isNoSuchFile: Bool { code == ENOENT }
}

// MARK: - Files

extension POSIXCalls {
    static func openFile(_ path: String) throws(SystemCallError) -> CInt {
        let descriptor = open(path, O_RDONLY | O_CLOEXEC)
        guard descriptor >= 0 else { throw SystemCallError(code: errno) }
        var info = stat()
        guard fstat(descriptor, &info) == 0, info.st_mode & S_IFMT == S_IFREG else {
            _ = close(descriptor)
            throw SystemCallError(code: info.st_mode & S_IFMT == S_IFDIR ? EISDIR : EINVAL)
        }
        return descriptor
    }

    static func closeFile(_ descriptor: CInt) { _ = close(descriptor) }

    static func readFile(
        _ descriptor: CInt,
        into target: UnsafeMutableRawBufferPointer,
        at offset: UInt64
    ) throws(SystemCallError) -> Int {
        while true {
            let count = pread(descriptor, target.baseAddress, target.count, off_t(offset))
            if count >= 0 { return count }
            guard errno == EINTR else { throw SystemCallError(code: errno) }
        }
    }

    static func writeAll(_ bytes: UnsafeRawBufferPointer, to descriptor: CInt) throws(SystemCallError) {
        var rest = bytes[...]
        while !rest.isEmpty {
            let count = write(descriptor, UnsafeRawBufferPointer(rebasing: rest).baseAddress, rest.count)
            if count > 0 { rest = rest.dropFirst(count) }
            if count < 0, errno != EINTR { throw SystemCallError(code: errno) }
        }
    }

    static func synchronise(_ descriptor: CInt) throws(SystemCallError) {
        // A device such as /dev/null cannot be synced and returns EINVAL.
        guard fsync(descriptor) == 0 || errno == EINVAL else { throw SystemCallError(code: errno) }
    }

    /// Appends a line to a file in one write. If the file does not end with a newline, adds one first. A new file or
    /// folder is accessible only to this user.
    static func appendLine(_ line: String, toFile path: String) throws(SystemCallError) {
        func openFile() -> CInt { open(path, O_RDWR | O_CREAT | O_APPEND | O_CLOEXEC, 0o600) }
        var descriptor = openFile()
        if descriptor < 0, errno == ENOENT, let end = path.lastIndex(of: "/") {
            mkdir(String(path[..<end]), 0o700)
            descriptor = openFile()
        }
        guard descriptor >= 0 else { throw SystemCallError(code: errno) }
        defer { closeFile(descriptor) }
        var last: UInt8 = UInt8(ascii: "\n")
        let size = lseek(descriptor, 0, SEEK_END)
        if size > 0 { _ = pread(descriptor, &last, 1, size - 1) }
        let text = (last == UInt8(ascii: "\n") ? "" : "\n") + line + "\n"
        let bytes = Array(text.utf8)
        let outcome = bytes.withUnsafeBytes { bytes in
            Result { () throws(SystemCallError) in try writeAll(bytes, to: descriptor) }
        }
        try outcome.get()
        try synchronise(descriptor)
    }

    /// Creates a pipe that child processes do not inherit.
    static func makePipe() throws(SystemCallError) -> (reading: CInt, writing: CInt) {
        var ends: [CInt] = [-1, -1]
        guard pipe(&ends) == 0 else { throw SystemCallError(code: errno) }
        for end in ends { _ = fcntl(end, F_SETFD, FD_CLOEXEC) }
        return (ends[0], ends[1])
    }

    /// Creates an unnamed temporary file, which is deleted when it is closed.
    static func temporaryFile() -> CInt {
        guard let file = tmpfile() else { return open("/dev/null", O_RDWR | O_CLOEXEC) }
        defer { fclose(file) }
        return fcntl(fileno(file), F_DUPFD_CLOEXEC, 3)
    }

    static func removeFile(_ path: String) { _ = unlink(path) }

    /// Removes a folder and its files. Safe if another process removes them at the same time.
    static func removeFolder(_ path: String) {
        for file in files(matching: "\(path)/*") { removeFile(file) }
        _ = rmdir(path)
    }
}

// MARK: - Environment

extension POSIXCalls {
    static func environmentVariable(_ name: String) -> String? { getenv(name).map { String(cString: $0) } }

    /// The paths that match a glob(7) pattern, sorted. A plain path matches itself if it exists.
    static func files(matching pattern: String) -> [String] {
        var found = glob_t()
        defer { globfree(&found) }
        guard glob(pattern, 0, nil, &found) == 0 else { return [] }
        return (0..<Int(found.gl_pathc)).compactMap { found.gl_pathv[$0].map { String(cString: $0) } }
    }

    static func exists(_ path: String) -> Bool { access(path, F_OK) == 0 }

    /// True for a regular file that this user may execute.
    static func isExecutable(_ path: String) -> Bool {
        var info = stat()
        return stat(path, &info) == 0 && info.st_mode & S_IFMT == S_IFREG && access(path, X_OK) == 0
    }

    static var userID: UInt32 { getuid() }

    /// The user name from the password database. Ignores the `USER` variable.
    static var userName: String { getpwuid(getuid()).map { String(cString: $0.pointee.pw_name) } ?? "" }

    static var hostName: String {
        var name = [CChar](repeating: 0, count: 256)
        gethostname(&name, name.count - 1)
        return name.withUnsafeBufferPointer { $0.baseAddress.map { String(cString: $0) } ?? "" }
    }

    static func home(of user: String) -> String? { getpwnam(user).map { String(cString: $0.pointee.pw_dir) } }

    /// True if a file belongs to this user or to root, and only its owner may write to it. Also true if the file does
    /// not exist.
    static func hasSafePermissions(_ path: String) -> Bool {
        var info = stat()
        guard stat(path, &info) == 0 else { return true }
        return (info.st_uid == 0 || info.st_uid == getuid()) && info.st_mode & 0o022 == 0
    }
}

// MARK: - Names

extension POSIXCalls {
    /// The normalized form of an IP address. Nil for a host name.
    static func address(_ text: String) -> String? {
        withAddresses(of: text, flags: AI_NUMERICHOST) { first in
            var name = [CChar](repeating: 0, count: Int(NI_MAXHOST))
            let length = socklen_t(name.count)
            let code = getnameinfo(first.ai_addr, first.ai_addrlen, &name, length, nil, 0, NI_NUMERICHOST)
            return code == 0 ? name.withUnsafeBufferPointer { $0.baseAddress.map { String(cString: $0) } } : nil
        }
    }

    /// The canonical DNS name of a host. Empty if it has none, nil if the name does not resolve.
    static func canonicalName(_ name: String) -> String? {
        withAddresses(of: name, flags: AI_CANONNAME) { $0.ai_canonname.map { String(cString: $0) } ?? "" }
    }

    private static func withAddresses(of name: String, flags: CInt, _ body: (addrinfo) -> String?) -> String? {
        var hints = addrinfo()
        hints.ai_flags = flags
        #if canImport(Glibc)
        hints.ai_socktype = CInt(SOCK_STREAM.rawValue)
        #else
        hints.ai_socktype = CInt(SOCK_STREAM)
        #endif
        var found: UnsafeMutablePointer<addrinfo>?
        guard getaddrinfo(name, nil, &hints, &found) == 0, let found else { return nil }
        defer { freeaddrinfo(found) }
        return body(found.pointee)
    }
}
