import Foundation
import TestSupport
import Testing

@testable import Simulation

struct LocalSwarmLabTests {
    @Test func `the lab reports missing root rights, and which programs to install`() {
        #expect(LocalSwarmCluster.reasonCannotRun(user: 1000, path: [])?.contains("requires root") == true)
        let missing = LocalSwarmCluster.reasonCannotRun(user: 0, path: ["/nowhere"])
        #expect(missing?.contains("this host is missing dockerd, docker, iptables") == true)
        #expect(missing?.contains("install docker.io, iptables") == true)
    }

    @Test func `the scripts are written as they are in the sources, ready to run`() throws {
        let files = FileManager.default
        let folder = files.temporaryDirectory.appending(path: "evenkeel-engines-\(UUID().uuidString)").path
        try files.createDirectory(atPath: folder, withIntermediateDirectories: true)
        defer { try? files.removeItem(atPath: folder) }
        try LocalSwarmCluster.write(to: folder)
        let own = Project.file("Sources/Services/Simulation/Demo/Scripts").path
        let practiceScripts = ["machine.sh", "stand-in.sh"]
        let names = try files.contentsOfDirectory(atPath: own).filter { !practiceScripts.contains($0) }.sorted()
        #expect(try files.contentsOfDirectory(atPath: folder).sorted() == names)
        for name in names {
            #expect(files.contents(atPath: "\(folder)/\(name)") == files.contents(atPath: "\(own)/\(name)"))
            #expect(files.isExecutableFile(atPath: "\(folder)/\(name)"))
        }
    }
}
