import Foundation
import TestSupport
import Testing

@testable import NodeAccess

/// Tests reading the kubelet's arguments and configuration from a machine.
struct ComponentConfigFilesTests {
    private static let pathsThatScriptReads = [
        "/proc/", "/var/lib/kubelet", "/etc/kubernetes", "/etc/default", "/etc/sysconfig", "/etc/subuid", "/etc/subgid",
    ]

    /// Runs the script on the test machine, with these files under a temporary root.
    private func runScript(_ files: [String: String]) throws -> ComponentConfigFiles {
        let root = FileManager.default.temporaryDirectory.appending(path: "component-files-\(UUID().uuidString)").path
        defer { try? FileManager.default.removeItem(atPath: root) }
        for (path, text) in files {
            let file = URL(filePath: root + path)
            try FileManager.default.createDirectory(
                at: file.deletingLastPathComponent(),
                withIntermediateDirectories: true
            )
            try text.replacing("=/etc/", with: "=\(root)/etc/").write(to: file, atomically: true, encoding: .utf8)
        }
        var script = ComponentConfigFiles.script
        for path in Self.pathsThatScriptReads { script = script.replacing(path, with: root + path) }
        _ = try ChildProcess.run(
            "/bin/sh",
            ["-c", "exec >\(root)/answer\n\(script)"],
            environment: ["PATH": "/usr/bin:/bin"]
        )
        return ComponentConfigFiles(
            try String(contentsOfFile: root + "/answer", encoding: .utf8).replacing(root, with: "")
        )
    }

    @Test func `the kubelet's arguments are read from kubeadm's files and from the user's files`() throws {
        let found = try runScript([
            "/var/lib/kubelet/kubeadm-flags.env":
                "KUBELET_KUBEADM_ARGS=\"--node-ip=10.0.0.5 --pod-infra-container-image=registry.example/pause:3.9\"\n",
            "/etc/default/kubelet": "# what people add\nKUBELET_EXTRA_ARGS='--runonce --v=2'\n",
            "/etc/subuid": "kubelet:4294901760:65536\n",
        ])
        let words = found.kubelet.filter { $0.file != nil }
        #expect(words.map(\.file) == ["/var/lib/kubelet/kubeadm-flags.env", "/etc/default/kubelet"])
        #expect(words.first?.arguments.last == "--pod-infra-container-image=registry.example/pause:3.9")
        #expect(words.last?.arguments == ["--runonce", "--v=2"])
        #expect(found.subordinateIDsReachMax)
    }

    @Test func `the running kubelet names its configuration file`() throws {
        let found = try runScript([
            "/proc/7/comm": "kubelet\n",
            "/proc/7/cmdline": "/usr/bin/kubelet\0--config=/etc/site/kubelet.yaml\0",
            "/etc/site/kubelet.yaml": "maxPods: 200\n",
            "/var/lib/kubelet/config.yaml": "maxPods: 110\n",
        ])
        let text = found.files.map(\.text).joined()
        #expect(text.contains("maxPods: 200") && !text.contains("maxPods: 110"))
    }

    @Test func `secrets in configuration files stay on the machine`() throws {
        let encryption = """
            kind: EncryptionConfiguration
            resources:
            - resources: [secrets]
              providers:
              - kms:
                  apiVersion: v1
                  name: vault
              - aescbc:
                  keys:
                  - name: key1
                    secret: |
                      c2VjcmV0
            """
        let kubelet = """
            kind: KubeletConfiguration
            staticPodURLHeader:
              Authorization:
              - Basic c2VjcmV0
            featureGates:
              SidecarContainers: false
            """
        let found = try runScript([
            "/var/lib/kubelet/config.yaml": kubelet,
            "/etc/kubernetes/encryption.yaml": encryption,
            "/etc/kubernetes/manifests/kube-apiserver.yaml":
                "spec:\n  containers:\n  - command:\n    - --encryption-provider-config=/etc/kubernetes/encryption.yaml\n",
        ])
        let text = found.files.map(\.text).joined()
        #expect(!text.contains("c2VjcmV0"))
        #expect(text.contains("SidecarContainers: false") && text.contains("apiVersion: v1"))
    }
}
