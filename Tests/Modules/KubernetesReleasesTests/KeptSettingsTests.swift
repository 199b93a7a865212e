import KubernetesReleases
import Testing

struct KeptSettingsTests {
    private static let toPatch = "to kube-apiserver.yaml in the playbook's PATCHES directory"
    private static let inConfigMap = "in the ConfigMap kubeadm-config"

    private static func pod(_ flags: [String] = [], _ fields: String = #""tty": null"#, volume: String = "") -> String {
        let container = #"{"name": "kube-apiserver", "command": \#(["kube-apiserver"] + flags), \#(fields)}"#
        return #"{"kind": "Pod", "spec": {"containers": [\#(container)], "volumes": [\#(volume)]}}"#
    }

    private func findings(
        of component: String = "kube-apiserver",
        _ present: String,
        defaults: String = Self.pod(),
        written: String? = nil,
        effective: String = "null"
    ) throws -> [KeptSettingsCheck.Finding] {
        let json = """
            {"component": "\(component)", "place": "FILE", "api": "kubeadm.k8s.io/v1beta4", "address": "10.0.0.7",
            "present": \(present), "default": \(defaults), "configured": \(written ?? defaults),
            "patched": \(written ?? defaults), "effective": \(effective)}
            """
        return try #require(KeptSettingsCheck(json: json)).findings()
    }

    private static let lost: [(present: String, code: String, fix: String)] = [
        (pod(["--v", "2"]), "v", #"add {"name": "v", "value": "2"} to apiServer.extraArgs \#(inConfigMap)"#),
        (pod(["--bind-address=10.0.0.7"]), "bind-address", #""--bind-address=10.0.0.7"}] to kube-apiserver+json.yaml"#),
        (
            pod([], #""resources": {"limits": {"cpu": "2"}}"#), "resources.limits.cpu",
            #"{"spec": {"containers": [{"name": "kube-apiserver", "resources": {"limits": {"cpu": "2"}}}]}} \#(toPatch)"#
        ),
        (
            pod(
                [],
                #""volumeMounts": [{"name": "a", "mountPath": "/a"}]"#,
                volume: #"{"name": "a", "hostPath": {"path": "/b"}}"#
            ),
            "mount/a", #"add {"hostPath": "/b", "mountPath": "/a", "name": "a"} to apiServer.extraVolumes"#
        ),
        (
            pod(
                [],
                #""volumeMounts": [{"name": "a", "mountPath": "/a"}]"#,
                volume: #"{"name": "a", "emptyDir": {"medium": "Memory"}}"#
            ),
            "mount/a", #""name": "a"}]}], "volumes": [{"emptyDir": {"medium": "Memory"}, "name": "a"}]}} \#(toPatch)"#
        ),
    ]

    @Test(arguments: lost.indices)
    func `a setting that was made by hand is an obstacle, with the entry that keeps it`(index: Int) throws {
        let example = Self.lost[index]
        let found = try findings(example.present)
        #expect(found.map(\.code) == ["kube-apiserver/\(example.code)"])
        #expect(found.allSatisfy { $0.isObstacle && $0.fix.contains(example.fix) }, "\(found)")
    }

    @Test(arguments: [
        pod(["--oidc-client-secret=hunter2"]), pod(["--url=https://me:hunter2@host"]),
        pod(["--id=hunter2hunter2hunter2"]),
        pod([], #""env": [{"name": "A", "value": "hunter2"}]"#),
    ])
    func `a value that might be a secret is not shown`(document: String) throws {
        let found = try findings(document) + findings(Self.pod(), defaults: document)
        #expect(found.count == 2 && !"\(found)".contains("hunter2"))
    }

    @Test(arguments: [
        (pod(["--v", "2", "--profiling"]), pod(["--profiling=true", "--v=1", "--v=2"])),
        (pod(["--emulated-version=1.33"], #""image": "r:5000/a:v1""#), pod([], #""image": "r:5000/a:v2@sha256:0""#)),
        (
            pod([], #""resources": {"cpu": 0.25, "memory": "1024Mi"}"#),
            pod([], #""resources": {"cpu": "250m", "memory": "1Gi"}"#)
        ),
        (#"{"period": "90s", "other": "0s", "list": []}"#, #"{"period": "1m30s"}"#),
    ])
    func `another spelling of a setting is no loss`(present: String, written: String) throws {
        #expect(try findings(present, written: written) == [])
    }

    @Test func `a default flag that was removed by hand would come back`() throws {
        let found = try findings(Self.pod(), defaults: Self.pod(["--v=1"]))
        #expect(found.map(\.text) == [#"the upgrade would add --v "1" to FILE"#])
    }

    @Test func `a setting that is only in the ConfigMap gets a warning`() throws {
        let present = #"{"port": 1}"#
        let found = try findings(of: "kubelet", present, defaults: present, written: #"{"port": 1, "maxPods": 50}"#)
        #expect(found.map(\.code) == ["kubelet/maxPods"] && found.map(\.isObstacle) == [false])
    }

    @Test func `a key of the kubelet is not lost if the new kubelet has that default`() throws {
        let found = try findings(
            of: "kubelet",
            #"{"port": 1, "readOnlyPort": 0, "failCgroupV1": false, "unknown": 0}"#,
            defaults: #"{"port": 1}"#,
            effective: #"{"Port": 1, "ReadOnlyPort": 0, "FailCgroupV1": true}"#
        )
        #expect(found.map(\.code) == ["kubelet/failCgroupV1", "kubelet/unknown"])
    }

    @Test func `the removal of a key is not certain to be a loss if no kubelet has logged its defaults`() throws {
        let present = #"{"port": 1, "readOnlyPort": 0}"#
        let found = try findings(of: "kubelet", present, defaults: #"{"port": 1}"#, effective: #""not-logged""#)
        #expect(
            found.map(\.isCertain) == [false]
                && found[0].text.contains("Evenkeel could not tell whether that value is the kubelet's default")
        )
    }

    @Test(arguments: [#"{"present": {"a": 1}}"#, #"{"present": {"a"#])
    func `an incomplete report is not taken for one without losses`(json: String) {
        #expect(KeptSettingsCheck(json: json)?.findings() == nil)
    }
}
