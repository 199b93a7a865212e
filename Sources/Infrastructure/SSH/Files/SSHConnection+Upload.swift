// Putting a file on the server, by its shell and the programs that every system has.
import LibCrypto
import NIOCore

extension SSHConnection {
    /// Puts a file at a path on the server: all of it, or none.
    ///
    /// It goes to a partial file beside `target`, whose SHA-256 digest is compared before it takes the place of
    /// `target` in one step. What a broken upload has left there is built upon. A file that is there already with the
    /// same content is left alone but for its permissions. Folders that are missing are made.
    ///
    /// - Parameter target: an absolute path, or one from the login folder.
    /// - Throws: ``SSHError``, or `CancellationError`. A partial file may stay, except when the disk is full.
    package func upload(
        _ file: SSHLocalFile,
        to target: String,
        permissions: UInt32 = 0o644,
        options: SSHTransferOptions = SSHTransferOptions()
    ) async throws -> SSHUploadResult {
        let path = target.hasPrefix("/") ? target : "./\(target)"
        let name = path.reversed().prefix { $0 != "/" }.reversed()
        let folder = String(path.dropLast(name.count))
        // Beside the target, so that it can take its place; the digest in its name keeps contents apart.
        let partial = "\(folder).\(String(name.prefix(200))).\(file.sha256.prefix(12)).part"
        let variables = ["target": path, "folder": folder, "partial": partial, "mode": String(permissions, radix: 8)]
        let shell = try await RemoteShell(on: self, variables: variables, limit: options.stallTimeout)
        do {
            return try await log.measure("upload", ["sha256": file.sha256]) {
                try await FileUpload(shell: shell, file: file, options: options).run()
            }
        } catch let problem as SSHTransferError {
            throw SSHError.transferFailed(endpoint, path: target, problem)
        }
    }
}

/// One upload under way.
private struct FileUpload {
    let shell: RemoteShell
    let file: SSHLocalFile
    let options: SSHTransferOptions

    /// For what goes through a whole file on the server's disk.
    private static let wholeFileTimeout = Duration.seconds(3_600)

    func run() async throws -> SSHUploadResult {
        if try await isAlreadyUploaded() { return .alreadyThere }
        var resumed = try await preparePartialFile()
        var found = try await push(from: resumed)
        if found != file.sha256, resumed > 0 {
            // What was left there was not the beginning of this file.
            resumed = 0
            found = try await push(from: 0)
        }
        guard found == file.sha256 else {
            try await run(#"rm -f "$partial""#)
            throw SSHTransferError.digestMismatch(expected: file.sha256, found: found)
        }
        // `sync` of older systems would write everything to the disk, not only this file.
        try await run(#"dd of="$partial" conv=notrunc,fsync"#, within: Self.wholeFileTimeout)
        try await run(#"chmod "$mode" "$partial"; mv -f "$partial" "$target""#)
        return .uploaded(resumedAt: resumed)
    }

    private func isAlreadyUploaded() async throws -> Bool {
        let present = try await run(
            """
            if test ! -e "$target"; then :
            elif test ! -f "$target"; then echo other
            elif test -r "$target"; then wc -c <"$target"; fi
            """
        )
        if present == ["other"] { throw SSHTransferError.notAFile }
        guard present == ["\(file.size)"], try await digest(of: "$target") == file.sha256 else { return false }
        // Another user's file cannot be given even the permissions that it has.
        try await run(#"test "$(stat -L -c %a "$target")" = "$mode" || chmod "$mode" "$target""#)
        return true
    }

    /// Makes sure of the folder and of the room.
    ///
    /// - Returns: how many bytes of the file are there already.
    private func preparePartialFile() async throws -> UInt64 {
        let words = try await run(
            #"mkdir -p "$folder"; umask 077; : >>"$partial"; wc -c <"$partial"; df -Pk "$folder" || :"#
        )
        let partialSize = words.first.flatMap { UInt64($0) } ?? 0
        let resumed = partialSize <= file.size ? partialSize : 0
        // The free kibibytes stand before the share that is used.
        let free = zip(words, words.dropFirst()).first { $1.hasSuffix("%") }.flatMap { UInt64($0.0) }
        let needed = file.size - resumed
        guard let free, free < (needed + 1_023) / 1_024 else { return resumed }
        if resumed == 0 { try await run(#"rm -f "$partial""#) }
        throw SSHTransferError.noSpace(needed: needed, free: free * 1_024)
    }

    /// Sends the file from an offset on.
    ///
    /// - Returns: the digest of what the server has then.
    private func push(from start: UInt64) async throws -> String {
        await shell.input.write(receiveScript(at: start))
        // A shell reads ahead: no byte of the file may come before it has taken the whole script.
        _ = try await shell.reply(within: options.stallTimeout)
        report(start)
        let (file, input, limiter) = (file, shell.input, TransferRateLimiter(options))
        async let sending: Void = Self.send(file, from: start, to: input, limiter)
        var (done, lastGrowth) = (start, NIODeadline.now())
        while true {
            let reply = try await shell.reply(within: options.stallTimeout, of: lastGrowth)
            if reply.status == 0 { break }
            if reply.status != nil { throw SSHTransferError(output: reply.text, needed: file.size - start) }
            guard let size = UInt64(reply.text), size > done else { continue }
            (done, lastGrowth) = (size, .now())
            report(done)
        }
        await sending
        report(file.size)
        return try await digest(of: "$partial")
    }

    /// A script that takes bytes from its input, and tells each second how long the file is.
    ///
    /// It writes at the offset and does not append, as the script of a broken connection may still be writing. Unless all
    /// bytes are in the file the shell must not read on: it would take the rest for commands. Bash 5.2 makes `0<>` of a
    /// `1<>` within `$(…)`, and the `head` of BusyBox does not say that a disk is full.
    private func receiveScript(at offset: UInt64) -> String {
        let seek = offset == 0 ? #": >"$partial""# : "dd bs=1 seek=\(offset) count=0 conv=notrunc </dev/null"
        return #"""
            {
                printf '\0'
                while sleep 1 >/dev/null 2>&1 && printf '%s\0' $(wc -c <"$partial"); do :; done &
                words=$({ \#(seek) && head -c \#(file.size - offset); } 2>&1 3<>"$partial" >&3) &&
                    test $(wc -c <"$partial") = \#(file.size)
                code=$?
                kill $!; wait
                test $code = 0 || ! df -Pk "$folder" | grep -q ' 100% ' || words='df: No space left on device'
                case $words in *"No space left"*) rm -f "$partial" ;; esac
                printf '%s %s\0' "$words" $code
                test $code = 0 || exec cat >/dev/null
            }

            """#
    }

    private static func send(
        _ file: SSHLocalFile,
        from start: UInt64,
        to input: RemoteShellInput,
        _ limiter: TransferRateLimiter
    ) async {
        var limiter = limiter
        do {
            let reader = try await LocalFileReader.open(file.path)
            for offset in stride(from: start, to: file.size, by: limiter.chunkSize) {
                try Task.checkCancellation()
                let count = Int(min(UInt64(limiter.chunkSize), file.size - offset))
                try await limiter.waitToSend(count)
                let bytes = try await reader.read(count, at: offset)
                guard bytes.readableBytes == count else {
                    throw SSHError.fileUnreadable(path: file.path, reason: "it has become shorter")
                }
                await input.write(bytes)
            }
        } catch { input.close(error) }
    }

    /// The SHA-256 digest of a file of this one's size: by the server's own `sha256sum`, or by reading all of it.
    private func digest(of path: String) async throws -> String {
        let reply = try await shell.run("sha256sum <\"\(path)\"", within: Self.wholeFileTimeout)
        let digest = reply.text.prefix(64)
        if reply.status == 0, digest.count == 64, digest.allSatisfy(\.isHexDigit) { return digest.lowercased() }
        await shell.input.write("head -c \(file.size) \"\(path)\" || exit\n")
        var hash = SHA256()
        var count = 0
        while count < file.size {
            let bytes = try await shell.receive(within: options.stallTimeout)
            bytes.withUnsafeReadableBytes { hash.update($0) }
            count += bytes.readableBytes
        }
        return hash.finish().hexadecimal
    }

    /// - Returns: the words that the script wrote.
    @discardableResult
    private func run(_ script: String, within limit: Duration? = nil) async throws -> [Substring] {
        let reply = try await shell.run(script, within: limit ?? options.stallTimeout)
        guard reply.status == 0 else { throw SSHTransferError(output: reply.text, needed: file.size) }
        return reply.text.split(whereSeparator: \.isWhitespace)
    }

    private func report(_ done: UInt64) {
        options.onProgress?(SSHTransferProgress(done: done, total: file.size))
    }
}

extension SSHTransferError {
    /// By the complaint of a program, which ends with the words of strerror(3).
    fileprivate init(output: String, needed: UInt64) {
        let errorLine = output.split(separator: "\n").last { $0.contains(": ") } ?? ""
        let reason = errorLine.split(separator: ": ").last ?? "no reason"
        self =
            switch reason {
            case "Read-only file system": .readOnly
            case "No space left on device": .noSpace(needed: needed, free: 0)
            case "Permission denied", "Operation not permitted": .permissionDenied
            case "No such file or directory", "Not a directory", "Directory nonexistent": .noSuchFile
            default: .server(String(reason))
            }
    }
}
