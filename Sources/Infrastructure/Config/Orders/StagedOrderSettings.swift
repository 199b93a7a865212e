package import ClusterModel

/// The file from which `evenkeel order make` makes an order with stages.
package struct StagedOrderSettings: Sendable {
    /// What a site does if no earlier site has tested one of its kinds of nodes, or one of its updates.
    package enum Untested: String, CaseIterable, Sendable, Codable {
        case hold, allow
    }

    package var playbook: String
    /// The names of the sites of each stage.
    package var stages: [[String]]
    /// Nil for a maintenance without an upgrade.
    package var version: Version?
    package var intermediateVersions: [String] = []
    package var inputs: [String: String] = [:]
    package var selector: String?
    package var maxOut: CountOrPercent?
    /// The waivers of an order for one site, if they are written as a plain list.
    package var waivers: [String] = []
    package var waiversBySite: [String: [String]] = [:]
    package var wait = Duration.seconds(86_400)
    package var untested = Untested.hold

    package static func load(file: String, text: String) throws(YAMLValidationError) -> Self {
        let report = YAMLDiagnosticCollector(file: file, emptyValue: .refused)
        let root = YAMLValueWithLocation.root(of: text, schema: .order, report: report)
        if root == nil, report.isEmpty {
            report.add("the file is empty", fix: "add `playbook` and `stages`", line: 1, column: 1)
        }
        return try report.finish(root?.fields().flatMap(read))
    }

    private static func read(_ keys: YAMLMapping) -> Self? {
        let stages = keys.required("stages").flatMap(stages)
        guard let playbook = keys.required("playbook")?.filePath(), let stages else { return nil }
        var order = Self(playbook: playbook, stages: stages)
        order.version = keys["to"].flatMap(version)
        order.intermediateVersions = keys["through"]?.oneOrMore(of: "versions", version)?.map(\.description) ?? []
        if !keys.has("to") { keys["through"]?.reportProblem("needs a final version", fix: "add `to: VERSION`") }
        order.inputs = keys["inputs"]?.playbookInputs() ?? [:]
        order.selector = keys["selector"].flatMap { $0.selector() == nil ? nil : $0.scalarText }
        order.maxOut = keys["maxOut"]?.countOrPercent(zeroMeans: "this limit would block every node")
        if let waive = keys["waive"], waive.isMapping {
            let sites = waive.mapping(keys: stages.flatMap(\.self))
            for site in stages.joined() { order.waiversBySite[site] = sites?[site].flatMap(waivers) }
        } else {
            order.waivers = keys["waive"].flatMap(waivers) ?? []
            if !order.waivers.isEmpty, stages.joined().count > 1 {
                keys["waive"]?.reportProblem(
                    "these waivers would apply to, and be visible to, every site",
                    fix: "set waivers per site: `waive: {SITE: [WAIVER]}`"
                )
            }
        }
        order.wait = keys["wait"]?.durationOrZero() ?? order.wait
        order.untested = keys["untested"]?.choice(Untested.self) ?? order.untested
        return order
    }

    private static func waivers(_ node: YAMLValueWithLocation) -> [String]? {
        node.oneOrMore(of: "waivers") { $0.singleLine("the waiver") }
    }

    private static func version(_ node: YAMLValueWithLocation) -> Version? {
        guard let text = node.singleLine("the version") else { return nil }
        if let version = Version(text), version.patch != nil { return version }
        return node.reportProblem("the version must include a patch number", fix: "use a version such as 1.34.3")
    }

    private static func stages(_ node: YAMLValueWithLocation) -> [[String]]? {
        if node.isEmptyList { return node.reportProblem("the list of stages is empty", fix: "list at least one site") }
        var named: Set<String> = []
        return node.items(of: "stages")?.compactMap { stage -> [String]? in
            if stage.isEmptyList { return stage.reportProblem("the list of sites is empty", fix: "remove this stage") }
            return stage.oneOrMore(of: "sites") { site -> String? in
                guard let name = site.singleLine("the site name") else { return nil }
                if named.insert(name).inserted { return name }
                return site.reportProblem("`\(name)` is listed twice", fix: "list the site in only one stage")
            }
        }
    }
}
