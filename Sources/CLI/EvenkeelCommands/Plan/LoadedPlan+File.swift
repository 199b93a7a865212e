import BackendAPI
import Execution
import Foundation
import LibCrypto
import Planning
import Support

extension LoadedPlan {
    /// - Throws: ``Ports/Objection`` where the file is no plan.
    static func read(_ path: String) throws -> LoadedPlan {
        guard let data = try UserInputFile.contents(of: path, limit: UserInputFile.largeMaxBytes) else {
            throw UserError("\(path): there is no such plan: write one with `evenkeel plan … --save FILE`")
        }
        if data.isEmpty { throw UserError("\(path): is empty: save the plan again") }
        return try LoadedPlan(text: try TextFileDecoder.decode(data, of: path), named: path)
    }

    /// Reads a plan for a run.
    ///
    /// - Throws: ``Ports/Objection`` where the file is no plan, or its names are no cluster's own.
    static func readForRun(_ path: String) throws -> LoadedPlan {
        let source = try read(path)
        if source.plan.anonymizedAt == nil { return source }
        throw UserError(
            "\(path): was made from an anonymous snapshot: send it to the agent with `evenkeel order make`, or put the "
                + "true names in with "
                + "`evenkeel verify \(ShellCommandText.quoted(path)) --names names.tsv --save site-plan.json`"
        )
    }

    /// The same plan with the true names, from the list that `evenkeel snapshot --names` has written.
    ///
    /// - Throws: ``Ports/Objection`` where the file is no such list, or belongs to another snapshot.
    func restored(withNamesIn path: String) throws -> LoadedPlan {
        guard let data = try UserInputFile.contents(of: path),
            let names = AnonymizedNameMap(text: try TextFileDecoder.decode(data, of: path))
        else {
            throw UserError(
                "\(path): is not a list of names: name the file that `evenkeel snapshot --names` has written"
            )
        }
        do { return try restored(with: names) } catch let userError as UserError {
            throw UserError("\(path): \(userError)")
        }
    }

    /// SHA-256 in hexadecimal, by which plans are told apart.
    static func digest(of text: String) -> String { SHA256.digest(of: text.utf8).hexadecimal }
}

extension AttachedPlaybook {
    /// By which people tell what runs on the nodes: SHA-256 in hexadecimal. Without inputs and includes it is that of the playbook's file.
    var digest: String {
        // No YAML has a zero byte, so no playbook can look like another one with inputs.
        let values = inputs.sorted { $0.key < $1.key }.map { "\0\($0.key)=\($0.value)" }
        return LoadedPlan.digest(of: text + values.joined())
    }
}
