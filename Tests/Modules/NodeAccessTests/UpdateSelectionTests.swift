import Execution
// Selects among the updates of os-patch, with the real apt, dnf and zypper.
import NodeAPI
import PlanModel
import Testing

@testable import NodeAccess

extension UpdatePlaybookTests {
    /// Four packages have an update, and that of `server` needs that of `library` and a new package.
    private func offerUpdates(on machine: DisposableMachine, _ site: PackageScripts) async throws {
        let old = ["editor", "library", "server", "shell"].map { site.make($0, "1", in: "/old") }
        let new = ["editor", "library", "helper", "shell"].map { site.make($0, "2", in: "/source") }
        let needs = site.manager == .apt ? "library (>= 2), helper" : "library >= 2, helper"
        try await machine.command(
            (old + new).joined() + site.install("/old") + site.make("server", "2", in: "/source", needs: needs)
                + site.publish
        )
    }

    @Test(arguments: PackageManager.allCases)
    func `a selection gets its packages and what they need, and the node is then done`(
        manager: PackageManager
    ) async throws {
        try await PackageScripts.run("os-patch", with: manager) { machine, site in
            try await offerUpdates(on: machine, site)
            try await machine.command(site.publish(securityUpdates: ["shell", "editor"]))
            var cases = [
                ["ONLY_PACKAGES": "s*", "EXCLUDE_PACKAGES": "shell"]: ["helper", "library", "server"],
                ["EXCLUDE_PACKAGES": "s?e*, server"]: ["editor", "library"],
                ["SECURITY_ONLY": "yes"]: ["editor", "shell"],
                ["SECURITY_ONLY": "yes", "ONLY_PACKAGES": "shell,library"]: ["shell"],
            ]
            if manager != .apt {
                cases[["ADVISORIES": "SA-editor"]] = ["editor"]
                cases[["ADVISORIES": "CVE-2026-0000"]] = ["shell"]
            }
            for (inputs, names) in cases {
                machine.inputs = inputs
                #expect(try await plan(on: machine).map(\.name) == names, "\(inputs)")
            }

            machine.inputs = ["ONLY_PACKAGES": "server"]
            machine.limit = .exact(try await plan(on: machine))
            #expect(try await machine.preflight().sortedCodes == [])
            let reports = try await machine.prepare() + machine.perform()
            #expect(reports.failureText == nil && reports.noticeLines == [], "\(reports)")
            #expect(try await machine.command("editor; server; shell") == "editor 1\nserver 2\nshell 1\n")
            machine.limit = nil
            #expect(try await machine.preflight().needsNoMaintenance)

            try await machine.command(manager == .dnf ? "dnf makecache" : site.refresh)
            let pending = try await machine.shell.factsWithUpdates(of: machine.node.target).pendingUpdates
            #expect(pending?.packages == ["editor", "shell"] && pending?.security == ["editor", "shell"])
            try await machine.installFake("echo 9999999999", for: "date")
            #expect(try await machine.shell.factsWithUpdates(of: machine.node.target).pendingUpdates == nil)
        }
    }

    @Test(arguments: PackageManager.allCases)
    func `a selection that cannot be answered is refused, and installs nothing`(manager: PackageManager) async throws {
        try await PackageScripts.run("os-patch", with: manager) { machine, site in
            try await offerUpdates(on: machine, site)
            for inputs in [
                ["SECURITY_ONLY": "yes"], ["SECURITY_ONLY": "maybe"], ["ADVISORIES": "CVE-2026-0000"],
                ["ONLY_PACKAGES": "--purge"],
            ] {
                #expect(try await machine.preflight(inputs).sortedCodes.contains("selection-invalid"), "\(inputs)")
                #expect(try await machine.perform(inputs).failureText != nil)
            }
            try await machine.command(site.hold("editor"))
            let held = try await machine.preflight(["ONLY_PACKAGES": "editor"])
            #expect(held.sortedCodes.contains("package-held"), "\(held)")
            #expect(try await machine.command("editor; shell") == "editor 1\nshell 1\n")
        }
    }

    @Test func `a name is refused only if no machine has such a package`() async throws {
        try await PackageScripts.run("os-patch", with: .apt, inputs: ["ONLY_PACKAGES": "driver"]) { machine, site in
            try await offerUpdates(on: machine, site)
            let without = try await machine.preflight()
            let alone = try #require(["a": without].refusingUnmatchedSelection["a"])
            #expect(alone.sortedCodes == ["selection-unmatched/driver"] && !alone.needsNoMaintenance)
            try await machine.command(site.make("driver", "1", in: "/driver") + site.install("/driver"))
            let both = ["a": without, "b": try await machine.preflight()].refusingUnmatchedSelection
            #expect(both.values.allSatisfy { $0.findings.isEmpty && $0.needsNoMaintenance })
        }
    }

    @Test func `the pause image of k3s is read from the config file of its containerd`() async throws {
        try await DisposableMachine.run("os-patch") { machine in
            let folder = "/var/lib/rancher/k3s/agent/etc/containerd"
            try await machine.command(
                "mkdir -p \(folder); echo '  sandbox = \"rancher/mirrored-pause:3.6\"' >\(folder)/config.toml"
            )
            let job = NodePlaybookSteps(target: machine.node.target, steps: [], variables: [:], rebootTimeout: .zero)
            #expect(try await machine.shell.sandboxImage(of: job) == "rancher/mirrored-pause:3.6")
        }
    }
}
