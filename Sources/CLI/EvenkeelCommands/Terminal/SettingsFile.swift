import Foundation
import Operations
import Support

/// Reads a settings file, unless another user can write to it. The file can name commands to run, so that user could
/// run code as the current user.
enum SettingsFile {
    /// Returns the text of a settings file. Nil if the file does not exist.
    ///
    /// - Throws: `UserError` if another user owns the file or can write to it. `ssh` makes the same check for its own
    ///   configuration file.
    static func trustedText(of path: String) throws -> String? {
        guard let data = try UserSpecifiedFileReader.contents(of: path) else { return nil }
        var status = stat()
        if stat(path, &status) == 0, let problem = permissionProblem(of: status) {
            throw UserError(
                "\(path) \(problem), which is unsafe because a config file can run commands on this host: \(fix(status, path))"
            )
        }
        return try TextFileDecoder.decode(data, of: path)
    }

    private static func permissionProblem(of status: stat) -> String? {
        if !trustedOwners.contains(status.st_uid) {
            return "is owned by \(name(of: status.st_uid) ?? "user \(status.st_uid)"), not by you or root"
        }
        let mode = String(status.st_mode & 0o777, radix: 8)
        if status.st_mode & 0o002 != 0 { return "is world-writable (mode \(mode))" }
        let isShared = status.st_mode & 0o020 != 0 && !isPrivateGroup(status.st_gid, status.st_uid)
        return isShared ? "is group-writable (mode \(mode))" : nil
    }

    private static func fix(_ status: stat, _ path: String) -> String {
        trustedOwners.contains(status.st_uid)
            ? "run `chmod go-w \(ShellCommandFormatter.quoted(path))`" : "review the file, then use a copy that you own"
    }

    /// The users who may own a settings file: root, the current user and, under sudo, the user who ran sudo.
    private static var trustedOwners: Set<uid_t> {
        let caller = geteuid() == 0 ? ProcessInfo.processInfo.environment["SUDO_UID"].flatMap(uid_t.init) : nil
        return Set([0, geteuid()] + (caller.map { [$0] } ?? []))
    }

    /// True if the group contains only the file's owner. Many systems give each user such a group, so write permission
    /// for it is harmless.
    private static func isPrivateGroup(_ group: gid_t, _ owner: uid_t) -> Bool {
        guard let entry = getgrgid(group)?.pointee else { return group == owner }
        let name = name(of: owner)
        var member = entry.gr_mem
        while let text = member?.pointee {
            if String(cString: text) != name { return false }
            member = member?.successor()
        }
        return String(cString: entry.gr_name) == name
    }

    private static func name(of user: uid_t) -> String? { getpwuid(user).map { String(cString: $0.pointee.pw_name) } }
}
