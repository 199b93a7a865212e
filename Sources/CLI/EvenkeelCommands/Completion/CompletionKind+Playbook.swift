import ArgumentParser
import Config
import Foundation
import Support

extension CompletionKind {
    /// Completes the names of the built-in playbooks, and files. The parser cannot join two kinds of completion.
    static var playbook: CompletionKind {
        .custom { _, _, typed in
            let folder = typed.lastIndex(of: "/").map { String(typed[...$0]) } ?? ""
            let place = folder.hasPrefix("~/") ? HomeFolder.path + folder.dropFirst() : folder.isEmpty ? "." : folder
            let names = tryOrLog { try FileManager.default.contentsOfDirectory(atPath: place) } ?? []
            let paths = names.filter { !$0.hasPrefix(".") }.map { folder + $0 }
            return (PlaybookCatalog.names + paths.sorted()).filter { $0.hasPrefix(typed) }
        }
    }
}
