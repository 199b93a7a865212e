/// By which a node knows whose script it runs, and whether it has run it before.
///
/// The node's lock lets one script run at a time, and does not know who should. So the node keeps the largest token that it
/// has seen beside the lock: a run that was taken over has a smaller one, and its scripts end before they begin. A look at
/// the lease cannot see to that alone, since the run may stand still between its look and the script.
package struct ScriptFencingToken: Hashable, Sendable {
    /// Larger for each new holder of the cluster's lease.
    package var token: Int64
    /// Names the step and its run, the same for every process that goes on with them; nil for a script that only looks.
    package var stepID: String?
    /// The script is passed over if it was the last one here that did its work, and ended well.
    package var skipsIfSucceeded: Bool
    private var isQuery = false

    package init(token: Int64, stepID: String? = nil, skipsIfSucceeded: Bool = false) {
        (self.token, self.stepID, self.skipsIfSucceeded) = (token, stepID, skipsIfSucceeded)
    }

    /// For scripts of the same run that only look.
    package var forReadOnlyScript: ScriptFencingToken { ScriptFencingToken(token: token) }

    /// Asks whether the script has done its work, and changes nothing.
    package var forStatusQuery: ScriptFencingToken {
        var query = self
        (query.skipsIfSucceeded, query.isQuery) = (true, true)
        return query
    }

    /// For the script that takes the step back: afterwards the step is to be done again.
    package var forUndo: ScriptFencingToken { ScriptFencingToken(token: token, stepID: stepID.map { "\($0)/undo" }) }

    /// Why a node does not run a script, as its shell says it on its standard error, where scripts write nothing.
    package enum RejectionReason: String, CaseIterable, Sendable {
        /// Another script runs there.
        case busy
        /// A larger token was seen there.
        case overtaken
        /// The script has done its work before.
        case ended

        /// What the shell ends with.
        package var exitCode: Int {
            switch self {
            case .busy: 75
            case .overtaken: 76
            case .ended: 77
            }
        }

        package var marker: String { "\u{1}evenkeel: \(rawValue)" }
    }

    /// Sets `_evenkeel_refusal` where the script is not to run, and else writes down that it begins. Only under the lock.
    var checkLines: [String] {
        let own = stepID.map { RemoteScriptRenderer.quoted($0.filter { !$0.isWhitespace }) } ?? ""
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

    /// Writes down how the script has ended.
    var recordExitLines: [String] { stepID == nil || isQuery ? [] : ["_evenkeel_end=$_evenkeel_code", saveStateLine] }

    /// Where the disk has no room, the old line stays.
    private var saveStateLine: String {
        #"{ echo "\#(token) $_evenkeel_work $_evenkeel_end" >"$_evenkeel_lock.new""#
            + #" && mv -f "$_evenkeel_lock.new" "$_evenkeel_lock.last"; } 2>/dev/null || :"#
    }
}
