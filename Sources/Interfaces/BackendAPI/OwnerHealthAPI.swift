package import ClusterModel

/// Reads the health of custom resources, as `kubectl get` shows it.
package protocol OwnerHealthAPI: Sendable {
    /// Lists all objects of a kind. Empty if the API does not serve the kind, or the user may not list it.
    ///
    /// - Throws: `ClusterAPIError` if the API fails. The request is not retried.
    func healthRows(ofKind kind: String, apiVersion: String) async throws -> [OwnerHealthRow]
}

package struct OwnerHealthRow: Hashable, Sendable {
    /// The namespace is empty if the kind has none.
    package var id: PodID
    package var cells: [HealthCell]
    package var owner: OwnerReference?

    package init(id: PodID, cells: [HealthCell], owner: OwnerReference? = nil) {
        self.id = id
        self.cells = cells
        self.owner = owner
    }
}

/// Reads the health of data owners at one moment. It lists each kind only once.
package struct OwnerHealthReader: Sendable {
    private let api: any OwnerHealthAPI
    private var rowsByKind: [[String]: [OwnerHealthRow]] = [:]

    /// The health is often shown by the owner of an owner. For example, a Kafka owns the StrimziPodSets of its brokers.
    private static let maxOwnerDepth = 3

    package init(_ api: any OwnerHealthAPI) { self.api = api }

    /// Returns the health of the owner and of its own owners. Empty if none of them shows any.
    package mutating func cells(of owner: DataOwner) async throws -> [HealthCell] {
        if owner.name.isEmpty { return try await rows(of: owner).flatMap(\.cells) }
        var cells: [HealthCell] = []
        var current = owner
        for _ in 0..<Self.maxOwnerDepth {
            let row = try await rows(of: current).first {
                $0.id.name == current.name && [current.namespace, ""].contains($0.id.namespace)
            }
            cells += row?.cells ?? []
            guard let next = row?.owner.flatMap({ DataOwner($0, in: current.namespace) }) else { break }
            current = next
        }
        return cells
    }

    private mutating func rows(of owner: DataOwner) async throws -> [OwnerHealthRow] {
        let key = [owner.apiVersion, owner.kind]
        if let rows = rowsByKind[key] { return rows }
        let rows = try await api.healthRows(ofKind: owner.kind, apiVersion: owner.apiVersion)
        rowsByKind[key] = rows
        return rows
    }
}
