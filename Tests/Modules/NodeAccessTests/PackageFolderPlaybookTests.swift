// Root installs packages from a folder on the node. The built-in playbooks must reject files that other users can
// change.
import Config
import Rollout
import Testing

@Suite(.onDisposableMachine, .serialized)
struct PackageFolderPlaybookTests {
    /// Each case has a description, the command that makes the folder unsafe, and the expected part of the error.
    private static let faults = [
        ("a file of another user", "chown nobody \(folder)/one.deb", "modify \(folder)/one.deb: "),
        ("a file that others may write", "chmod o+w \(folder)/one.deb", "modify \(folder)/one.deb: "),
        ("a folder of another user", "chown nobody \(folder)", "modify \(folder): "),
        ("a folder where others may add files", "chmod 1777 \(folder)", "modify \(folder): "),
        ("a folder in another user's", "chown nobody /var/lib/evenkeel", "modify /var/lib/evenkeel: "),
        (
            "a file that is elsewhere",
            "mkdir /srv/bob; touch /srv/bob/two; chown nobody /srv/bob; ln -s /srv/bob/two \(folder)/two.deb",
            "modify /srv/bob: "
        ),
    ]

    private static let folder = "/var/lib/evenkeel/packages"

    @Test func `a folder that other users can change is rejected, and the suggested command fixes it`() async throws {
        try await PackageScripts.run("service-reboot", with: .apt) { machine, _ in
            machine.playbook.needed = .init()
            for (what, fault, name) in Self.faults {
                try await machine.command("mkdir -p \(Self.folder); touch \(Self.folder)/one.deb; \(fault)")
                #expect(try await machine.preflight().sortedCodes.contains("package-folder-unsafe"), "\(what)")
                let refused = try await machine.prepare()
                #expect(refused.last?.outcome == .failed, "\(what)")
                let output = refused.last?.output ?? ""
                #expect(output.contains("non-root users can \(name)"), "\(what): \(output)")
                let advice = try #require(output.split(separator: "`").dropFirst().first, "\(what): \(output)")
                try await machine.command(String(advice))
                #expect(try await machine.prepare().lines == ["upload packages: done"], "\(what)")
            }
        }
    }

    @Test func `a package folder that is missing or empty, or that others may change, is refused`() async throws {
        try await PackageScripts.run("service-reboot", with: .apt) { machine, site in
            let none = try await machine.perform()
            #expect(none.last?.output.contains("\(Self.folder) does not exist: create it as root") == true)
            try await machine.command("mkdir -p \(Self.folder)")
            #expect(
                try await machine.perform().last?.output.contains("there is no .deb file in \(Self.folder)") == true
            )
            try await machine.command(site.make("one", "2", in: Self.folder) + "chown nobody \(Self.folder)")
            let refused = try await machine.perform()
            #expect(refused.last?.output.contains("non-root users can modify \(Self.folder): ") == true)
        }
    }
}
