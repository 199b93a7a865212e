import Config
import Execution
import Foundation
package import Planning
import Support

/// A maintenance that a site does in each of its windows, until another order revokes it.
package struct ScheduledMaintenanceAgentOrder: Hashable, Sendable, Codable {
    /// A settings file's text that has `maintenance` and nothing else.
    package let settings: String
    /// The texts of the playbooks, by the names that the settings use for them.
    private var playbooks: [String: String] = [:]

    /// - Throws: ``Ports/Objection`` where the file has other settings, or a playbook is missing, wrong, or cannot run so.
    package init(file: String) throws {
        settings = try Self.text(of: file)
        let folder = URL(fileURLWithPath: file).deletingLastPathComponent().path
        for entry in try entries(named: file) {
            let place = Settings.resolve(entry.playbook, folder: folder, home: NSHomeDirectory())
            playbooks[entry.playbook] = try PlaybookFile(inSettings: place).text
            try validate(entry, of: file)
        }
    }

    /// Refuses what would fail in each window.
    private func validate(_ entry: ScheduledMaintenanceSettings, of file: String) throws {
        let (place, playbook) = ("\(file): maintenance \(entry.name)", try playbook(of: entry))
        let purposes = playbook.requires.purposes
        guard purposes.isEmpty || purposes.contains(.maintenance) else {
            throw UserError("\(place): \(entry.playbook) is no playbook for maintenance: send an order with a plan")
        }
        if let secret = playbook.secretInputs.first(where: { entry.inputs[$0] != nil }) {
            throw UserError(
                "\(place): \(secret) is a secret, and an order is readable: put it into the site's `secrets`"
            )
        }
        let uploads: [String]
        do { uploads = try Self.uploads(of: playbook, entry) } catch { throw UserError("\(place): \(error)") }
        if let path = uploads.first(where: { !$0.hasPrefix("/") }) {
            throw UserError(
                "\(place): its playbook uploads \(path), and a standing order carries no files: "
                    + "name a file of the site by its absolute path, or send a plan in a bundle"
            )
        }
    }

    private func playbook(of entry: ScheduledMaintenanceSettings) throws -> Playbook {
        try Playbook.load(file: entry.playbook, text: playbooks[entry.playbook] ?? "")
    }

    /// The files and folders that the playbook sends to the nodes. An input without a value names none.
    private static func uploads(of playbook: Playbook, _ entry: ScheduledMaintenanceSettings) throws -> [String] {
        let secrets = Dictionary(uniqueKeysWithValues: playbook.secretInputs.map { ($0, "") })
        let inputs = try playbook.resolveInputs(given: entry.inputs.merging(secrets) { $1 })
        let environment = PlaybookEnvironment(node: "${NODE}", role: .worker, targetVersion: "", runID: "${RUN_ID}")
        let variables = environment.variables(inputs: inputs)
        return playbook.distinctSteps.flatMap(\.uploads).map { $0.file.expanded(with: variables) }.filter {
            !$0.isEmpty
        }
    }

    /// The files that the site itself must have, sorted.
    package func requiredSiteFiles() throws -> [String] {
        Set(try entries(named: "its settings").flatMap { try Self.uploads(of: playbook(of: $0), $0) }).sorted()
    }

    /// A selector with a label of an anonymous snapshot chooses no node at the site, or with `!=` all of them.
    ///
    /// - Parameter isReplacement: whether a word stands for another one in a snapshot of the site.
    /// - Throws: ``Ports/Objection`` for such a selector.
    package func rejectAnonymousLabels(_ isReplacement: (String) throws -> Bool) throws {
        for entry in try entries(named: "its settings") {
            // A replacement is some letters and at least three digits, and is never a true word of the same cluster.
            let words = Self.words(in: entry.selector ?? "").filter { $0.wholeMatch(of: /[a-z]+[0-9]{3,}/) != nil }
            guard let word = try words.first(where: isReplacement) else { continue }
            throw UserError(
                "maintenance \(entry.name): its selector has \(word), a name from an anonymous snapshot: "
                    + "ask the site for the true label"
            )
        }
    }

    /// An anonymous snapshot replaces labels word by word.
    package static func words(in label: String) -> [String] {
        label.split { !$0.isLetter && !$0.isNumber }.map(String.init)
    }

    private static func text(of file: String) throws -> String {
        guard let data = FileManager.default.contents(atPath: file) else { throw UserError("\(file): cannot be read") }
        return String(decoding: data, as: UTF8.self)
    }

    private func entries(named file: String) throws -> [ScheduledMaintenanceSettings] {
        var otherSettings = try Settings.load(file: file, text: settings)
        let entries = otherSettings.maintenance
        otherSettings.maintenance = []
        guard !entries.isEmpty, otherSettings == .default else {
            throw UserError(
                "\(file): a standing order takes `maintenance` and nothing else: give that a file of its own"
            )
        }
        return entries
    }

    /// Each entry with its playbook, for people who sign the order.
    package func playbooks(named file: String) throws -> [AttachedPlaybook] {
        try entries(named: file).map { entry in
            AttachedPlaybook(file: entry.playbook, text: playbooks[entry.playbook] ?? "", inputs: entry.inputs)
        }
    }

    /// What the site is to do, as its own settings would have it.
    ///
    /// - Parameter folder: gets the playbooks.
    func writePlaybooks(to folder: String) throws -> [ScheduledMaintenanceSettings] {
        try FileManager.default.createDirectory(atPath: folder, withIntermediateDirectories: true)
        return try entries(named: "its settings").map { entry in
            guard let text = playbooks[entry.playbook] else { throw AgentOrderRejectedError("lacks \(entry.playbook)") }
            var entry = entry
            entry.playbook = "\(folder)/\(entry.name).yaml"
            try Data(text.utf8).write(to: URL(fileURLWithPath: entry.playbook), options: .atomic)
            return entry
        }
    }
}
