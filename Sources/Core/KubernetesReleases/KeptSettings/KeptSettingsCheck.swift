import Foundation

/// Finds the settings of one component that a kubeadm upgrade would discard, and says how to keep each one.
///
/// `library/kubeadm-settings.sh` makes the documents on the node. They can hold secrets, so they are never stored.
package struct KeptSettingsCheck {
    package struct Finding: Hashable, Sendable {
        package var isObstacle: Bool
        package var code: String
        package var text: String
        package var fix: String
        /// False if the setting might equal a default that is not known.
        package var isCertain = true
    }

    private typealias Name = ComponentSettings.Name

    private static let configMap = "the ConfigMap kubeadm-config"
    private static let sections = [
        "kube-apiserver": "apiServer", "kube-controller-manager": "controllerManager", "kube-scheduler": "scheduler",
        "etcd": "etcd.local",
    ]
    private static let patchTargets = ["kubelet": "kubeletconfiguration", "coredns": "corednsdeployment"]

    private let component: String
    /// The file or the object that has the present settings.
    private let place: String
    private let nodeAddress: String
    /// In kubeadm's v1beta3, `extraArgs` is a map, and `extraEnvs` does not exist.
    private let isV1beta3: Bool
    /// True if the documents are from another minor of kubeadm than the present settings.
    private let isOtherMinor: Bool
    private let present: ComponentSettings
    /// These are three dry runs of kubeadm: with its defaults, with the cluster's ConfigMaps, and with the patches too.
    private let defaults, configured, patched: ComponentSettings
    /// The kubelet's ConfigMap. kubeadm omits a key from there if its value is zero, or if it does not know the key.
    private let stated: ComponentSettings
    /// What the new kubelet makes of `patched`, with its own defaults. The keys begin with capitals.
    private let effective: ComponentSettings
    /// True if no kubelet has told its defaults. From 1.37 on, a kubelet does not log them.
    private let areDefaultsUnknown: Bool

    /// Reads what `report_lost_settings` prints. Nil if that is incomplete; the parser's error could quote a secret.
    package init?(json: String) {
        guard let report = try? JSONDecoder().decode(SettingsDocument.self, from: Data(json.utf8)),
            ["present", "default", "configured", "patched"].allSatisfy({ report[$0] != .absent })
        else { return nil }
        let settings = { ComponentSettings(of: report["component"].text, in: report[$0]) }
        (component, place, nodeAddress) = (report["component"].text, report["place"].text, report["address"].text)
        (isV1beta3, isOtherMinor) = (report["api"].text.hasSuffix("v1beta3"), report["otherMinor"] != .absent)
        (present, defaults, configured) = (settings("present"), settings("default"), settings("configured"))
        (patched, stated, effective) = (settings("patched"), settings("stated"), settings("effective"))
        areDefaultsUnknown = report["effective"].text == "not-logged"
    }

    package func findings() -> [Finding] {
        (present.names + patched.names.filter { present[$0].isEmpty }).filter { !isKept($0) }.compactMap(finding)
    }

    private func isKept(_ name: Name) -> Bool {
        if patched.keeps(name, of: present) || configured.keeps(name, of: present) { return true }
        guard patched[name].isEmpty else { return false }
        let inUse = effective.names.first { $0.code.lowercased() == name.code.lowercased() }.flatMap {
            effective[$0].last
        }
        return stated.keeps(name, of: present) || inUse?.normalized == present[name].last?.normalized
    }

    private func finding(_ name: Name) -> Finding? {
        func result(_ text: String, fix: String, isObstacle: Bool = true) -> Finding {
            let hint = fix.contains(ComponentSettings.placeholder) ? ", replacing VALUE with the current value" : ""
            return Finding(
                isObstacle: isObstacle,
                code: "\(component)/\(name.code)",
                text: "the upgrade \(text)",
                fix: fix + hint
            )
        }
        let isPresent = !present[name].isEmpty
        if defaults.keeps(name, of: present), !(isPresent && component == "kubelet") {
            // Another check reports the flags that kubeadm-config adds.
            if case .flag = name, !isPresent, component != "etcd" { return nil }
            let source = component == "kubelet" ? "the ConfigMap kubelet-config" : Self.configMap
            return result(
                "will write \(patched.described(name)) to \(place), because that setting is in the component's ConfigMap",
                fix: "if this node should not have the setting, change \(source)",
                isObstacle: false
            )
        }
        guard isPresent else {
            if isHarmlessAddition(name) { return nil }
            let removal = """
                if you want the setting, add it there now so that this check passes; otherwise remove it by adding a \
                JSON patch \(toPatch("+json"))
                """
            return result(
                "would add \(patched.described(name)) to \(place)",
                fix: component == "kube-proxy" ? wayToKeep(name) : removal
            )
        }
        if patched[name].isEmpty {
            let doubt =
                areDefaultsUnknown ? ", and Evenkeel could not tell whether that value is the kubelet's default" : ""
            var removal = result("would remove \(present.described(name)) from \(place)\(doubt)", fix: wayToKeep(name))
            removal.isCertain = !areDefaultsUnknown
            return removal
        }
        let replacement =
            switch name {
            case .mount, .port: ""
            case _ where patched.shown(name) == [ComponentSettings.placeholder]: ""
            default: " with " + patched.shown(name).joined(separator: ", ")
            }
        return result("would replace \(present.described(name)) in \(place)\(replacement)", fix: wayToKeep(name))
    }

    /// kubeadm itself adds mounts for the folders of CA certificates that exist, and zero values for the kubelet.
    private func isHarmlessAddition(_ name: Name) -> Bool {
        if case .mount(let path) = name, path.contains(/(ca-certificates|pki\/(ca-trust|tls\/certs))$/) { return true }
        return isOtherMinor || component == "kubelet" && ["0", "false"].contains(patched[name].last?.normalized)
    }

    private func wayToKeep(_ name: Name) -> String {
        let (value, section) = (present[name].last, Self.sections[component])
        if component == "kube-proxy" || component == "coredns" && value?.patch == nil {
            let key = component == "coredns" ? "dns" : "proxy"
            return #"add {"\#(key)": {"disabled": true}} to \#(Self.configMap), and upgrade \#(component) yourself"#
        }
        switch (name, section, value?.extraVolume) {
        case (.image, _, _): return "set imageRepository in \(Self.configMap), or add the image \(toPatch())"
        case (.command, _, _): return "to keep your command, add a JSON patch \(toPatch("+json"))"
        case (.flag(let flag), let section?, _): return wayToKeep(flag: flag, in: section)
        case (.variable(let variable), let section?, _) where !isV1beta3:
            return #"add {"name": "\#(variable)", "value": VALUE} to \#(section).extraEnvs in \#(Self.configMap)"#
        case (_, let section?, let volume?) where component != "etcd":
            return "add \(volume) to \(section).extraVolumes in \(Self.configMap)"
        default:
            let patch = value?.patch.map { $0.before + present.shown(name).joined(separator: ", ") + $0.after } ?? ""
            let forAll =
                component == "kubelet"
                ? "to the ConfigMap kubelet-config to keep it on all nodes; for this node only, add it " : ""
            return "add \(patch) \(forAll)\(toPatch())"
        }
    }

    private func wayToKeep(flag: String, in section: String) -> String {
        let values = present.shown(.flag(flag))
        // kubeadm-config is for all nodes, so a flag with the address of this node needs a patch.
        if values.count == 1, values[0].contains(nodeAddress) {
            let word = "\"--\(flag)=\(values[0].dropFirst())"
            return
                #"add [{"op": "add", "path": "/spec/containers/0/command/-", "value": \#(word)}] \#(toPatch("+json"))"#
        }
        let entries = values.map { isV1beta3 ? #"{"\#(flag)": \#($0)}"# : #"{"name": "\#(flag)", "value": \#($0)}"# }
        return "add \(entries.joined(separator: ", ")) to \(section).extraArgs in \(Self.configMap)"
    }

    private func toPatch(_ type: String = "") -> String {
        """
        to \(Self.patchTargets[component] ?? component)\(type).yaml in the playbook's PATCHES directory
        """
    }
}
