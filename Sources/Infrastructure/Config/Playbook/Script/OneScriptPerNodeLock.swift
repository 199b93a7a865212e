import ClusterModel

/// A lock that lets only one Evenkeel script run on a node at a time.
///
/// The lock is a file on the node, because a script can outlive its SSH connection and the Evenkeel process. It uses
/// `flock`, or hard links if the node has no `flock` command.
package struct OneScriptPerNodeLock: Hashable, Sendable {
    let fileName: String
    /// The folders that may hold the lock file, as shell words. The first writable one is used.
    private let folderWords: [String]

    /// Creates the lock for a node.
    ///
    /// - Parameter folders: absolute paths of folders for the lock file. Empty means the default folders.
    package init(node: String, folders: [String] = []) {
        let usualFolders = [#""${HOME:-/run}/.evenkeel-locks""#, "/run/evenkeel-locks"]
        folderWords = folders.isEmpty ? usualFolders : folders.map(ShellQuoting.singleQuoted)
        let isPlain = { (byte: UInt8) in
            (byte | 0x20) >= 0x61 && (byte | 0x20) <= 0x7A || (byte >= 0x30 && byte <= 0x39) || byte == 0x2D
                || byte == 0x2E
        }
        let name = node.utf8.map { isPlain($0) ? String(UnicodeScalar($0)) : "_\(String($0, radix: 16))" }.joined()
        // Shorten the node's name, because a file name is limited to 255 bytes.
        fileName = "lock-" + name.prefix(200)
    }

    /// Shell lines that set `_evenkeel_lock` to the lock file's path. The variable is empty if no folder is writable.
    var findFileLines: [String] {
        [
            "_evenkeel_lock=",
            "for _evenkeel_folder in \(folderWords.joined(separator: " ")); do",
            "if mkdir -p -m 700 \"$_evenkeel_folder\" 2>/dev/null"
                + " && ( : >>\"$_evenkeel_folder/\(fileName)\" ) 2>/dev/null; then",
            "_evenkeel_lock=$_evenkeel_folder/\(fileName)",
            "break",
            "fi",
            "done",
        ]
    }

    /// Shell lines that take the lock for the current subshell, on file descriptor 9. If another script holds the lock,
    /// the lines set the variable `_evenkeel_refusal` instead.
    static let acquireLines =
        [
            "_evenkeel_refusal=",
            "if [ -z \"$_evenkeel_lock\" ]; then :",
            "elif flock -s -n 8 8</dev/null 2>/dev/null; then",
            "exec 9>>\"$_evenkeel_lock\"",
            "flock -n 9 || _evenkeel_refusal=\(ScriptFencingToken.RejectionReason.busy)",
            "else",
        ] + acquireByLinkLines + ["fi"]

    /// The shell code for taking the lock if the node has no `flock`. The lock is a series of numbered hard links.
    ///
    /// The highest link identifies the lock holder. When the holder has ended, the next script creates the next link.
    /// If several scripts try at once, `ln` succeeds for only one. Recent links are kept, so that a slow script cannot
    /// reuse an old number.
    private static let acquireByLinkLines = [
        #"_evenkeel_start() { sed 's/^.*) //' "/proc/$1/stat" 2>/dev/null | cut -d ' ' -f 20; }"#,
        "_evenkeel_boot=$(cat /proc/sys/kernel/random/boot_id 2>/dev/null)",
        "_evenkeel_mine=$_evenkeel_lock~$$~new",
        #"echo "$$ $(_evenkeel_start $$) $_evenkeel_boot" >"$_evenkeel_mine""#,
        "while :; do",
        "_evenkeel_top=0",
        #"for _evenkeel_file in "$_evenkeel_lock"~*; do"#,
        "_evenkeel_number=${_evenkeel_file##*~}",
        "case $_evenkeel_number in *[!0-9]*) continue ;; esac",
        #"[ "$_evenkeel_number" -le "$_evenkeel_top" ] || _evenkeel_top=$_evenkeel_number"#,
        "done",
        "_evenkeel_id= _evenkeel_since= _evenkeel_then=",
        #"{ read -r _evenkeel_id _evenkeel_since _evenkeel_then <"$_evenkeel_lock~$_evenkeel_top"; } 2>/dev/null || :"#,
        #"if [ -n "$_evenkeel_since" ] && [ "$_evenkeel_then" = "$_evenkeel_boot" ]"#
            + #" && [ "$(_evenkeel_start "$_evenkeel_id")" = "$_evenkeel_since" ]; then"#,
        "_evenkeel_refusal=\(ScriptFencingToken.RejectionReason.busy)",
        "break",
        "fi",
        "_evenkeel_next=$_evenkeel_lock~$((_evenkeel_top + 1))",
        #"if ln "$_evenkeel_mine" "$_evenkeel_next" 2>/dev/null; then"#,
        "_evenkeel_held=$_evenkeel_next",
        #"rm -f "$_evenkeel_lock~$((_evenkeel_top - 20))""#,
        "break",
        "fi",
        // If `ln` failed although the link does not exist, the file system does not support hard links. Run the script
        // without a lock.
        #"[ -e "$_evenkeel_next" ] || break"#,
        "done",
        #"rm -f "$_evenkeel_mine""#,
    ]

    /// Shell code that runs the command in `$@`, and saves its process ID next to the lock file. For `timeout`, this is
    /// also the script's process group ID.
    static let runRecordingPID =
        #"sh -c '{ echo $$ >"$0"; } 2>/dev/null; exec "$@"' "${_evenkeel_lock:+$_evenkeel_lock.process}" "$@""#

    /// Returns shell lines to run directly after an attempt to take the lock. If the lock is busy, they print the
    /// holder's process ID and exit with 0. Otherwise they release the lock.
    static func reportHolderLines(terminate: Bool) -> [String] {
        let kill =
            #"kill -s TERM -- "-$_evenkeel_process" 2>/dev/null || kill -s TERM "$_evenkeel_process" 2>/dev/null"#
        return [
            "_evenkeel_process=",
            #"if [ "$_evenkeel_refusal" = \#(ScriptFencingToken.RejectionReason.busy) ]; then"#,
            #"{ read -r _evenkeel_process <"$_evenkeel_lock.process"; } 2>/dev/null || :"#,
            #"case $_evenkeel_process in '' | *[!0-9]*) exit 0 ;; esac"#,
            #"echo "$_evenkeel_process""#,
            terminate ? kill : ":",
            "exit 0",
            "fi",
            releaseLine,
        ]
    }

    /// A shell line that releases the lock on a node without `flock`. The kernel releases a `flock` by itself.
    static let releaseLine = #"[ -z "${_evenkeel_held-}" ] || printf '' >"$_evenkeel_held""#
}
