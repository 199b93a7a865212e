import ClusterModel

/// A fencing token. The node uses it to reject outdated and repeated scripts.
///
/// Each takeover of a run increases the token, and the node rejects smaller ones. The Lease alone is not enough: an old
/// process could check it, stall, and send its script later.
package struct ScriptFencingToken: Hashable, Sendable {
    /// A number that increases each time another process acquires Evenkeel's Lease in the cluster.
    package var token: Int64
    /// Identifies the playbook step and the run to which the script belongs. The ID stays the same when the run is
    /// resumed. Nil for a read-only script.
    package var stepID: String?
    /// If true, the node skips a script that has already succeeded, for example just before a disconnect. The node
    /// remembers only the last script that changed it.
    package var skipsIfSucceeded: Bool
    private var isQuery = false

    package init(token: Int64, stepID: String? = nil, skipsIfSucceeded: Bool = false) {
        (self.token, self.stepID, self.skipsIfSucceeded) = (token, stepID, skipsIfSucceeded)
    }

    /// A copy of this token without the step's ID, for scripts that change nothing on the node.
    package var forReadOnlyScript: ScriptFencingToken { ScriptFencingToken(token: token) }

    /// A copy of this token for asking the node whether the step's script has succeeded. The query is not recorded as a
    /// start of the script.
    package var forStatusQuery: ScriptFencingToken {
        var query = self
        (query.skipsIfSucceeded, query.isQuery) = (true, true)
        return query
    }

    /// The token for the step's undo script. After the undo, the step counts as not done.
    package var forUndo: ScriptFencingToken { ScriptFencingToken(token: token, stepID: stepID.map { "\($0)/undo" }) }

    /// Why a node refused to run a script.
    package enum RejectionReason: String, CaseIterable, Sendable {
        /// Another script is running on the node.
        case busy
        /// The node has already seen a larger fencing token. This means that another Evenkeel process has taken over.
        case overtaken
        /// The same script has already succeeded on the node, so it is not run again.
        case ended

        package var exitCode: Int {
            switch self {
            case .busy: 75
            case .overtaken: 76
            case .ended: 77
            }
        }
    }

    /// Shell lines that check the token. If the script must not run, they set `_evenkeel_refusal`. Otherwise they
    /// record the script's start.
    ///
    /// Run them only while holding the node's script lock.
    var checkLines: [String] {
        let own = stepID.map { ShellQuoting.singleQuoted($0.filter { !$0.isWhitespace }) } ?? ""
        return [
            "_evenkeel_own=\(own) _evenkeel_seen= _evenkeel_work= _evenkeel_end=",
            #"{ read -r _evenkeel_seen _evenkeel_work _evenkeel_end <"$_evenkeel_lock.last"; } 2>/dev/null || :"#,
            #"case $_evenkeel_seen in '' | *[!0-9]*) _evenkeel_seen=0 ;; esac"#,
            #"if [ "$_evenkeel_seen" -gt \#(token) ]; then _evenkeel_refusal=\#(RejectionReason.overtaken)"#,
            skipsIfSucceeded
                ? #"elif [ "$_evenkeel_work $_evenkeel_end" = "$_evenkeel_own 0" ]; then _evenkeel_refusal=\#(RejectionReason.ended)"#
                : "",
            "else",
            stepID == nil || isQuery ? "" : "_evenkeel_work=$_evenkeel_own _evenkeel_end=-",
            saveStateLine,
            "fi",
        ]
        .filter { !$0.isEmpty }
    }

    /// Shell lines that record the script's exit code.
    var recordExitLines: [String] { stepID == nil || isQuery ? [] : ["_evenkeel_end=$_evenkeel_code", saveStateLine] }

    /// A shell line that saves the largest fencing token and the last script in the node's state file. The write is
    /// atomic: on a full disk, the old file stays.
    private var saveStateLine: String {
        #"{ echo "\#(token) $_evenkeel_work $_evenkeel_end" >"$_evenkeel_lock.new""#
            + #" && mv -f "$_evenkeel_lock.new" "$_evenkeel_lock.last"; } 2>/dev/null || :"#
    }
}
