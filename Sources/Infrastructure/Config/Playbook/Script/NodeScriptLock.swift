/// Keeps the scripts of one node from running beside each other, whoever started them.
///
/// A script outlives the connection that started it, and the process of whoever started it. The lock lies on the node:
/// the kernel gives a `flock` back when its holder ends, however that may be. Where a node has no `flock` command, a
/// hard link names the holder by its process, its start and the boot.
package struct NodeScriptLock: Hashable, Sendable {
    /// The lock's file, without its folder.
    let file: String

    /// - Parameter node: the node's name in the cluster.
    package init(node: String) {
        let isPlain = { (byte: UInt8) in
            (byte | 0x20) >= 0x61 && (byte | 0x20) <= 0x7A || (byte >= 0x30 && byte <= 0x39) || byte == 0x2D
                || byte == 0x2E
        }
        let name = node.utf8.map { isPlain($0) ? String(UnicodeScalar($0)) : "_\(String($0, radix: 16))" }.joined()
        // A file's name has 255 bytes at most.
        file = "lock-" + name.prefix(200)
    }

    /// Sets `_evenkeel_lock` to the file; to nothing where none can be written.
    var findFileLines: [String] {
        [
            "_evenkeel_lock=",
            "for _evenkeel_folder in \"${HOME:-/run}/.evenkeel-locks\" /run/evenkeel-locks; do",
            "if mkdir -p -m 700 \"$_evenkeel_folder\" 2>/dev/null"
                + " && ( : >>\"$_evenkeel_folder/\(file)\" ) 2>/dev/null; then",
            "_evenkeel_lock=$_evenkeel_folder/\(file)",
            "break",
            "fi",
            "done",
        ]
    }

    /// Takes the lock for the subshell that this is part of, which keeps it on its descriptor 9; where it is taken,
    /// `_evenkeel_refusal` says so.
    static let acquireLines =
        [
            "_evenkeel_refusal=",
            "if [ -z \"$_evenkeel_lock\" ]; then :",
            "elif flock -s -n 8 8</dev/null 2>/dev/null; then",
            "exec 9>>\"$_evenkeel_lock\"",
            "flock -n 9 || _evenkeel_refusal=\(ScriptFencingToken.RejectionReason.busy)",
            "else",
        ] + acquireByLinkLines + ["fi"]

    /// The link with the highest number says who holds the lock. Whoever finds that holder gone makes the next number, which
    /// only one can. The last links stay, so that a starter that is slow to make its own meets the one before.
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
        // Neither our link nor a faster one's: the file system has no links, and there is no lock then.
        #"[ -e "$_evenkeel_next" ] || break"#,
        "done",
        #"rm -f "$_evenkeel_mine""#,
    ]

    /// Runs the command in `$@` and writes down its process id beside the lock. `timeout` makes a process group of that number.
    static let runRecordingPID =
        #"sh -c '{ echo $$ >"$0"; } 2>/dev/null; exec "$@"' "${_evenkeel_lock:+$_evenkeel_lock.process}" "$@""#

    /// Prints the process id of whatever has kept this subshell from the lock, and ends the shell with 0.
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

    /// Gives back what the kernel does not: the link stays, and names nobody.
    static let releaseLine = #"[ -z "${_evenkeel_held-}" ] || printf '' >"$_evenkeel_held""#
}
