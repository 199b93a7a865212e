/// The YAML mappings of a playbook, and the keys that each allows.
package enum PlaybookYAMLSection: String, CaseIterable, Sendable {
    case document = ""
    case input = "inputs.NAME"
    case requires
    case stage = "stages[]"
    case preflight = "preflight[]"
    case step = "steps[]"
    case once = "once[]"
    case upload = "steps[].upload"

    package var keys: [String] {
        switch self {
        case .document:
            [
                "name", "description", "inputs", "needed", "prepare", "stages", "steps", "rebootTimeout", "nodes",
                "needsPatch", "requires", "include", "preflight", "once", "inPlace", "installAhead",
            ]
        case .input: ["description", "default", "required", "secret"]
        case .requires: ["purpose", "distributions", "systems", "programs"]
        case .stage: ["roles", "preflight", "prepare", "steps"]
        case .preflight: ["name", "run", "timeout", "become", "on"]
        case .step:
            [
                "name", "check", "upload", "run", "reboot", "verify", "undo", "timeout", "retries", "become", "include",
                "on",
            ]
        case .once: ["name", "when", "minors", "on", "check", "run", "verify", "undo", "timeout", "retries", "become"]
        case .upload: ["file", "folder", "to", "sha256", "mode"]
        }
    }
}
