package import Config
import Foundation
import Support

/// A playbook together with the files that it includes. The user names the playbook by its path, or by the name of a
/// built-in playbook.
package struct PlaybookFile: Sendable {
    /// The path, or the built-in name.
    package let name: String
    package let playbook: Playbook
    /// The playbook with its includes, as the text of a ``PlaybookTextWithIncludes``.
    package let text: String

    /// Loads a playbook. A file takes precedence over a built-in playbook with the same name.
    ///
    /// - Throws: ``UserError`` if neither exists, or ``YAMLValidationError`` if the playbook is invalid.
    package init(_ name: String) throws {
        if let builtIn = Self.builtInText(name, named: name) {
            try self.init(name: name, text: builtIn, folder: nil)
        } else if let data = try UserSpecifiedFileReader.contents(of: name) {
            try self.init(file: name, text: try TextFileDecoder.decode(data, of: name))
        } else {
            let stem = URL(fileURLWithPath: name).deletingPathExtension().lastPathComponent
            let nearest =
                PlaybookCatalog.names.contains(stem)
                ? stem : SpellingSuggestion.nearest(to: stem, in: PlaybookCatalog.names)
            let fix =
                nearest.map { "did you mean the built-in playbook `\($0)`?" }
                ?? "specify a file, or a name from `evenkeel playbook list`"
            throw UserError("playbook `\(name)` not found: \(fix)")
        }
    }

    /// Loads a playbook that the settings file names.
    ///
    /// Even a built-in playbook's name arrives as a path, `SETTINGS_FOLDER/NAME`. So `NAME` is also looked up among the
    /// built-in playbooks.
    package init(inSettings path: String) throws {
        let name = URL(fileURLWithPath: path).lastPathComponent
        guard let builtIn = Self.builtInText(path, named: name) else {
            try self.init(path)
            return
        }
        try self.init(name: name, text: builtIn, folder: nil)
    }

    /// Parses a playbook file that has already been read.
    ///
    /// - Parameter text: the content of `file`.
    package init(file: String, text: String) throws(YAMLValidationError) {
        try self.init(name: file, text: text, folder: URL(fileURLWithPath: file).deletingLastPathComponent().path)
    }

    /// Parses a playbook, and loads the files that it includes.
    ///
    /// - Parameter folder: the folder that is searched first for included files; nil for a built-in playbook.
    private init(name: String, text: String, folder: String?) throws(YAMLValidationError) {
        let resolved = try Playbook.resolve(file: name, text: text) { include in
            guard let folder else { return nil }
            let path = include.hasPrefix("/") ? include : "\(folder)/\(include)"
            guard !UploadDirectoryScanner.exists(at: path), let data = try UserSpecifiedFileReader.contents(of: path)
            else {
                return nil
            }
            return try TextFileDecoder.decode(data, of: path)
        }
        (self.name, playbook, self.text) = (name, resolved.playbook, resolved.text.text)
    }

    /// Returns the text of the built-in playbook `name`. Nil if there is no such playbook, or if a file exists at
    /// `path`.
    package static func builtInText(_ path: String, named name: String) -> String? {
        FileManager.default.fileExists(atPath: path) && !UploadDirectoryScanner.exists(at: path)
            ? nil : PlaybookCatalog.text(named: name)
    }
}
