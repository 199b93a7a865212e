package import BackendAPI
package import ClusterModel
import Foundation
import Support
import Synchronization

/// The result of listing all kinds of objects. Contains a snapshot of the cluster, and the starting state for the
/// watches.
struct ClusterSnapshotWithResourceVersions: Sendable {
    var cluster: Cluster
    var eventMapper: WatchEventMapper
    /// Each kind's watch starts from this `resourceVersion`.
    var resourceVersions: [WatchedResourceKind: String]
}

/// All objects of one kind, from all pages of its list.
struct ListedObjectsOfOneKind: Sendable {
    var collector = KubernetesObjectCollector()
    /// Nil if the kind cannot be listed.
    var resourceVersion: String?
}

extension KubernetesClient {
    package func snapshot() async throws -> Cluster {
        try await listEverything(checksBalancer: true).cluster
    }

    func listEverything(checksBalancer: Bool = false) async throws -> ClusterSnapshotWithResourceVersions {
        var (all, versions) = try await collectAllKinds()
        if checksBalancer, let warning = await balancer?.warning(ifUnawareOf: all.nodes.map(\.name)) {
            all.notes.insert(warning)
        }
        all.owners.startFirst = await startFirstPolicy(for: all.owners)
        let eventMapper = WatchEventMapper(all, writeGuard: lease.writeGuard, watched: watched)
        var cluster = all.cluster()
        cluster.sharedServices.hasLoadBalancer = balancer != nil
        return ClusterSnapshotWithResourceVersions(
            cluster: cluster,
            eventMapper: eventMapper,
            resourceVersions: versions
        )
    }

    /// Lists all kinds concurrently, so that one page is parsed while others are in transit.
    fileprivate func collectAllKinds(
        keepsObjects: Bool = false
    ) async throws -> (KubernetesObjectCollector, [WatchedResourceKind: String]) {
        let kinds = WatchedResourceKind.all(policyVersion: policyVersion) + (try await deviceKinds())
        return try await withThrowingTaskGroup(of: (WatchedResourceKind, ListedObjectsOfOneKind).self) { group in
            for kind in kinds {
                group.addTask { (kind, try await self.list(kind, self.retryPolicy, keepsObjects: keepsObjects)) }
            }
            var all = KubernetesObjectCollector(keepsObjects: keepsObjects)
            all.reportedServerVersion = try await Self.serverVersion(requester)
            var versions: [WatchedResourceKind: String] = [:]
            for try await (kind, listed) in group {
                all.merge(listed.collector)
                versions[kind] = kind.isListOnly ? nil : listed.resourceVersion
            }
            // Ingresses matter only with an ingress controller, so other clusters do not need the right to list them.
            if all.owners.controllers.keys.contains(where: KnownServerProducts.isIngressController) {
                all.merge(try await list(.ingresses, retryPolicy, keepsObjects: keepsObjects).collector)
                if !all.owners.controllers.keys.contains(where: KnownServerProducts.mightBeRegistry) {
                    all.notes.remove(.notPermitted(kind: WatchedResourceKind.ingresses.plural))
                }
            }
            if all.owners.controllers.values.contains(where: { $0.owner?.kind == JobSet.kind }) {
                all.merge(try await list(.jobSets, retryPolicy, keepsObjects: keepsObjects).collector)
                // The finding about a Job says so if its JobSet matters, and could not be read.
                all.notes.remove(.notPermitted(kind: WatchedResourceKind.jobSets.plural))
            }
            if all.storage.all.contains(where: { $0.attachesToOneNode && $0.driver != nil }) {
                all.merge(try await list(.attachments, retryPolicy, keepsObjects: keepsObjects).collector)
            }
            if all.pods.contains(where: \.isVirtualMachine) {
                all.merge(try await list(.virtualMachines, retryPolicy, keepsObjects: keepsObjects).collector)
                // The plan says which virtual machines it could not read.
                all.notes.remove(.notPermitted(kind: WatchedResourceKind.virtualMachines.plural))
            }
            for kind in NodePolicyKind.all
            where all.owners.controllers.keys.contains(where: { $0.name == kind.controller }) {
                all.merge(try await list(.nodePolicies(kind), retryPolicy, keepsObjects: keepsObjects).collector)
            }
            if !all.devices.hasClaims {
                all.notes.subtract(kinds.filter(\.isDeviceKind).map { .notPermitted(kind: $0.plural) })
            }
            return (all, versions)
        }
    }

    /// Lists one kind. Starts again if the `continue` token expires, so that all pages show the same moment.
    func list(
        _ kind: WatchedResourceKind,
        _ retryPolicy: RetryPolicy,
        keepsObjects: Bool = false
    ) async throws -> ListedObjectsOfOneKind {
        for attempt in 1...3 {
            if let listing = try await listOnce(kind, retryPolicy, keepsObjects) { return listing }
            DebugLog.retry("list", attempt: attempt, reason: "the continue token expired", ["kind": kind.plural])
        }
        let server = transport.serverName
        throw ClusterAPIError.unreachable(
            """
            \(server): could not list all \(kind.plural) because the pagination (continue) token expired on all three \
            attempts
            """
        )
    }

    /// Lists all pages. Nil if the `continue` token expired (410 Gone).
    private func listOnce(
        _ kind: WatchedResourceKind,
        _ retryPolicy: RetryPolicy,
        _ keepsObjects: Bool
    ) async throws -> ListedObjectsOfOneKind? {
        var listed = ListedObjectsOfOneKind(collector: KubernetesObjectCollector(keepsObjects: keepsObjects))
        var token: String? = ""
        while let next = token {
            switch try await page(of: kind, continuing: next, retryPolicy, keepsObjects) {
            case .expired: return nil
            case .unavailable(let note):
                var empty = ListedObjectsOfOneKind()
                if try await isWorthReporting(note, about: kind) { empty.collector.notes.insert(note) }
                return empty
            case .page(let collector, let version, let next):
                listed.collector.merge(collector)
                listed.resourceVersion = version
                token = next
            }
        }
        listed.collector.kinds.insert(kind.type.kind)
        return listed
    }

    /// True if the user should be warned that listing this kind has failed. The API might answer 403 for a kind that
    /// does not exist. So API discovery checks whether the kind exists.
    private func isWorthReporting(_ note: SnapshotWarning, about kind: WatchedResourceKind) async throws -> Bool {
        guard case .notPermitted = note else { return !kind.isListOnly }
        return kind.mayBeAbsent ? try await serves(kind) : true
    }

    private enum PageResult {
        case page(KubernetesObjectCollector, version: String, next: String?)
        case expired
        case unavailable(SnapshotWarning)
    }

    private func page(
        of kind: WatchedResourceKind,
        continuing token: String,
        _ retryPolicy: RetryPolicy,
        _ keepsObjects: Bool
    ) async throws -> PageResult {
        let escaped = token.addingPercentEncoding(withAllowedCharacters: .alphanumerics) ?? ""
        let more = token.isEmpty ? "" : "&continue=\(escaped)"
        var request = APITransport.Request(path: "\(kind.path)?limit=500\(more)", purpose: "list \(kind.plural)")
        request.acceptsGzip = true
        return try await retryPolicy.run {
            // If this request fails for any reason, the retry asks for an uncompressed response.
            defer { request.acceptsGzip = false }
            let answer = try await self.transport.exchange(request)
            switch answer.status {
            case 410: return .expired
            case 403 where kind.isOptional: return .unavailable(.notPermitted(kind: kind.plural))
            case 404 where kind.isOptional: return .unavailable(.notServed(kind: kind.plural))
            default: break
            }
            guard answer.isSuccess else { throw APIStatus(answer).failure(request, at: self.transport.serverName) }
            return try answer.read(for: request, at: self.transport.serverName) {
                try Self.page(of: kind.type, &$0, KubernetesObjectCollector(keepsObjects: keepsObjects))
            }
        }
    }

    private static func page(
        of type: KubernetesObjectType,
        _ cursor: inout JSONCursor,
        _ collector: KubernetesObjectCollector
    ) throws -> PageResult {
        var collector = collector
        let shared = JSONParseCache()
        var metadata: [String: String] = [:]
        try cursor.object { cursor, key in
            switch key {
            case "metadata": metadata = try cursor.map()
            case "items": try cursor.array { try collector.read(type, &$0, shared) }
            default: try cursor.skip()
            }
        }
        let next = metadata["continue"].flatMap { $0.isEmpty ? nil : $0 }
        return .page(collector, version: metadata["resourceVersion"] ?? "", next: next)
    }
}

extension KubernetesClient: SnapshotSource {
    package func portableSnapshot() async throws -> any ExportableClusterSnapshot {
        KubernetesSnapshot(try await collectAllKinds(keepsObjects: true).0)
    }
}
