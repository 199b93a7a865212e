// The few calls of the C library that this target needs.
#if canImport(Darwin)
import Darwin
#elseif canImport(Musl)
import Musl
#else
import Glibc
#endif

enum POSIXCalls {
    /// A descriptor that is always valid and never blocks. libssh2 insists on a socket number although the
    /// transport callbacks carry all bytes; it only asks whether this one blocks.
    static let placeholderSocket: CInt = open("/dev/null", O_RDWR | O_NONBLOCK | O_CLOEXEC)

    /// Returned, negated, by a transport callback that has nothing to give yet.
    static let wouldBlock = EAGAIN
    /// Returned, negated, by a transport callback of a connection that is gone.
    static let connectionReset = ECONNRESET
    static let connectionRefused = ECONNREFUSED
    static let addressNotAvailable = EADDRNOTAVAIL

    /// The bytes in memory of C's, for a C library to free.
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

    /// The content of a small file.
    ///
    /// - Throws: ``PlatformError`` with the operating system's reason.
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

/// What the operating system said when a file could not be read.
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
        // A device such as /dev/null has nothing to bring to a disk.
        guard fsync(descriptor) == 0 || errno == EINVAL else { throw SystemCallError(code: errno) }
    }

    /// Appends a line in one write, after ending one that was left without its end; the file and its folder are private if they
    /// are new.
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

    /// A pipe that no other program inherits.
    static func makePipe() throws(SystemCallError) -> (reading: CInt, writing: CInt) {
        var ends: [CInt] = [-1, -1]
        guard pipe(&ends) == 0 else { throw SystemCallError(code: errno) }
        for end in ends { _ = fcntl(end, F_SETFD, FD_CLOEXEC) }
        return (ends[0], ends[1])
    }

    /// A file without a name; it is gone when it is closed.
    static func temporaryFile() -> CInt {
        guard let file = tmpfile() else { return open("/dev/null", O_RDWR | O_CLOEXEC) }
        defer { fclose(file) }
        return fcntl(fileno(file), F_DUPFD_CLOEXEC, 3)
    }

    static func removeFile(_ path: String) { _ = unlink(path) }

    /// Removes a folder and the files in it, also while somebody else does the same.
    static func removeFolder(_ path: String) {
        for file in files(matching: "\(path)/*") { removeFile(file) }
        _ = rmdir(path)
    }
}

// MARK: - Surroundings

extension POSIXCalls {
    static func environmentVariable(_ name: String) -> String? { getenv(name).map { String(cString: $0) } }

    /// The paths that match a glob(7) pattern, sorted; a path without one stands for itself where it exists.
    static func files(matching pattern: String) -> [String] {
        var found = glob_t()
        defer { globfree(&found) }
        guard glob(pattern, 0, nil, &found) == 0 else { return [] }
        return (0..<Int(found.gl_pathc)).compactMap { found.gl_pathv[$0].map { String(cString: $0) } }
    }

    static func exists(_ path: String) -> Bool { access(path, F_OK) == 0 }

    /// Whether a file can be run.
    static func isExecutable(_ path: String) -> Bool {
        var info = stat()
        return stat(path, &info) == 0 && info.st_mode & S_IFMT == S_IFREG && access(path, X_OK) == 0
    }

    static var userID: UInt32 { getuid() }

    /// As the system has it, whatever `USER` says.
    static var userName: String { getpwuid(getuid()).map { String(cString: $0.pointee.pw_name) } ?? "" }

    /// This machine's name.
    static var hostName: String {
        var name = [CChar](repeating: 0, count: 256)
        gethostname(&name, name.count - 1)
        return name.withUnsafeBufferPointer { $0.baseAddress.map { String(cString: $0) } ?? "" }
    }

    static func home(of user: String) -> String? { getpwnam(user).map { String(cString: $0.pointee.pw_dir) } }

    /// Whether a file belongs to the user or to root, and nobody else may write to it.
    static func hasSafePermissions(_ path: String) -> Bool {
        var info = stat()
        guard stat(path, &info) == 0 else { return true }
        return (info.st_uid == 0 || info.st_uid == getuid()) && info.st_mode & 0o022 == 0
    }
}

// MARK: - Names

extension POSIXCalls {
    /// An address in its usual form; nil for a name.
    static func address(_ text: String) -> String? {
        withAddresses(of: text, flags: AI_NUMERICHOST) { first in
            var name = [CChar](repeating: 0, count: Int(NI_MAXHOST))
            let length = socklen_t(name.count)
            let code = getnameinfo(first.ai_addr, first.ai_addrlen, &name, length, nil, 0, NI_NUMERICHOST)
            return code == 0 ? name.withUnsafeBufferPointer { $0.baseAddress.map { String(cString: $0) } } : nil
        }
    }

    /// The resolver's own name for a host, empty where it has none; nil for a name that does not resolve.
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
