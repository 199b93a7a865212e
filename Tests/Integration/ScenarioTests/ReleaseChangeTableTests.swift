import ClusterModel
import KubernetesReleases
import PlanModel
import Simulation
import TestSupport
import Testing

/// Tests each row of the release change table on a cluster that the row affects.
struct ReleaseChangeTableTests {
    /// Kinds that only controllers write. These controllers are upgraded with the cluster.
    private static let written = ["EndpointSlice", "Event", "Lease", "ReplicaSet"]
    private static let facts = KubernetesBreakingChangeTable.kubernetes.facts.filter { fact in
        !written.contains { fact.name.hasSuffix("/\($0)") }
    }

    @Test(arguments: TestThoroughness.cases(5, among: Array(stride(from: 0, to: facts.count, by: 40))))
    func `an upgrade reports what a release removes`(first: Int) throws {
        try expectFindings(for: Self.facts.dropFirst(first).prefix(40))
    }

    /// Each of these changes reads other fields of pods, which a snapshot must keep too.
    @Test func `an upgrade reports the pods that a release affects`() throws {
        try expectFindings(for: Self.facts.filter { $0.when?.pods != nil })
    }

    private func expectFindings(for facts: some Sequence<KubernetesBreakingChange>) throws {
        for fact in facts {
            guard let situation = fact.situation else { continue }
            let plan =
                try situation
                .plan(PlanRequest(purpose: .upgrade(to: Version(major: 1, minor: fact.minor, patch: 1))))
            let found = plan.findings.filter { $0.fact == KubernetesBreakingChangeID(fact) }
            #expect(!found.isEmpty, "\(fact.minor) \(fact.component ?? "any") \(fact.name)")
            guard fact.severity == .blocking, let finding = found.first else { continue }
            #expect(finding.severity == .obstacle || fact.cleaner != nil || fact.when?.cgroups != nil, "\(fact.name)")
        }
    }

    @Test func `only changes that the API cannot show have no example cluster`() {
        let rest = KubernetesBreakingChangeTable.kubernetes.facts.filter { $0.situation == nil }
        #expect(rest.allSatisfy { $0.kind == .etcd || $0.kind == .note || $0.when != nil }, "\(rest.map(\.name))")
        #expect(rest.count < 30)
    }
}

extension KubernetesBreakingChange {
    /// An affected cluster, one minor version older. Nil if the API does not show whether a cluster is affected.
    fileprivate var situation: TestCluster? {
        if kind == .gate, when == nil { return controlPlane(["--feature-gates=Other=true,\(name)=\(set ?? "true")"]) }
        if kind == .volume { return controlPlane().volume("disk", [name: ["volumeID": "v"]], mode: nil) }
        if kind == .api {
            return controlPlane().object(name.name, "shop/old", api: String(name.dropLast(name.name.count + 1)))
        }
        if let situation = when.flatMap(meeting) { return situation }
        if name.hasPrefix("--") { return controlPlane([example]) }
        return kind == .configuration ? configured("apiVersion: \(name)") : nil
    }

    /// A command-line argument that this change affects.
    private var example: String {
        if name.contains("="), when == nil { return name }
        let argument = when?.argument ?? String(name.prefix { $0 != "=" })
        if let folder = when?.under { return "--client-ca-file=\(folder)corp/ca.crt" }
        return "\(argument)=\(when?.values?.first ?? (when?.except == nil ? "x" : "aws"))"
    }

    private func meeting(_ when: AffectedClusterCriteria) -> TestCluster? {
        if let runtime = when.runtime {
            let version = when.before == "1.7.2" ? "1.6.9" : when.before == "2" ? "1.7.24" : "1.5.9"
            return controlPlane(info: ["containerRuntimeVersion": "\(runtime)://\(version)"])
        }
        if when.kernel != nil {
            let arguments = when.argument.map { ["\($0)=\(when.values?.first ?? "")"] } ?? []
            return controlPlane(arguments, info: ["kernelVersion": "4.18.0-553.el8_10.x86_64"])
        }
        if when.cgroups != nil { return controlPlane(info: ["osImage": "Rocky Linux 8.10 (Green Obsidian)"]) }
        if let addOn = when.addOn {
            let (image, suffix) =
                addOn == "Traefik"
                ? ("rancher/mirrored-library-traefik:2.11.18", "+k3s1")
                : ("rancher/nginx-ingress-controller:v1.14.5", "+rke2r1")
            let container: FakeAPIJSONValue = ["name": "controller", "image": .string(image)]
            let spec: FakeAPIJSONValue = ["template": ["spec": ["containers": [container]]]]
            return server(suffix: suffix).object("DaemonSet", "kube-system/ingress", ["spec": spec])
        }
        if when.member != nil { return controlPlane(etcd: "3.5.21-0") }
        if when.servers != nil { return controlPlane(on: ["cp-1", "cp-2"]) }
        if let habit = when.pods { return controlPlane().pod(with: habit) }
        if let objects = when.objects { return controlPlane().object(called: objects) }
        if when.from != nil || when.argument == "subuid" { return nil }
        if let argument = when.argument, !argument.hasPrefix("--") {
            let value = when.values?.first ?? (when.before == nil ? "x" : "3.5.21-0")
            let lines = argument.split(separator: ".").enumerated()
                .map { "\(String(repeating: "  ", count: $0.offset))\($0.element):" }
            return configured("\(lines.joined(separator: "\n")) \(value)")
        }
        return controlPlane(when.always == true ? [] : [example])
    }

    /// Returns a k3s or RKE2 server with an etcd member.
    private func server(suffix: String) -> TestCluster {
        let labels = TestLabels.controlPlane.merging(["node-role.kubernetes.io/etcd": "true"]) { $1 }
        let status: FakeAPIJSONValue = ["nodeInfo": ["kubeletVersion": .string("v1.\(minor - 1).4\(suffix)")]]
        return TestCluster().nodes(["cp-1"], labels: labels, status: status)
    }

    /// Returns kubeadm control-plane nodes with their components.
    ///
    /// - Parameter arguments: the arguments of the affected component.
    private func controlPlane(
        _ arguments: [String] = [],
        info: FakeAPIJSONValue = [:],
        etcd: String = "3.6.9-0",
        on nodes: [String] = ["cp-1"]
    ) -> TestCluster {
        let own = when?.components?.first ?? (component == "kubeadm" ? nil : component) ?? "kube-apiserver"
        let version = "v1.\(minor - 1).9"
        var annotations = ["kubeadm.alpha.kubernetes.io/cri-socket": "unix:///run/containerd/containerd.sock"]
        if own == "kubelet" || own == "rke2" || component == "kubeadm" {
            // k3s and RKE2 record their command line in a node annotation.
            annotations["rke2.io/node-args"] =
                SpecBuilder.list(own == "rke2" ? arguments : arguments.map { "--kubelet-arg=\($0.dropFirst(2))" }).text
        }
        let status = SpecBuilder.offering("example.com/gpu").and([
            "nodeInfo": info.and(["kubeletVersion": .string(version)])
        ])
        let programs = [
            "kube-apiserver", "kube-controller-manager", "kube-scheduler", "etcd", "cloud-controller-manager",
            "kube-proxy",
        ]
        return TestCluster().nodes(nodes, labels: TestLabels.controlPlane, annotations: annotations, status: status)
            .each(nodes) { situation, node in
                situation.each(programs) {
                    $0.program($1, $1 == "etcd" ? etcd : version, $1 == own ? arguments : [], on: node)
                }
            }
    }

    /// Returns a control plane with a ConfigMap that holds the component's configuration file.
    private func configured(_ text: String) -> TestCluster {
        let kinds = [
            "kubelet": "KubeletConfiguration", "kube-scheduler": "KubeSchedulerConfiguration",
            "kubeadm": "ClusterConfiguration", "kube-proxy": "KubeProxyConfiguration",
        ]
        let version = text.hasPrefix("apiVersion") ? "" : "apiVersion: v1\n"
        let data = "\(version)kind: \(kinds[component ?? ""] ?? "EncryptionConfiguration")\n\(text)\n"
        return controlPlane().object("ConfigMap", "kube-system/settings", ["data": ["config.yaml": .string(data)]])
    }
}

extension TestCluster {
    fileprivate func object(called arguments: String) -> TestCluster {
        if arguments == "an address with leading zeros" {
            let spec: FakeAPIJSONValue = ["egress": [["to": [["ipBlock": ["cidr": "010.0.0.0/8"]]]]]]
            return object("NetworkPolicy", "shop/web", api: "networking.k8s.io/v1", ["spec": spec])
        }
        let parts = arguments.split(separator: " ").map(String.init)
        let versions = ["PodSecurityPolicy": "policy/v1beta1", "PodSchedulingContext": "resource.k8s.io/v1alpha3"]
        return object(parts.last ?? "", "old", api: parts.count > 1 ? parts[0] : versions[arguments] ?? "")
    }

    fileprivate func pod(with habit: DeprecatedPodFeature) -> TestCluster {
        let master = "node-role.kubernetes.io/master"
        let seccomp: FakeAPIJSONValue = ["seccomp.security.alpha.kubernetes.io/pod": "runtime/default"]
        switch habit {
        case .selectsMaster: return pod("shop/a", on: "cp-1", spec: ["nodeSelector": [master: ""]])
        case .toleratesOnlyMaster:
            let toleration: FakeAPIJSONValue = ["key": .string(master), "operator": "Exists", "effect": "NoSchedule"]
            return pod("shop/a", on: "cp-1", spec: ["tolerations": [toleration]])
        case .usesPullSecretOfAnother:
            let spec = SpecBuilder.main(["image": "registry.example/private:1"])
            return pod("shop/a", on: "cp-1", spec: spec)
                .pod("shop/b", on: "cp-1", spec: spec.and(["imagePullSecrets": [["name": "registry"]]]))
        case .hasSeccompAnnotations:
            let template: FakeAPIJSONValue = ["metadata": ["annotations": seccomp], "spec": ["containers": []]]
            return object("Deployment", "shop/web", ["spec": ["replicas": "1", "template": template]])
        case .isStaticWithSeccompAnnotations, .isStaticWithReferences:
            return pod("infra/agent-cp-1", on: "cp-1", of: "Node/cp-1", app: "agent", annotations: TestLabels.mirror)
                .with("agent-cp-1", "metadata.annotations", adding: habit == .isStaticWithReferences ? [:] : seccomp)
                .with("agent-cp-1", "spec.volumes", [["name": "c", "configMap": ["name": "settings"]]])
        }
    }
}
