import ClusterModel
import Config
import Foundation
import NodeAccess
import Operations

/// The upgrade advice that `evenkeel init` prints. It names the cluster's installer or distribution, the command to
/// plan the next upgrade, and a guide.
struct UpgradeAdvice {
    private let cluster: Cluster
    private let inventory: AnsibleInventory?
    /// The answers of the nodes on which the login has worked.
    private let origins: Set<KubeletInstallMethod>
    /// The options that each command needs to find the settings file.
    private let configArguments: [String]

    init(
        _ cluster: Cluster,
        inventory: AnsibleInventory?,
        origins: Set<KubeletInstallMethod>,
        configArguments: [String]
    ) {
        (self.cluster, self.inventory, self.origins) = (cluster, inventory, origins)
        self.configArguments = configArguments
    }

    /// How the cluster was installed; nil if unknown. Different installers use kubeadm. To tell them apart, this also
    /// checks the machines and the Ansible inventory.
    var kind: KubernetesInstallationType? {
        let shown = KubernetesInstallationType(of: cluster)
        guard shown == .kubeadm else { return shown }
        if origins == [.systemPackage] { return .kubeadm }
        if origins.count > 1 { return nil }
        if inventory?.hasKubesprayGroups == true { return .kubespray }
        return origins.isEmpty ? nil : .kubeadmFiles
    }

    func lines() throws -> [String] {
        var lines = try kind.map(advice(for:)) ?? choices()
        if cluster.nodes.count == 1 {
            lines.append(
                """
                This cluster has only one node, so workloads go down during an upgrade. See \
                docs/distributions.md#single-node-clusters
                """
            )
        }
        return lines
    }

    private func advice(for kind: KubernetesInstallationType) throws -> [String] {
        let intro =
            switch kind.upgrade {
            case .playbook: "To plan an upgrade (substitute your own version and paths):"
            case .managed: "This type of cluster manages its own upgrades. To find out what would block an upgrade:"
            case .ownPlaybook:
                """
                There is no built-in upgrade playbook for this type of cluster. To check for upgrade blockers before \
                you write your own:
                """
            }
        let indented = try commands(for: kind).map { "    \($0)" }
        return ["Cluster type: \(kind.name). \(intro)"] + indented + ["See Evenkeel's manual: docs/\(kind.guide)"]
    }

    private func choices() throws -> [String] {
        let isKubeadm = KubernetesInstallationType(of: cluster) == .kubeadm
        let reason =
            if !isKubeadm {
                cluster.upgradeCheckData.failedQueries[.configuration].map {
                    "the kubeadm config could not be read: \($0)"
                }
                    ?? "no installer was detected"
            } else if origins.isEmpty {
                """
                it could not tell whether the kubelets in this kubeadm cluster were installed from packages
                """
            } else {
                "only some of the kubelets in this kubeadm cluster were installed from packages"
            }
        var lines = ["Evenkeel cannot choose an upgrade playbook because \(reason)."]
        for kind in [KubernetesInstallationType.kubeadm, .kubeadmFiles, .kubespray] {
            let name = kind == .kubeadm ? "kubeadm installed from packages" : kind.name
            lines.append("  For \(name):")
            lines += try commands(for: kind).map { "    \($0)" }
        }
        return lines + ["See Evenkeel's manual: docs/distributions.md"]
    }

    /// Returns the commands that plan an upgrade of this kind of site.
    func commands(for kind: KubernetesInstallationType) throws -> [String] {
        var arguments = ["plan", "upgrade", "--to", exampleTarget]
        if kind.upgrade == .managed, cluster.controlPlane.servers.isEmpty {
            // Suggest planning on a snapshot. On the live cluster, the plan would only say that the provider must
            // upgrade the API servers first.
            let file = "site.json.gz"
            let check = arguments + ["--snapshot", file, "--server-version", exampleTarget]
            return [["snapshot", "--file", file], check].map { ShellCommandFormatter.command($0 + configArguments) }
        }
        if let name = kind.playbook, let playbook = try PlaybookCatalog.playbook(named: name) {
            arguments += ["--playbook", name] + inputs(of: playbook).flatMap { ["--input", $0] }
            arguments += (playbook.needsSSH ? ["--ssh"] : []) + ["--save", "plan.json"]
        }
        return [ShellCommandFormatter.command(arguments + configArguments)]
    }

    /// The example command upgrades to this version, normally of the next minor release. If some kubelets still lag
    /// behind the API server, it is the server's version.
    private var exampleTarget: String {
        guard let current = cluster.currentVersion else { return "VERSION" }
        let isUnfinished = cluster.nodes.compactMap(\.kubeletVersion).contains { current.hasLaterMinor(than: $0) }
        let (minor, patch) = isUnfinished ? (current.minor, current.patch ?? 1) : (current.minor + 1, 1)
        return "\(current.major).\(minor).\(patch)"
    }

    /// Suggests `NAME=VALUE` playbook inputs for the user's first plan. Each value is a path, such as the Ansible
    /// inventory.
    private func inputs(of playbook: Playbook) -> [String] {
        let examples = [
            "PACKAGES": "packages", "KUBESPRAY": kubesprayFolder ?? "/srv/kubespray",
            "INVENTORY": inventory?.path ?? "/srv/kubespray/inventory/mycluster/inventory.ini",
        ]
        return playbook.inputs.compactMap { input in examples[input.name].map { "\(input.name)=\($0)" } }
    }

    /// The checkout of Kubespray that contains the inventory or the working folder.
    private var kubesprayFolder: String? {
        let starts = [inventory?.path, FileManager.default.currentDirectoryPath].compactMap(\.self)
        let folders = starts.flatMap { path in
            let parts = path.split(separator: "/")
            return parts.indices.reversed().map { "/" + parts[...$0].joined(separator: "/") }
        }
        return folders.first { FileManager.default.fileExists(atPath: "\($0)/upgrade-cluster.yml") }
    }
}
