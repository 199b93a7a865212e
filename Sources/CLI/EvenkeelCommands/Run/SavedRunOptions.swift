import Foundation
import Storage
import Support

/// How a run was started last, kept beside its record: what goes on with it needs the same options.
struct SavedRunOptions: Codable, Hashable, Sendable {
    /// The working folder, which relative paths are seen from.
    var folder: String
    /// The options that `resume` and `abort` take.
    var options: [String]
    /// Those that only `resume` takes.
    var rules: [String]
    /// Those that tell the cluster, the settings and the record; nil in what an earlier release has kept.
    var clusterOptions: [String]?

    private static let name = "origin.json"

    /// Of a run that is started here and now.
    init(options: [String], rules: [String], clusterOptions: [String]) {
        folder = FileManager.default.currentDirectoryPath
        (self.options, self.rules, self.clusterOptions) = (options, rules, clusterOptions)
    }

    /// - Parameter journal: the file of the run's record.
    /// - Returns: nil if the run is from a release that did not keep it.
    static func read(beside journal: String) -> SavedRunOptions? {
        let data = FileManager.default.contents(atPath: StateFolder.folder(of: journal) + "/" + name)
        return data.flatMap { data in tryOrLog { try JSONDecoder().decode(SavedRunOptions.self, from: data) } }
    }

    /// The values of `--window`.
    var windows: [String] { zip(rules, rules.dropFirst()).filter { $0.0 == "--window" }.map(\.1) }

    /// A run is as good without it, so a failure is none of the run's.
    func save(beside journal: String) {
        tryOrLog { try StateFolder.write(Data(Console.json(self).utf8), as: Self.name, beside: journal) }
    }

    private enum CodingKeys: String, CodingKey {
        case folder, options, rules
        case clusterOptions = "site"
    }
}

/// The commands that somebody may need next, each as it must be typed.
struct SuggestedCommands: Hashable, Sendable {
    private let locationOptions: [String]
    private let origin: SavedRunOptions?
    private let folder: String

    /// - Parameters:
    ///   - place: options of the command that looked the run up.
    ///   - folder: the working folder.
    init(locationOptions: [String] = [], origin: SavedRunOptions? = nil, folder: String = "") {
        (self.locationOptions, self.origin, self.folder) = (locationOptions, origin, folder)
    }

    /// As somebody must type them who looks at a record now.
    init(location locationOptions: JournalLocation, journal: String) {
        self.init(
            locationOptions: locationOptions.arguments,
            origin: SavedRunOptions.read(beside: journal),
            folder: FileManager.default.currentDirectoryPath
        )
    }

    var pause: String { ShellCommandText.command(["pause"] + locationOptions) }
    /// Lets the run that is at work do without a node.
    func skip(_ node: String) -> String { ShellCommandText.command(["skip", node] + locationOptions) }
    var report: String { ShellCommandText.command(["report"] + locationOptions) }
    var resume: String { launch("resume", (origin?.options ?? locationOptions) + (origin?.rules ?? [])) }

    /// - Parameter part: of an upgrade with a way back: `--finish-upgrade` or `--rollback`.
    func run(_ part: String) -> String {
        launch("run", [part] + (origin?.options ?? locationOptions) + (origin?.rules ?? []))
    }

    var abort: String { launch("abort", origin?.options ?? locationOptions) }

    /// Takes all marks of a run off a node that it has left cordoned.
    func uncordon(_ node: String, of run: String) -> String {
        launch("uncordon", [node, "--owner", run] + (origin?.clusterOptions ?? []))
    }

    /// After a drain without a plan.
    func uncordon(_ node: String) -> String { launch("uncordon", [node] + (origin?.clusterOptions ?? [])) }

    func history(of node: String) -> String { ShellCommandText.command(["history", "show", node] + locationOptions) }

    private func launch(_ command: String, _ options: [String]) -> String {
        let text = ShellCommandText.command([command] + options)
        guard let origin, origin.folder != folder else { return text }
        return "cd \(ShellCommandText.quoted(origin.folder)) && \(text)"
    }
}
