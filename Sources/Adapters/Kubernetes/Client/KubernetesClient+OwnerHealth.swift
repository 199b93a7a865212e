package import BackendAPI
import ClusterModel

/// Reads custom resources as a `Table`, which has the columns that `kubectl get` prints.
extension KubernetesClient: OwnerHealthAPI {
    package var ownerHealth: (any OwnerHealthAPI)? { self }

    package func healthRows(ofKind kind: String, apiVersion: String) async throws -> [OwnerHealthRow] {
        guard apiVersion.contains("/"), let plural = try await plural(of: kind, in: apiVersion) else { return [] }
        let request = APITransport.Request(
            path: "/apis/\(apiVersion)/\(plural)",
            purpose: "list \(plural)",
            accept: "application/json;as=Table;v=v1;g=meta.k8s.io"
        )
        return try await readIfAllowed(request) { try Self.healthRows(ofKind: kind, table: &$0) } ?? []
    }

    private func plural(of kind: String, in apiVersion: String) async throws -> String? {
        let request = APITransport.Request(path: "/apis/\(apiVersion)", purpose: "get /apis/\(apiVersion)")
        let resources = try await readIfAllowed(request) { cursor in
            var resources: [[String: String]] = []
            try cursor.object(at: "resources") { resources = try $0.list { try $0.map() } }
            return resources
        }
        // A subresource, such as `volumes/status`, has the same kind.
        return resources?.first { $0["kind"] == kind && $0["name"]?.contains("/") == false }?["name"]
    }

    /// Sends one request. Nil if the API does not serve the path, or the user lacks the right.
    func readIfAllowed<Value>(
        _ request: APITransport.Request,
        _ body: (inout JSONCursor) throws -> Value
    ) async throws -> Value? {
        do {
            let answer = try await transport.exchange(request)
            if [403, 404].contains(answer.status) { return nil }
            guard answer.isSuccess else { throw APIStatus(answer).failure(request, at: transport.serverName) }
            return try answer.read(for: request, at: transport.serverName, body)
        } catch let failure as RequestFailure {
            throw failure.error
        }
    }

    private static func healthRows(ofKind kind: String, table cursor: inout JSONCursor) throws -> [OwnerHealthRow] {
        var columns: [[String: String]] = []
        var rows: [(head: ObjectMetadata, values: [String])] = []
        try cursor.object { cursor, key in
            switch key {
            case "columnDefinitions": columns = try cursor.list { try $0.map() }
            case "rows": rows = try cursor.list { try tableRow(&$0) }
            default: try cursor.skip()
            }
        }
        return rows.map { head, values in
            let object = head.namespace.isEmpty ? "\(kind) \(head.name)" : "\(kind) \(head.namespace)/\(head.name)"
            let cells = zip(columns, values).filter { $0.0["type"] != "date" }.compactMap { column, value in
                HealthCell(object: object, column: column["name"] ?? "", value: value)
            }
            return OwnerHealthRow(
                id: PodID(namespace: head.namespace, name: head.name),
                cells: cells,
                owner: head.owner
            )
        }
    }

    private static func tableRow(_ cursor: inout JSONCursor) throws -> (head: ObjectMetadata, values: [String]) {
        var head = ObjectMetadata()
        var values: [String] = []
        try cursor.object { cursor, key in
            switch key {
            case "cells": values = try cursor.strings()
            case "object": try cursor.object(at: "metadata") { try head.read(&$0, annotations: .none) }
            default: try cursor.skip()
            }
        }
        return (head, values)
    }
}
