/// How findings name a setting, without a value that might be a secret.
extension ComponentSettings {
    static let placeholder = "VALUE"

    /// The values as JSON, or only the placeholder.
    func shown(_ name: Name) -> [String] {
        let values = self[name].map(\.json)
        return values.contains(where: name.mightBeSecret) ? [Self.placeholder] : values
    }

    func described(_ name: Name) -> String {
        let values = shown(name) == [Self.placeholder] ? "" : " " + shown(name).joined(separator: ", ")
        return switch name {
        case .mount(let path): "the mount \(path)"
        case .variable(let name): "the variable \(name)"
        case .container(let name): "the container \(name)"
        case .port(let number): "the port \(number)"
        case .flag(let name): "--\(name)\(values)"
        case .field(let path): path + values
        case .command, .image: name.code + values
        }
    }
}

extension ComponentSettings.Name {
    /// Waivers name a setting by this.
    var code: String {
        switch self {
        case .command: "command"
        case .image: "image"
        case .flag(let name): name
        case .field(let path): path.replacing(/^spec\.(template\.)?(spec\.)?/, with: "")
        case .mount(let path): "mount\(path)"
        case .variable(let name): "env/\(name)"
        case .port(let number): "port/\(number)"
        case .container(let name): "container/\(name)"
        }
    }

    fileprivate func mightBeSecret(_ json: String) -> Bool {
        let hasCredentialsInURL = json.contains(/:\/\/[^"]*[@?]/)
        if hasCredentialsInURL || code.contains(/^(env|container)\/|command|[cC]ontainers|exec|Header/) { return true }
        if json.wholeMatch(of: /"?(true|false)"?/) != nil { return false }
        if case .mount = self, json.contains("\"hostPath\"") { return false }
        let isPath = json.wholeMatch(of: /"\/[-.\/_a-zA-Z0-9]*"/) != nil
        if isPath, code.contains(/([fF]ile|[pP]ath|[dD]ir|[cC]onfig)$/) { return false }
        if "\(code)=\(json)".lowercased().contains(/(secret|passw|token|key|credential)[^=,"]*(=|":)/) { return true }
        // A long word with digits can be a key.
        return json.matches(of: /[a-zA-Z0-9+]{16,}/).contains { $0.output.contains(where: \.isNumber) }
    }
}
