import BackendAPI
import Config
package import Execution
import Foundation
import LibCrypto
import PlanModel
import Support

extension ParsedPlanWithRawJSON {
    /// Reads a plan from a file.
    ///
    /// - Throws: ``UserError`` if the file is not a plan.
    package static func read(_ path: String) throws -> ParsedPlanWithRawJSON {
        guard let data = try UserSpecifiedFileReader.contents(of: path, limit: UserSpecifiedFileReader.largeMaxBytes)
        else {
            if PlaybookCatalog.names.contains(path) { throw playbookError(path) }
            throw UserError("plan file \(path) does not exist: create one with `evenkeel plan … --save FILE`")
        }
        if data.isEmpty { throw UserError("\(path) is empty: save the plan again") }
        let text = try TextFileDecoder.decode(data, of: path)
        do { return try ParsedPlanWithRawJSON(text: text, named: path) } catch {
            let lines = text.prefix(1 << 20).split(whereSeparator: \.isNewline)
            throw lines.contains { $0.hasPrefix("steps:") || $0.hasPrefix("stages:") } ? playbookError(path) : error
        }
    }

    private static func playbookError(_ path: String) -> any Error {
        UserError(
            "\(path) is a playbook, not a plan: create a plan first with `evenkeel plan maintenance --playbook "
                + "\(ShellCommandFormatter.quoted(path)) --save plan.json` or `evenkeel plan upgrade`"
        )
    }

    /// Reads a plan to execute it. Rejects a plan that still has the placeholder names of an anonymized snapshot.
    package static func readForRun(_ path: String) throws -> ParsedPlanWithRawJSON {
        let source = try read(path)
        if source.plan.anonymizedAt == nil { return source }
        throw UserError(
            "\(path) was made from an anonymized snapshot, so it cannot be run directly: send the plan to the agent "
                + "with `evenkeel order make`, or restore the real names with `evenkeel verify "
                + "\(ShellCommandFormatter.quoted(path)) --names names.tsv --save site-plan.json`"
        )
    }

    /// Restores the real names in a plan that was made from an anonymized snapshot. `path` is the file from `evenkeel
    /// snapshot --names`.
    package func restored(withNamesIn path: String) throws -> ParsedPlanWithRawJSON {
        guard let data = try UserSpecifiedFileReader.contents(of: path),
            let names = AnonymizedNameMap(text: try TextFileDecoder.decode(data, of: path))
        else {
            throw UserError(
                """
                \(path) does not contain a mapping of anonymized names; pass the file written by `evenkeel snapshot \
                --names`
                """
            )
        }
        do { return try restored(with: names) } catch let userError as UserError {
            throw UserError("\(path): \(userError)")
        }
    }

    /// Returns the SHA-256 of the text in hexadecimal, which identifies a plan.
    package static func digest(of text: String) -> String { SHA256.digest(of: text.utf8).hexadecimal }
}

extension PlaybookStoredInPlan {
    /// The SHA-256 of the playbook's text and inputs, in hexadecimal. Without inputs and includes, it equals the
    /// SHA-256 of the file.
    package var digest: String {
        // Separate the parts with zero bytes, which YAML never contains. Otherwise two different playbooks could get
        // the same digest.
        let values = inputs.sorted { $0.key < $1.key }.map { "\0\($0.key)=\($0.value)" }
        return ParsedPlanWithRawJSON.digest(of: text + values.joined())
    }
}
