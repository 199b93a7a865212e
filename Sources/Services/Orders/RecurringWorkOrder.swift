import ClusterModel
package import Config
import Foundation
import NodeAPI
package import PlanModel
import Support

/// A signed instruction that tells the agent to run maintenance in every maintenance window, until it is revoked.
package struct RecurringWorkOrder: Hashable, Sendable, Codable {
    /// The text of a settings file that contains only the `maintenance` section.
    package let settings: String
    /// The texts of the playbooks. The key is the playbook's name in the settings.
    private var playbooks: [String: String] = [:]
    package let defaults: SignedDefaults?

    /// Reads the scheduled maintenances from a settings file, and loads their playbooks.
    ///
    /// - Throws: `UserError` if the file has settings other than `maintenance`. Also if a playbook is missing, invalid
    ///   or unsuitable for unattended runs at a remote site.
    package init(file: String) throws {
        (settings, defaults) = (try Self.text(of: file), SignedDefaults())
        // Only a new order must name its time zones. One that is signed keeps UTC.
        _ = try Settings.load(file: file, text: settings, localZone: .ofThisComputer)
        let folder = URL(fileURLWithPath: file).deletingLastPathComponent().path
        for entry in try entries(named: file) {
            let playbookPath = Settings.resolve(entry.playbook, folder: folder, home: NSHomeDirectory())
            playbooks[entry.playbook] = try PlaybookFile(inSettings: playbookPath).text
            try validate(entry, of: file)
        }
    }

    /// Rejects a maintenance entry whose settings would make it fail in every maintenance window.
    private func validate(_ entry: ScheduledMaintenanceSettings, of file: String) throws {
        let (playbookPath, playbook) = ("\(file): maintenance \(entry.name)", try playbook(of: entry))
        let purposes = playbook.requires.purposes
        guard purposes.isEmpty || purposes.contains(.maintenance) else {
            throw UserError(
                """
                \(playbookPath) uses \(entry.playbook), but a standing order can run only maintenance playbooks. \
                Create a plan and send it in a one-time order instead
                """
            )
        }
        if let secret = playbook.secretInputs.first(where: { entry.inputs[$0] != nil }) {
            throw UserError(
                "\(playbookPath) sets the secret input \(secret), but orders are not encrypted. Move the value to `secrets` in the site's config"
            )
        }
        let uploads: [String]
        do { uploads = try Self.uploads(of: playbook, entry) } catch { throw UserError("\(playbookPath): \(error)") }
        if let path = uploads.first(where: { !$0.hasPrefix("/") }) {
            throw UserError(
                "\(playbookPath) uses a playbook that uploads \(path), but a standing order cannot include files. Use "
                    + "the absolute path of a file that is already at the site, or send a one-time order that bundles "
                    + "the file"
            )
        }
    }

    private func playbook(of entry: ScheduledMaintenanceSettings) throws -> Playbook {
        try Playbook.load(file: entry.playbook, text: playbooks[entry.playbook] ?? "")
    }

    /// The files and folders that the playbook uploads. Omits paths that are empty because an input has no value.
    private static func uploads(of playbook: Playbook, _ entry: ScheduledMaintenanceSettings) throws -> [String] {
        let secrets = Dictionary(uniqueKeysWithValues: playbook.secretInputs.map { ($0, "") })
        let inputs = try playbook.resolveInputs(provided: entry.inputs.merging(secrets) { $1 })
        let environment = ScriptEnvironmentVariables(
            node: "${NODE}",
            role: .worker,
            targetVersion: "",
            runID: "${RUN_ID}"
        )
        let variables = environment.variables(inputs: inputs)
        return playbook.distinctSteps.flatMap(\.uploads).map { $0.file.expanded(with: variables) }.filter {
            !$0.isEmpty
        }
    }

    /// Returns the sorted paths of the files that the playbooks upload to the nodes. These files must already exist on
    /// the computer of the remote agent.
    package func requiredSiteFiles() throws -> [String] {
        Set(try entries(named: "the order's config").flatMap { try Self.uploads(of: playbook(of: $0), $0) }).sorted()
    }

    /// Throws if a node selector was copied from an anonymized snapshot.
    ///
    /// The real nodes do not have the snapshot's made-up labels. So the selector would match no node, or all nodes with
    /// `!=`.
    ///
    /// - Parameter isReplacement: tells whether a word is one of the made-up names.
    package func rejectAnonymousLabels(_ isReplacement: (String) throws -> Bool) throws {
        for entry in try entries(named: "the order's config") {
            // An anonymized snapshot uses made-up names: letters, then at least three digits. Look for such names in
            // the selector. They never equal a real word of the cluster.
            let words = Self.words(in: entry.selector ?? "").filter { $0.wholeMatch(of: /[a-z]+[0-9]{3,}/) != nil }
            guard let word = try words.first(where: isReplacement) else { continue }
            throw UserError(
                "the selector of `maintenance` entry \u{201C}\(entry.name)\u{201D} contains `\(word)`, a placeholder "
                    + "from an anonymized snapshot. Replace it with the real node label from the site's cluster"
            )
        }
    }

    /// Splits a label into words: `pool=gpu-a` gives `pool`, `gpu` and `a`. Snapshots are anonymized word by word.
    package static func words(in label: String) -> [String] {
        label.split { !$0.isLetter && !$0.isNumber }.map(String.init)
    }

    private static func text(of file: String) throws -> String {
        guard let data = FileManager.default.contents(atPath: file) else { throw UserError("cannot read \(file)") }
        return String(decoding: data, as: UTF8.self)
    }

    private func entries(named file: String) throws -> [ScheduledMaintenanceSettings] {
        var otherSettings = try Settings.load(file: file, text: settings)
        let entries = otherSettings.maintenance
        otherSettings.maintenance = []
        guard !entries.isEmpty, otherSettings == .default else {
            throw UserError(
                """
                \(file): the config for a standing order must contain only a `maintenance` section; pass a file that \
                has this section and no other settings
                """
            )
        }
        return entries
    }

    /// Returns the playbook and inputs of each scheduled maintenance, for people to review before they sign.
    package func playbooks(named file: String) throws -> [PlaybookStoredInPlan] {
        try entries(named: file).map { entry in
            PlaybookStoredInPlan(file: entry.playbook, text: playbooks[entry.playbook] ?? "", inputs: entry.inputs)
        }
    }

    /// Writes the playbooks into `folder`, and returns the scheduled maintenances with the new paths.
    package func writePlaybooks(to folder: String) throws -> [ScheduledMaintenanceSettings] {
        try FileManager.default.createDirectory(atPath: folder, withIntermediateDirectories: true)
        return try entries(named: "the order's config").map { entry in
            guard let text = playbooks[entry.playbook] else {
                throw WorkOrderRejectedError("the order does not include playbook \(entry.playbook)")
            }
            // An `include` that the order does not carry would be read from the agent's computer.
            do { _ = try playbook(of: entry) } catch { throw WorkOrderRejectedError("\(error)") }
            var entry = entry
            entry.playbook = "\(folder)/\(entry.name).yaml"
            try Data(text.utf8).write(to: URL(fileURLWithPath: entry.playbook), options: .atomic)
            return entry
        }
    }
}
