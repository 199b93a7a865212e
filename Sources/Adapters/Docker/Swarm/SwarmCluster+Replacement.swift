package import BackendAPI
package import ClusterModel
import HTTP
import Support
import Synchronization

/// Replaces a host of the swarm.
extension SwarmCluster: NodeReplacementAPI {
    package var nodeReplacement: (any NodeReplacementAPI)? { self }

    /// The timeout for a promoted manager to become reachable, or for a demoted one to leave the managers.
    private static let roleChangeTimeout: Duration = .seconds(120)

    /// Copies labels and the manager role to the replacement host.
    package func copyNodeMetadata(from node: String, to replacementNode: String) async throws -> [String] {
        let new = try await requireHost(replacementNode)
        guard let old = try await host(named: node) else { return [] }
        let missing = Self.labels(of: old, missingOn: new)
        var copied = missing.keys.sorted().map { "label \($0)=\(missing[$0] ?? "")" }
        if !missing.isEmpty {
            try await changeHost(new.id) { host in
                var spec = host.json["Spec"]
                for (key, value) in missing { spec["Labels"][key] = .string(value) }
                return spec
            }
        }
        if old.passesOnManagerRole {
            if !new.isManager { copied.append("the manager role") }
            try await moveManagerRole(from: old, named: node, to: new, named: replacementNode)
        }
        return copied
    }

    /// A working manager is demoted after the promotion, so the number of managers never drops. A dead one is demoted
    /// before it, because a dead manager still counts for the quorum. With three managers, a fourth would raise the
    /// quorum to three, and the swarm would have no leader until the new manager works.
    private func moveManagerRole(
        from old: SwarmNode,
        named oldName: String,
        to new: SwarmNode,
        named newName: String
    ) async throws {
        if old.isManager, old.isReady {
            try await setRole(.manager, of: new, in: newName)
            try await setRole(.worker, of: old, in: oldName)
        } else {
            try await setWasManagerLabel(true, of: old)
            try await setRole(.worker, of: old, in: oldName)
            try await setRole(.manager, of: new, in: newName)
        }
        try await setWasManagerLabel(false, of: old)
    }

    private func setWasManagerLabel(_ isSet: Bool, of host: SwarmNode) async throws {
        try await changeHost(host.id) { host in
            if (host.labels[SwarmNode.wasManagerLabel] != nil) == isSet { return nil }
            var spec = host.json["Spec"]
            spec["Labels"][SwarmNode.wasManagerLabel] = isSet ? .string("true") : .null
            return spec
        }
    }

    package func metadataToCopy(from node: String, for replacementNode: String) async throws -> UserDefinedNodeMetadata
    {
        let new = try await requireHost(replacementNode)
        let old = try await requireHost(node)
        var labels = Self.labels(of: old, missingOn: new)
        if old.passesOnManagerRole, !new.isManager { labels["role"] = "manager" }
        return UserDefinedNodeMetadata(labels: labels, taints: [], of: [])
    }

    /// Removes the host from the swarm. If Docker still runs on the host, the user must also run `docker swarm leave`
    /// there.
    package func deleteNode(_ name: String, cordonedBy owner: String) async throws -> Bool {
        guard let host = try await host(named: name) else { return true }
        guard host.availability != .active, host.labels[SwarmNode.ownerLabel] == owner else { return false }
        if host.isManager { try await setRole(.worker, of: host, in: name) }
        // Without playbook steps, Evenkeel's placement constraints for this host still exist. Remove them first,
        // because a task pinned to a deleted host could never start.
        try await removeTemporaryConstraints(TemporarySwarmServiceDrainEdits.excludeLabelPrefix, host.id)
        try await removeTemporaryConstraints(TemporarySwarmServiceDrainEdits.pinLabelPrefix, host.id)
        try await requireLease()
        let answer = try await api.exchange(.DELETE, "/nodes/\(host.id)?force=true")
        guard answer.isSuccess || answer.status == 404 else {
            throw ClusterAPIError.unexpected("cannot remove \(name) from the swarm: \(answer.message)")
        }
        return true
    }

    private enum Role: String { case manager, worker }

    private func setRole(_ role: Role, of host: SwarmNode, in name: String) async throws {
        try await changeHost(host.id) { host in
            if host.isManager == (role == .manager) { return nil }
            var spec = host.json["Spec"]
            spec["Role"] = .string(role.rawValue)
            return spec
        }
        let end = time.now + Self.roleChangeTimeout
        while let seen = try await read("/nodes/\(host.id)").map({ SwarmNode(json: $0) }) {
            // After a promotion or demotion, the role in the host's spec changes at once. Only `ManagerStatus` shows
            // whether the host really is one of the managers.
            let isMember = seen.json["ManagerStatus"] != .null
            if role == .manager ? isMember && seen.isReady : !isMember { return }
            if time.now > end || areWaitsCancelled.load(ordering: .relaxed) {
                let state = role == .manager ? "is not reachable as a manager yet" : "is still a manager"
                throw ClusterAPIError.unexpected("\(name) \(state): check `docker node ls`, then resume")
            }
            try await time.sleep(until: time.now + .seconds(1))
        }
    }

    private func requireHost(_ name: String) async throws -> SwarmNode {
        if let host = try await host(named: name) { return host }
        throw ClusterAPIError.unexpected("\(name) is not in the swarm: add it first with `docker swarm join`")
    }

    /// Returns the custom labels to copy from the old host to its replacement host. The label `zone` is copied only if
    /// the replacement has no zone.
    private static func labels(of old: SwarmNode, missingOn new: SwarmNode) -> Labels {
        old.labels.filter { key, value in
            !key.hasPrefix("evenkeel.") && (key == "zone" ? new.labels[key] == nil : new.labels[key] != value)
        }
    }
}
