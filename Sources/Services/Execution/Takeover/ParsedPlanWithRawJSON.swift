package import BackendAPI
import Foundation
package import PlanModel
package import Rollout
import Support

/// A plan together with the text of its file.
package struct ParsedPlanWithRawJSON: Sendable {
    package var plan: Plan
    package var text: String

    /// Parses the text of a plan file.
    ///
    /// - Parameter name: the name of the file, for messages.
    /// - Throws: ``UserError`` if the text is not a plan.
    package init(text: String, named name: String) throws {
        self.text = text
        do {
            plan = try JSONDecoder().decode(PlanFile.self, from: Data(text.utf8)).plan()
        } catch let error as PlanFileError {
            throw UserError("\(name): \(error)")
        } catch {
            let cause =
                JSONDecodingErrorFormatter.text(of: error, in: text) ?? "the file is incomplete or is not a plan"
            throw UserError("\(name): \(cause). Fix the file, or recreate it with `evenkeel plan … --save FILE`")
        }
    }

    /// Restores the real names in a plan that was made from an anonymized snapshot.
    ///
    /// - Throws: ``UserError`` if the names belong to another snapshot.
    package func restored(with names: AnonymizedNameMap) throws -> ParsedPlanWithRawJSON {
        guard plan.anonymizedAt == names.anonymizedAt else {
            let snapshot = plan.anonymizedAt.map { "the snapshot taken at \($0)" } ?? "a non-anonymous snapshot"
            throw UserError(
                """
                this mapping of anonymized names is for the snapshot taken at \(names.anonymizedAt), but the plan was \
                made from \(snapshot); use the file that was saved with the plan's snapshot, if any
                """
            )
        }
        var plan = plan
        // Keep the playbook and `tasks` out of the name replacement. They contain no names from the cluster, and must
        // not change.
        (plan.playbook, plan.tasks, plan.anonymizedAt) = (nil, [], nil)
        var source = try ParsedPlanWithRawJSON(text: names.restoringNames(in: try plan.text()), named: "the plan")
        (source.plan.playbook, source.plan.tasks) = (self.plan.playbook, self.plan.tasks)
        source.text = try source.plan.text()
        return source
    }

    /// Reads the plan of a run.
    package init(of run: RunMetadata) throws { try self.init(text: run.plan, named: "the plan of \(run.id)") }
}

extension Plan {
    /// Encodes the plan as the content of a plan file.
    package func text() throws -> String {
        let encoder = JSONEncoder()
        encoder.outputFormatting = [.prettyPrinted, .sortedKeys, .withoutEscapingSlashes]
        return String(decoding: try encoder.encode(PlanFile(self)), as: UTF8.self)
    }

    /// The plan's text for storing in the cluster. Omits pod placements and findings, because they are computed again
    /// before each wave. Nil if encoding fails.
    package var storedText: String? {
        var plan = self
        // The record of the session has the updates.
        (plan.findings, plan.updates) = ([], nil)
        for index in plan.waves.indices {
            plan.waves[index].moves = []
            plan.waves[index].budgets = []
        }
        return tryOrLog { try plan.text() }
    }
}
