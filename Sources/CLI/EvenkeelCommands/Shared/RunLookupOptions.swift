import ArgumentParser
import BackendAPI
import ClusterModel
import Config
import Foundation
import Operations
import Storage
import Support

/// Options with which the commands that read a run reach its cluster.
struct RunLookupOptions: ParsableArguments {
    @Option(help: "Path to the kubeconfig file. Defaults to $KUBECONFIG, then ~/.kube/config.", completion: .file())
    var kubeconfig: String?

    /// A user who asks for the status may do so because the API is down.
    private static let timeout: Duration = .seconds(3)

    func arguments(with location: JournalLocation) -> [String] {
        [("--config", location.settingsPath), ("--kubeconfig", kubeconfig), ("--context", location.context)].flatMap {
            option,
            value in
            value.map { [option, $0] } ?? []
        }
    }

    /// Returns the cluster's run if this computer has no record of the wanted one. Nil if the cluster has none either.
    func runInCluster(_ id: String?, unlessAt location: JournalLocation) async throws -> RunInCluster? {
        if await location.hasRun(id) { return nil }
        let options = try ClusterOptions.parse(arguments(with: location))
        let settings = try options.settings()
        guard options.localClusterName(settings) != nil || !settings.kubernetes.via.isEmpty else { return nil }
        do {
            let run = try await Self.ask(options) { try await RunInCluster.read(from: $0) }
            return run.flatMap { id ?? $0.id == $0.id && location.clusterName ?? $0.cluster == $0.cluster ? $0 : nil }
        } catch {
            Console.printNote("evenkeel: could not check the cluster for a stored run: \(error)")
            return nil
        }
    }

    /// Returns those of the nodes that are not cordoned now. Without options, those of the run's start apply.
    ///
    /// - Parameter journal: nil for a run that only the cluster has.
    func uncordoned(among nodes: [String], at location: JournalLocation, journal: String?) async -> Set<String> {
        if nodes.isEmpty { return [] }
        let (files, given) = (FileManager.default, arguments(with: location))
        let (origin, here) = (
            given.isEmpty ? journal.flatMap(SavedRunOptions.read(beside:)) : nil, files.currentDirectoryPath
        )
        defer { _ = files.changeCurrentDirectoryPath(here) }
        do {
            if let origin, !files.changeCurrentDirectoryPath(origin.folder) {
                throw UserError(
                    """
                    the run's config file cannot be located, because the directory \(origin.folder) no longer exists; \
                    specify the file with --config
                    """
                )
            }
            let options = try ClusterOptions.parse(origin?.clusterOptionsForReading ?? given)
            let identity = journal.flatMap {
                StateFolder.identity(of: StateFolder.folder(of: $0.hasPrefix("/") ? $0 : "\(here)/\($0)"))
            }
            return try await Self.ask(options) { backend in
                let present = await ClusterIdentity(of: backend, try options.settings()).identity
                if let identity, present != identity { throw UserError("the kubeconfig points to a different cluster") }
                var open: Set<String> = []
                for node in nodes where try await backend.readNode(node)?.unschedulable == false { open.insert(node) }
                return open
            }
        } catch {
            Console.printNote(
                """
                evenkeel: could not read the Node objects, so the cordon state shown may be out of date: \(error)
                """
            )
            return []
        }
    }

    private static func ask<Value: Sendable>(
        _ options: ClusterOptions,
        _ question: @escaping @Sendable (any ClusterBackend) async throws -> Value
    ) async throws -> Value {
        let settings = try options.settings()
        // A login over SSH takes longer, and may ask for a passphrase.
        let limit =
            options.localClusterName(settings) == nil || !settings.kubernetes.via.isEmpty ? timeout * 10 : timeout
        let answer = try await MonotonicWallClock().withTimeout(limit) {
            [try await options.withBackend(settings, question)]
        }
        guard let answer else { throw UserError("no response within \(DurationFormatter.text(limit))") }
        return answer[0]
    }
}
