package import BackendAPI
import Foundation
package import Planning
package import Rollout
import Support

/// A plan as it lies in its file.
package struct LoadedPlan: Sendable {
    package var plan: Plan
    package var text: String

    /// - Parameter name: of the file, for messages.
    /// - Throws: ``Ports/Objection`` where the text is no plan.
    package init(text: String, named name: String) throws {
        self.text = text
        do {
            plan = try JSONDecoder().decode(PlanFile.self, from: Data(text.utf8)).plan()
        } catch let error as PlanFileError {
            throw UserError("\(name): \(error)")
        } catch {
            let cause = JSONErrorMessage.text(of: error, in: text) ?? "is no plan, or not a whole one"
            throw UserError("\(name): \(cause): correct it, or write the plan with `evenkeel plan … --save FILE`")
        }
    }

    /// The same plan with the cluster's own names, where it was made from an anonymous snapshot.
    ///
    /// - Throws: ``Ports/Objection`` where the names belong to another snapshot.
    package func restored(with names: AnonymizedNameMap) throws -> LoadedPlan {
        guard plan.anonymizedAt == names.at else {
            let snapshot = plan.anonymizedAt.map { "the snapshot of \($0)" } ?? "no anonymous snapshot"
            throw UserError("the names are those of \(names.at), and the plan was made from \(snapshot)")
        }
        var plan = plan
        // Its files have no names of the cluster in them.
        (plan.playbook, plan.anonymizedAt) = (nil, nil)
        var source = try LoadedPlan(text: names.restored(in: try plan.text()), named: "the plan")
        source.plan.playbook = self.plan.playbook
        source.text = try source.plan.text()
        return source
    }

    /// The plan that a run is about.
    package init(of run: RunRecord) throws { try self.init(text: run.plan, named: "the plan of \(run.id)") }
}

extension Plan {
    /// As it lies in a file.
    package func text() throws -> String {
        let encoder = JSONEncoder()
        encoder.outputFormatting = [.prettyPrinted, .sortedKeys, .withoutEscapingSlashes]
        return String(decoding: try encoder.encode(PlanFile(self)), as: UTF8.self)
    }

    /// As the cluster keeps it: without witnesses and findings, which are made again before each wave; nil where it cannot
    /// be written.
    package var storedText: String? {
        var plan = self
        plan.findings = []
        for index in plan.waves.indices {
            plan.waves[index].moves = []
            plan.waves[index].budgets = []
        }
        return tryOrLog { try plan.text() }
    }
}
