import Foundation
import Testing

extension Conformance {
    /// Checks that a bad kubeconfig causes a one-line error and leaves the cluster unchanged.
    @Suite(.resetsLab) struct BadInputTests {
        enum BrokenKubeconfig: String, CaseIterable, Sendable {
            case missing
            case withoutCurrentContext
            case refusedConnection
            case wrongAuthority
            case expiredCertificate
            case unknownToken
            case powerlessUser

            /// Writes the kubeconfig under a neutral file name, so that the name cannot match a clue.
            func write(for lab: LabCluster, in scratch: TestTempFolder) throws -> String {
                switch self {
                case .missing: scratch.path("no-such-file")
                case .withoutCurrentContext: try edited(lab, scratch, "current-context: lab\n", "")
                case .refusedConnection: try edited(lab, scratch, lab.server, "https://127.0.0.1:1")
                case .wrongAuthority: try copied(lab, scratch, "wrong-ca")
                case .expiredCertificate: try copied(lab, scratch, "expired")
                case .unknownToken: try copied(lab, scratch, "bad-token")
                case .powerlessUser: try copied(lab, scratch, "powerless")
                }
            }

            /// Words that help the user find the cause. The error line must contain at least one.
            var clues: [String] {
                switch self {
                case .missing: ["no-such-file"]
                case .withoutCurrentContext: ["context"]
                case .refusedConnection: ["127.0.0.1:1"]
                case .wrongAuthority: ["certificate", "authority"]
                case .expiredCertificate: ["certificate", "401", "unauthorized", "credentials"]
                case .unknownToken: ["token", "401", "unauthorized", "credentials"]
                case .powerlessUser: ["403", "forbidden", "allow", "permission"]
                }
            }

            private func edited(
                _ lab: LabCluster,
                _ scratch: TestTempFolder,
                _ old: String,
                _ new: String
            ) throws -> String {
                let text = try String(contentsOfFile: lab.kubeconfig("admin"), encoding: .utf8)
                try #require(text.contains(old))
                return try scratch.write("cluster.conf", text.replacing(old, with: new))
            }

            private func copied(_ lab: LabCluster, _ scratch: TestTempFolder, _ name: String) throws -> String {
                try scratch.write("cluster.conf", String(contentsOfFile: lab.kubeconfig(name), encoding: .utf8))
            }
        }

        @Test(arguments: BrokenKubeconfig.allCases)
        func `planning says in one line why it cannot reach the cluster`(kubeconfig: BrokenKubeconfig) async throws {
            let lab = try LabCluster.required()
            try await TestTempFolder.with { scratch in
                let playbook = try lab.writePlaybook(in: scratch, marks: scratch.folder.path)
                let file = try kubeconfig.write(for: lab, in: scratch)
                let before = try await lab.fingerprint()
                let result = try await EvenkeelExecutable().run(
                    "plan",
                    "maintenance",
                    "--playbook",
                    playbook,
                    "--kubeconfig",
                    file,
                    "--output",
                    "json"
                )
                expectOneLine(result, kubeconfig)
                #expect(try await lab.fingerprint() == before)
            }
        }

        @Test(arguments: BrokenKubeconfig.allCases)
        func `a run that cannot reach the cluster changes nothing`(kubeconfig: BrokenKubeconfig) async throws {
            let lab = try LabCluster.required()
            try await TestTempFolder.with { scratch in
                let playbook = try lab.writePlaybook(in: scratch, marks: scratch.folder.path)
                let settings = try lab.writeSettings(in: scratch)
                let plan = try await EvenkeelExecutable().run(
                    "plan",
                    "maintenance",
                    "--playbook",
                    playbook,
                    "--kubeconfig",
                    lab.kubeconfig("admin"),
                    "--output",
                    "json"
                )
                try #require(plan.status == 0, "plan: \(plan.errors)")
                let file = try scratch.write("plan.json", plan.output)
                let kubeconfigFile = try kubeconfig.write(for: lab, in: scratch)
                let before = try await lab.fingerprint()
                let result = try await EvenkeelExecutable().run(
                    "run",
                    file,
                    "--kubeconfig",
                    kubeconfigFile,
                    "--config",
                    settings,
                    "--state-dir",
                    scratch.path("state")
                )
                expectOneLine(result, kubeconfig)
                #expect(try await lab.fingerprint() == before)
            }
        }

        private func expectOneLine(_ result: ChildProcessCommand.Result, _ kubeconfig: BrokenKubeconfig) {
            #expect(result.status != 0)
            let lines = result.errors.split(separator: "\n")
            #expect(lines.count == 1, "\(result.errors)")
            let line = result.errors.lowercased()
            #expect(kubeconfig.clues.contains { line.contains($0) }, "\(result.errors)")
            // The message must not contain Swift type names.
            #expect(!line.contains("error("), "\(result.errors)")
        }
    }
}
