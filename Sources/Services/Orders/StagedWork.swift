import ClusterModel
package import Config
import Execution
import Foundation
import NodeAPI
package import Operations
package import PlanModel
import Support

/// What a staged order wants. Each site makes its own plan for it.
package struct StagedWork: Hashable, Sendable, Codable {
    package var playbook: PlaybookStoredInPlan
    /// Nil for a maintenance without an upgrade.
    package var to: String?
    package var through: [String] = []
    package var selector: String?
    package var maxOut: String?
    /// In the syntax of `--waive`.
    package var waivers: [String] = []
    /// How long the sites of a stage must stay healthy before the next stage starts.
    package var waitSeconds: Int
    /// Nil allows what is untested. A signed order cannot be upgraded.
    package var untested: StagedOrderSettings.Untested?
    /// The public key of the desk, which signs the permissions to start. If an order has none, they are not signed.
    package var deskKey: String?
    package var defaults: SignedDefaults?
}

extension StagedWork {
    /// Loads the playbook, and refuses what no site could plan. Paths start at the folder of `file`.
    package init(_ settings: StagedOrderSettings, file: String) throws {
        let folder = URL(fileURLWithPath: file).absoluteURL.deletingLastPathComponent().path
        func absolute(_ path: String) -> String { Settings.resolve(path, folder: folder, home: HomeFolder.path) }
        let source = try PlaybookFile(inSettings: absolute(settings.playbook))
        if let secret = source.playbook.secretInputs.first(where: { settings.inputs[$0] != nil }) {
            throw UserError(
                """
                \(file): input \(secret) is a secret, but orders are not encrypted; move the value to the site's \
                `secrets`
                """
            )
        }
        let purposes = source.playbook.requires.purposes
        guard purposes.isEmpty || purposes.contains(settings.version == nil ? .maintenance : .upgrade) else {
            let problem =
                settings.version == nil
                ? "cannot run without a target version; set `to: VERSION` for an upgrade"
                : "does not support upgrades; remove `to`"
            throw UserError(
                "\(file): playbook \(settings.playbook) \(problem), or use another playbook"
            )
        }
        let inputs = source.playbook.resolvingUploadPaths(settings.inputs, absolute)
        self.init(
            playbook: PlaybookStoredInPlan(file: source.name, in: folder, text: source.text, inputs: inputs),
            to: settings.version?.description,
            through: settings.intermediateVersions,
            selector: settings.selector,
            maxOut: settings.maxOut?.description,
            waitSeconds: Int(settings.wait.components.seconds),
            untested: settings.untested,
            defaults: SignedDefaults()
        )
        do {
            waivers = try Self.waiversInUTC(settings.waivers)
            _ = try (ChosenPlaybook(playbook), goal(), policy(from: PolicySettings(), file: file))
            _ = try settings.waiversBySite.mapValues(Self.waiversInUTC)
        } catch {
            throw UserError("\(file): \(error)")
        }
    }

    /// A site could be in another time zone than the desk, where the waivers were written.
    package static func waiversInUTC(_ texts: [String]) throws -> [String] {
        try texts.map { try Waiver(text: $0).text }
    }

    /// For example `kubeadm-upgrade v1.34.3`.
    package var title: String {
        URL(fileURLWithPath: playbook.file).deletingPathExtension().lastPathComponent + (to.map { " \($0)" } ?? "")
    }

    package func goal() throws -> PlanGoal {
        let nodes = NodeSelection(selector: selector)
        guard let to else { return .maintenance(nodes) }
        guard let version = Version(to) else { throw UserError("invalid version `\(to)`") }
        let stops = try IntermediateUpgradeVersions(through, before: version)
        return .upgrade(nodes, to: version, through: stops, skipsMinors: false)
    }

    package func policy(from site: PolicySettings, file: String) throws -> MaintenancePolicy {
        var policy = try MaintenancePolicy(site, file: file)
        policy.maxOut = maxOut.flatMap { CountOrPercent($0) } ?? site.maxOut ?? defaults.maxOut
        policy.waivers += try waivers.map { try Waiver(text: $0) }
        return policy
    }

    package func uploads(warn: (String) -> Void = { _ in }) throws -> PlaybookFilesToUpload {
        try PlaybookFilesToUpload(
            of: playbook,
            nodes: nil,
            versions: through + [to ?? ""],
            in: playbook.uploadFolder,
            warn: warn
        )
    }
}
