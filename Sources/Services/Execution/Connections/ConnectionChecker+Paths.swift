import BackendAPI
import ClusterModel
import NodeAPI
import Rollout
import Support

/// The places from which the paths of one node can be tried at the moment.
struct PathSources: Sendable {
    var node: Node
    /// The other nodes that are Ready, and whose steps do not run.
    var others: [String: Node]
    /// The nodes that show whether a destination is down for all, the preferred one first.
    var peers: [Node]
    var probePod: PodAddress?
}

/// A closed network might drop all packets to a registry. The run then does not wait for that timeout on each node.
struct PullHistory {
    private var failures: [String: Int] = [:]
    private var working: Set<String> = []

    func mayWork(from registry: String) -> Bool { working.contains(registry) || failures[registry, default: 0] < 2 }

    mutating func record(hasWorked: Bool, from registry: String) {
        if hasWorked { working.insert(registry) } else { failures[registry, default: 0] += 1 }
    }
}

/// Tries the paths of a node before its steps, and again afterwards.
extension ConnectionChecker {
    private struct Attempt: Hashable {
        var source: NetworkPath.Source
        var test: ConnectionTest
    }

    /// Many candidates never answer, so the first round is short. A loss must be certain, so it gets more time.
    private static let timeoutSeconds = (before: 1, after: 2)
    private static let maxSourcesAtOnce = 8

    /// Returns the candidates that work, each with the sources from which it does. They are complete unless a test
    /// has ended with an error.
    func workingPaths(
        among candidates: [NetworkPath],
        _ places: PathSources
    ) async -> (paths: [NetworkPath], isComplete: Bool) {
        let candidates = candidates.filter { $0.registry.map { pulls.mayWork(from: $0) } ?? true }
        let answers = await answers(for: candidates, places, timeout: Self.timeoutSeconds.before)
        var (paths, isComplete) = ([NetworkPath](), true)
        for var path in candidates {
            let own = path.sources.map { answers[Attempt(source: $0, test: places.test(of: path))] }
            if own.allSatisfy({ $0 == nil }), path.sources.contains(where: { places.canTry(path, from: $0) }) {
                isComplete = false
            }
            let best = own.compactMap(\.self).filter { path.accepts($0.result) }.min { one, _ in one.result == .open }
            if let registry = path.registry { pulls.record(hasWorked: best != nil, from: registry) }
            guard let best else { continue }
            path.sources = zip(path.sources, own).filter { $0.1?.result == best.result }.map(\.0)
            path.acceptsRefusal = best.result == .refused
            if path.destination == .other, best.details.contains("translated") { path.needsSourceNAT = true }
            if path.test.kind == .http {
                // A server error can pass by itself, and its end is no loss.
                guard let status = best.details.first, !status.hasPrefix("5") else { continue }
                path.requiredDetail = status
            }
            if path.test.kind == .udp, path.destination == .probePod {
                // Only the source address matters here, because the other paths show whether the pod can be reached.
                guard best.details.contains("untranslated") else { continue }
                path.requiredDetail = "untranslated"
            }
            // Another node has to ask the same server for the same name.
            if path.sources == [.probePod], path.test.host.isEmpty, best.details.count == 2 {
                (path.test.host, path.test.name) = (best.details[0], best.details[1])
            }
            paths.append(path)
        }
        let controls = await controlResults(
            for: paths,
            peers: places.peers,
            timeout: Self.timeoutSeconds.before
        )
        for index in paths.indices { paths[index].worksElsewhere = controls[paths[index]] == true }
        // The other nodes also fail if the destination has ended since the node's own test, so the node tries it again.
        let ended = await compare(paths.filter { controls[$0] == false }, places).losses.map(\.path)
        return (paths.filter { !ended.contains($0) }, isComplete)
    }

    func compare(_ paths: [NetworkPath], _ places: PathSources) async -> PathComparison {
        let answers = await answers(for: paths, places, timeout: Self.timeoutSeconds.after)
        var (comparison, working) = (PathComparison(), Set<NetworkPath.Subject>())
        for path in paths {
            let sources = path.sources.filter { places.canTry(path, from: $0) }
            let own = sources.compactMap { source in
                answers[Attempt(source: source, test: places.test(of: path))].map { (source: source, answer: $0) }
            }
            if own.contains(where: { path.accepts($0.answer) && !path.lacksSourceNAT($0.answer) }) {
                working.insert(path.subject)
            } else if let failed = own.first(where: { $0.answer.result != .untestable }), await hasDestination(path) {
                comparison.losses.append(LostPath(path: path, source: failed.source, answer: failed.answer))
            } else if own.count < sources.count {
                comparison.unanswered.append(path)
            } else {
                comparison.notCompared.append(
                    (path, "\(path.title) could not be tested after the maintenance of \(places.node.name)")
                )
            }
        }
        let doubtful = comparison.losses.map(\.path).filter(\.worksElsewhere)
        let controls = await controlResults(
            for: doubtful,
            peers: places.peers,
            timeout: Self.timeoutSeconds.after
        )
        for path in doubtful where controls[path] == false {
            comparison.losses.removeAll { $0.path == path }
            comparison.notCompared.append(
                (path, "\(path.title) fails from other nodes as well, so it cannot be used to test this node")
            )
        }
        comparison.notCompared.removeAll { working.contains($0.path.subject) }
        return comparison
    }

    /// False if the path leads to a pod that has left its address, for example in the drain of another node.
    private func hasDestination(_ path: NetworkPath) async -> Bool {
        guard case .pod(let name, let node) = path.destination, let api,
            let pods = await tryOrLog({ try await api.podAddresses(on: node) })
        else { return true }
        return pods.contains { "\($0.id)" == name && $0.hosts.contains(path.test.host) }
    }

    /// Tries the paths for other nodes. The result is true if one of them succeeds, and missing if none could try.
    private func controlResults(
        for paths: [NetworkPath],
        peers: [Node],
        timeout: Int
    ) async -> [NetworkPath: Bool] {
        var results: [NetworkPath: Bool] = [:]
        for peer in peers {
            // After a takeover, the run is on another computer, which might reach no node on that port.
            for origin in [ConnectionTestBatch.Origin.machine, .operator] {
                let open = paths.filter { results[$0] != true && ($0.sources == [.operator]) == (origin == .operator) }
                    .compactMap { path in path.controlTest(on: peer).map { (path, $0) } }
                let answers = await run(open.map(\.1), on: peer, from: origin, timeout: timeout)
                for (path, test) in open {
                    if let answer = answers[test], answer.result != .untestable { results[path] = path.accepts(answer) }
                }
            }
        }
        return results
    }

    /// Makes all tests at once, with one script for each source.
    private func answers(
        for paths: [NetworkPath],
        _ places: PathSources,
        timeout: Int
    ) async -> [Attempt: ConnectionAnswer] {
        var (tests, all) = ([NetworkPath.Source: [ConnectionTest]](), [Attempt: ConnectionAnswer]())
        for path in paths {
            let test = places.test(of: path)
            for source in path.sources where places.canTry(path, from: source) {
                if path.destination == .probePod, test.host.isEmpty {
                    all[Attempt(source: source, test: test)] = ConnectionAnswer(.lost)
                } else {
                    tests[source, default: []].append(test)
                }
            }
        }
        // The order is fixed, so that a simulation can be repeated.
        let batches = tests.sorted { "\($0.key)" < "\($1.key)" }.map { (source: $0.key, tests: $0.value) }
        let answers = await batches.concurrentMap(limit: Self.maxSourcesAtOnce) { batch in
            await self.run(batch.tests, from: batch.source, places, timeout: timeout)
        }
        for (batch, answers) in zip(batches, answers) {
            for (test, answer) in answers { all[Attempt(source: batch.source, test: test)] = answer }
        }
        return all
    }

    private func run(
        _ tests: [ConnectionTest],
        from source: NetworkPath.Source,
        _ places: PathSources,
        timeout: Int
    ) async -> [ConnectionTest: ConnectionAnswer] {
        guard let machine = places.machine(of: source) else { return [:] }
        let origin: ConnectionTestBatch.Origin
        switch source {
        case .machine: origin = .machine
        case .probePod: origin = .pod(uid: places.probePod?.uid ?? "")
        case .pod(_, let uid): origin = .pod(uid: uid)
        case .operator: origin = .operator
        case .apiServer:
            guard let pod = places.probePod else { return [:] }
            return await send(tests, toProbePod: pod.id, timeout: timeout)
        }
        var answers = await run(tests, on: machine, from: origin, timeout: timeout)
        // The probe pod has no process while it starts. That is no reason to leave its tests out.
        if source == .probePod, mayBecomeRoot, answers.values.allSatisfy({ $0.result == .untestable }) { return [:] }
        for (test, answer) in answers.sorted(by: { "\($0.key)" < "\($1.key)" })
        where test.kind == .udp && answer.result == .open {
            let receiver =
                places.others.values.first { $0.address == test.host || $0.addresses.contains(test.host) }
                ?? places.node
            let arrival = ConnectionTest(.arrival, port: test.port, name: answer.details.first)
            answers[test] = await run([arrival], on: receiver, timeout: timeout)[arrival]
        }
        return answers
    }
}

extension PathSources {
    fileprivate func machine(of source: NetworkPath.Source) -> Node? {
        switch source {
        case .probePod: probePod == nil ? nil : node
        case .operator, .apiServer: node
        case .machine(let name), .pod(let name, _): name == node.name ? node : others[name]
        }
    }

    /// False if the source or the destination is a node in maintenance.
    fileprivate func canTry(_ path: NetworkPath, from source: NetworkPath.Source) -> Bool {
        switch path.destination {
        case .otherNode(let name), .pod(_, let name): others[name] != nil && machine(of: source) != nil
        default: machine(of: source) != nil
        }
    }

    /// Returns the test for the present probe pod. Its host is empty if that pod lacks the IP family.
    fileprivate func test(of path: NetworkPath) -> ConnectionTest {
        guard path.destination == .probePod else { return path.test }
        var test = path.test
        test.host = probePod?.hosts.first { test.host.isEmpty || $0.isIPv6 == test.host.isIPv6 } ?? ""
        return test
    }
}

extension NetworkPath {
    /// Paths with the same subject test the same thing, so one of them is enough for a complete comparison.
    fileprivate struct Subject: Hashable {
        var test: ConnectionTest
        var isFromProbePod: Bool
    }

    fileprivate var subject: Subject {
        let test: ConnectionTest =
            switch destination {
            case .pod, .otherNode: ConnectionTest(test.kind, name: test.host.isIPv6 ? "IPv6" : "IPv4")
            default: test
            }
        return Subject(test: test, isFromProbePod: sources == [.probePod])
    }

    /// Returns the test with which another node shows that the destination is up. For a port of the node in maintenance,
    /// the other node tries the same port on itself, because a Service or a DaemonSet can be down on all nodes.
    fileprivate func controlTest(on peer: Node) -> ConnectionTest? {
        switch destination {
        case .probePod: nil
        case .node: test.kind == .tcp ? peer.address.map { ConnectionTest(.tcp, $0, port: test.port) } : nil
        default:
            [.udp, .hostsFile, .kubeconfig, .podEnvironment].contains(test.kind)
                || OwnServerRequest(test)?.needsOtherPods == false ? nil : test
        }
    }
}
