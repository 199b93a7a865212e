// Tests file uploads to a server.
import Foundation
import LibCrypto
import Synchronization
import TestServers
import Testing

@testable import SSH

@Suite struct SSHTransferTests {
    private func mode(_ path: String) throws -> Int? {
        try FileManager.default.attributesOfItem(atPath: path)[.posixPermissions] as? Int
    }

    private func partial(of file: LocalFileToUpload) -> String { ".remote.\(file.sha256.prefix(12)).part" }

    @Test func `a file of any size arrives whole`() async throws {
        try await TestSSHServer.connected { server, connection in
            for size in [0, 1, 32_768, 262_144, 262_145, 9_000_001] {
                let data = Data.sample(size)
                let file = try await server.file(data)
                #expect(file.size == UInt64(size) && file.sha256 == SHA256.digest(of: data).hexadecimal, "\(size)")
                let target = server.path("\(size)/folders/remote")
                #expect(try await connection.upload(file, to: target, permissions: 0o751) == .uploaded(resumedAt: 0))
                #expect(server.content("\(size)/folders/remote") == data)
                #expect(try mode(target) == 0o751)
                #expect(try server.files(in: "\(size)/folders") == ["remote"])
            }
        }
    }

    @Test(arguments: [
        ("prints text at login", "", "echo Welcome; printf 'no end'; echo care >&2"),
        ("has no sha256sum", "", #"printf 'exit 127' >~/sha256sum; chmod 755 ~/sha256sum; PATH=~:$PATH"#),
        ("has bash as sh", "", "ln -sf /bin/bash ~/sh; PATH=~:$PATH"),
        ("allows one session", "MaxSessions 1", ""), ("lets everybody write by default", "", "umask 0"),
    ])
    func `different content is replaced, and equal content only gets its permissions, on any server`(
        _: String,
        setting: String,
        login: String
    ) async throws {
        try await TestSSHServer.connected([setting, "ForceCommand . ~/login; $SSH_ORIGINAL_COMMAND"]) {
            server,
            connection in
            try server.write(login, to: "login")
            let target = server.path("new/remote")
            for seed in [2, 3] {
                let file = try await server.file(.sample(700_000, seed: seed))
                #expect(try await connection.upload(file, to: target, permissions: 0o600) == .uploaded(resumedAt: 0))
                #expect(server.content("new/remote") == server.content("local"))
                #expect(try await connection.upload(file, to: target, permissions: 0o755) == .alreadyUploaded)
                #expect(try [mode(target), mode(server.path("new"))] == [0o755, 0o755])
            }
        }
    }

    @Test(arguments: [(1_234_567, 1, 1_234_567), (500_000, 9, 0), (3_000_000, 9, 0), (4_000_000, 9, 0)])
    func `a partial upload is resumed only if it matches the file`(left: Int, seed: Int, resumed: UInt64) async throws {
        try await TestSSHServer.connected { server, connection in
            let file = try await server.file(.sample(3_000_000))
            _ = try await server.file(.sample(left, seed: seed), partial(of: file))
            let seen = Mutex<[SSHUploadProgress]>([])
            let options = SSHUploadOptions(onProgress: { step in seen.withLock { $0.append(step) } })
            let outcome = try await connection.upload(file, to: server.path("remote"), options: options)
            #expect(outcome == .uploaded(resumedAt: resumed))
            #expect(server.content("remote") == server.content("local"))
            let steps = seen.withLock { $0 }
            #expect(steps.first?.confirmedBytes == (left > 3_000_000 ? 0 : UInt64(left)))
            #expect(steps.last == SSHUploadProgress(confirmedBytes: 3_000_000, totalBytes: 3_000_000))
        }
    }

    @Test func `a slow upload reports progress, and does not time out while it progresses`() async throws {
        try await TestSSHServer.connected { server, connection in
            let seen = Mutex<[UInt64]>([])
            var options = SSHUploadOptions.pausing {
                let before = seen.withLock { $0.count }
                try await wait { seen.withLock { $0.count } > before }
            }
            // The server reports progress once a second, so the whole upload takes longer than this limit.
            options.stallTimeout = .milliseconds(2_900)
            options.onProgress = { step in seen.withLock { $0.append(step.confirmedBytes) } }
            _ = try await connection.upload(server.file(.sample(400_000)), to: server.path("remote"), options: options)
            let steps = seen.withLock { $0 }
            #expect(steps.count >= 5 && steps == steps.sorted())
        }
    }

    @Test func `a path reaches the server byte for byte, and one without a slash lies in the login folder`()
        async throws
    {
        try await TestSSHServer.connected(["ForceCommand mkdir -p ~/odd; cd ~/odd; $SSH_ORIGINAL_COMMAND"]) {
            server,
            connection in
            let file = try await server.file(.sample(1_000))
            let names = ["it's", "two  spaces", "new\nline", "$(touch never)", "ü-日本", "-n", "*", "back\\slash"]
            for name in names {
                _ = try await connection.upload(file, to: name)
                #expect(server.content("odd/\(name)") == server.content("local"), "\(name)")
            }
            #expect(try server.files(in: "odd").sorted() == names.sorted())
        }
    }

    @Test func `a bad target or a changed local file is reported, and no file is left`() async throws {
        try await TestSSHServer.connected { server, connection in
            let file = try await server.file(.sample(10_000))
            func expect(_ problem: SSHUploadError, at target: String) async {
                await #expect(throws: SSHError.transferFailed(server.endpoint, path: target, problem)) {
                    try await connection.upload(file, to: target)
                }
            }
            await expect(.notAFile, at: server.folder.path)
            await expect(.noSuchFile, at: server.path("local/below/file"))
            await expect(.server("File name too long"), at: server.path(String(repeating: "x", count: 300)))
            let changed = try await server.file(.sample(10_000, seed: 5))
            await expect(.digestMismatch(expected: file.sha256, found: changed.sha256), at: server.path("new/remote"))
            #expect(try server.files(in: "new").isEmpty)
            try server.write("short", to: "local")
            await #expect(throws: SSHError.fileUnreadable(path: file.path, reason: "truncated during the upload")) {
                try await connection.upload(file, to: server.path("remote"))
            }
        }
    }

    @Test func `unread file content is never run as commands`() async throws {
        try await TestSSHServer.connected(["ForceCommand PATH=~:$PATH; $SSH_ORIGINAL_COMMAND"]) { server, connection in
            try await runProgram("chmod", "700", server.write("#!/bin/sh\nread -r line\n", to: "head"))
            let file = try await server.file(Data("first\ntouch ~/ran\n".utf8))
            await expectFailure("the server reported") { try await connection.upload(file, to: server.path("remote")) }
            #expect(server.content("ran") == nil && server.content("remote") == nil)
        }
    }

    @Test(arguments: [("/no/such/file", "No such file or directory"), ("/tmp", "Is a directory")])
    func `a local file that is missing or a folder is named`(path: String, reason: String) async {
        await #expect(throws: SSHError.fileUnreadable(path: path, reason: reason)) {
            try await LocalFileToUpload.open(path)
        }
    }

    @Test func `the rate limit is respected`() async throws {
        try await TestSSHServer.connected { server, connection in
            let (clock, file) = (RecordingClock(), try await server.file(.sample(1_000_000)))
            let options = SSHUploadOptions(bytesPerSecond: 100_000, clock: clock)
            _ = try await connection.upload(file, to: server.path("remote"), options: options)
            #expect(clock.pauses == Array(repeating: .seconds(1), count: 9))
        }
    }

    @Test func `concurrent uploads share one connection and create their missing folder`() async throws {
        try await TestSSHServer.connected { server, connection in
            let files = try await atOnce(6) { try await server.file(.sample(2_000_000, seed: $0), "local\($0)") }
            try await atOnce(6) { try await connection.upload(files[$0], to: server.path("new/folder/\($0)")) }
            for number in 0..<6 { #expect(server.content("new/folder/\(number)") == server.content("local\(number)")) }
        }
    }

    @Test(arguments: [true, false])
    func `a cancelled or disconnected upload installs nothing, and the next one resumes it`(
        isCancelled: Bool
    ) async throws {
        try await TestSSHServer.connected { server, first in
            let (file, target) = (try await server.file(.sample(1_000_000)), server.path("remote"))
            let options = SSHUploadOptions.pausing { try await Task.sleep(for: .seconds(60)) }
            let uploading = Task { try await first.upload(file, to: target, options: options) }
            try await wait { server.content(partial(of: file))?.count ?? 0 >= 90_000 }
            #expect(try mode(server.path(partial(of: file))) == 0o600)
            if isCancelled {
                uploading.cancel()
                await #expect(throws: CancellationError.self) { try await uploading.value }
            } else {
                await first.close()
                await #expect(throws: SSHError.connectionClosed(server.endpoint)) { try await uploading.value }
            }
            try await wait { server.content(partial(of: file))?.count == 100_000 }
            #expect(server.content("remote") == nil)
            let second = isCancelled ? first : try await server.connect()
            #expect(try await second.upload(file, to: target) == .uploaded(resumedAt: 100_000))
            #expect(server.content("remote") == server.content("local"))
        }
    }

    @Test(.enabled(if: getuid() == 0, "they need root"))
    func `a full disk is reported before or during the upload, and the partial file is removed`() async throws {
        try await TestSSHServer.connected { server, connection in
            try await server.withDisk("size=1m") {
                let target = server.path("disk/file")
                let refusal = SSHUploadError.noSpace(needed: 1_048_577, free: 1_048_576)
                await #expect(throws: SSHError.transferFailed(server.endpoint, path: target, refusal)) {
                    try await connection.upload(server.file(.sample(1_048_577)), to: target)
                }
                #expect(try server.files(in: "disk").isEmpty)
                let lines = String(repeating: "touch ~/ran\n", count: 80_000)
                let file = try await server.file(Data(lines.utf8))
                let hog = SSHUploadOptions.pausing {
                    if server.content("disk/hog") == nil { _ = try await server.file(.sample(600_000), "disk/hog") }
                }
                await expectFailure("\(target): not enough disk space") {
                    try await connection.upload(file, to: target, options: hog)
                }
                #expect(try server.files(in: "disk") == ["hog"])
                try FileManager.default.removeItem(atPath: server.path("disk/hog"))
                _ = try await connection.upload(file, to: target)
                #expect(server.content("ran") == nil, "the rest of a file is no script")
            }
        }
    }
}
