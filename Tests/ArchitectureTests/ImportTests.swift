import Foundation
import TestSupport
import Testing

/// Who may import whom, read from the sources.
struct ImportTests {
    private static let rooms: [String: Set<String>] = [
        "ClusterModel": [],
        "Releases": ["ClusterModel"],
        "Planning": ["ClusterModel", "Releases"],
        "Rollout": ["ClusterModel", "Planning"],
        "Reliability": ["ClusterModel"],
        "BuiltInPlaybooks": [],
        "Playbooks": ["BuiltInPlaybooks", "ClusterModel"],
        "Ports": ["ClusterModel", "Playbooks", "Reliability", "Rollout"],
        "LibCrypto": ["CLibCrypto"],
        "HTTP": ["CLibCurl"],
        "SSH": ["CLibSSH2", "LibCrypto"],
        "Terminal": ["ClusterModel", "Playbooks", "Ports"],
        "NodeAccess": ["BuiltInPlaybooks", "ClusterModel", "Playbooks", "Ports", "Rollout", "SSH"],
        "Etcd": ["BuiltInPlaybooks", "ClusterModel", "NodeAccess", "Ports", "SSH"],
        "Looks": ["ClusterModel", "HTTP", "NodeAccess", "Playbooks", "Ports", "Reliability", "SSH"],
        "Kubernetes": ["ClusterModel", "HTTP", "LibCrypto", "Ports", "Releases"],
        "DockerEngine": ["HTTP", "Ports"],
        "Swarm": ["ClusterModel", "DockerEngine", "HTTP", "Ports"],
        "ECS": ["ClusterModel", "LibCrypto", "Ports"],
        "Compose": ["ClusterModel", "DockerEngine", "HTTP", "Ports"],
        "History": ["ClusterModel", "Ports", "Reliability", "Rollout"],
        "Doctor": ["ClusterModel", "Etcd", "NodeAccess", "Planning", "Ports", "Releases"],
        "Execution": ["ClusterModel", "Planning", "Playbooks", "Ports", "Reliability", "Rollout"],
        "Scheduling": ["ClusterModel"],
        "Practice": ["ClusterModel", "Scheduling"],
        "Watching": ["ClusterModel", "History", "Looks", "NodeAccess", "Playbooks", "Ports", "Reliability"],
        "Reporting": ["ClusterModel", "Planning", "Ports", "Reliability", "Rollout"],
        "Rehearsal": [
            "ClusterModel", "Execution", "Planning", "Playbooks", "Ports", "Reliability", "Reporting", "Rollout",
            "Scheduling",
        ],
        "Orders": [
            "ClusterModel", "Execution", "HTTP", "LibCrypto", "Looks", "Planning", "Playbooks", "Ports", "Reporting",
            "Rollout",
        ],
        "Records": [
            "ClusterModel", "Execution", "History", "LibCrypto", "Looks", "Planning", "Playbooks", "Ports",
            "Reliability", "Reporting", "Rollout", "Terminal",
        ],
        "Screens": [
            "ClusterModel", "Execution", "NodeAccess", "Planning", "Playbooks", "Ports", "Records", "Reliability",
            "Reporting", "Rollout", "SSH", "Terminal",
        ],
        "Serving": [
            "ClusterModel", "Execution", "History", "Planning", "Ports", "Records", "Reliability", "Reporting",
            "Rollout", "Screens", "Terminal",
        ],
        "Campaigns": [
            "ClusterModel", "Etcd", "Execution", "HTTP", "History", "LibCrypto", "Looks", "NodeAccess", "Planning",
            "Playbooks", "Ports", "Records", "Reliability", "Reporting", "Rollout", "SSH", "Screens", "Serving",
            "Terminal", "Watching",
        ],
    ]

    private static let sources = Project.file("Sources")

    @Test(arguments: rooms.keys.sorted())
    func `a room imports only rooms below it`(_ room: String) throws {
        let imported = try imports(of: room).intersection(Self.rooms.keys)
        #expect(imported.subtracting(Self.rooms[room, default: []]).isEmpty)
    }

    @Test func `the pure rooms do no input or output`() throws {
        for room in ["ClusterModel", "Planning", "Rollout", "Reliability", "Scheduling"] {
            #expect(try imports(of: room).isDisjoint(with: ["Foundation", "Glibc", "NIOCore", "Dispatch"]), "\(room)")
        }
    }

    @Test func `the verifier names nothing of the search`() throws {
        let search = try declaredTypes(in: "Planning/Search").union(declaredTypes(in: "Planning/Findings"))
        #expect(search.count > 5)
        for file in try files(in: "Planning/Verifier") {
            let words = Set(try text(of: file).split { !$0.isLetter && !$0.isNumber && $0 != "_" }.map(String.init))
            #expect(words.isDisjoint(with: search), "\(file.lastPathComponent)")
        }
    }

    @Test func `only one folder of the edge knows which orchestrators there are`() throws {
        for file in try files(in: "EvenkeelCommands") where !file.path.contains("/Backends/") {
            #expect(try !imports(in: file).contains("Kubernetes"), "\(file.lastPathComponent)")
        }
    }

    @Test func `the map names every room`() throws {
        let map = try text(of: Project.file("docs/architecture.md"))
        let folders = try FileManager.default.contentsOfDirectory(atPath: Self.sources.path)
        // `CZlib` and the like are C.
        let rooms = folders.filter { !$0.hasPrefix("C") || $0.dropFirst().first?.isLowercase == true }
        #expect(rooms.count > 15)
        for room in rooms { #expect(map.contains("- `\(room)`: "), "\(room)") }
    }

    private func imports(of room: String) throws -> Set<String> {
        try files(in: room).reduce(into: []) { $0.formUnion(try imports(in: $1)) }
    }

    private func imports(in file: URL) throws -> Set<String> {
        var names: Set<String> = []
        for line in try text(of: file).split(separator: "\n") {
            let words = line.split(separator: " ")
            guard let place = words.firstIndex(of: "import"), place <= 1, words.count > place + 1 else { continue }
            names.insert(String(words[place + 1]))
        }
        return names
    }

    private func declaredTypes(in folder: String) throws -> Set<String> {
        var names: Set<String> = []
        for file in try files(in: folder) {
            for line in try text(of: file).split(separator: "\n") where !line.hasPrefix(" ") && !line.hasPrefix("//") {
                let words = line.split { !$0.isLetter && !$0.isNumber }
                guard let place = words.firstIndex(where: { ["struct", "enum", "class"].contains($0) }) else {
                    continue
                }
                if words.count > place + 1 { names.insert(String(words[place + 1])) }
            }
        }
        return names
    }

    private func files(in folder: String) throws -> [URL] {
        let root = Self.sources.appending(path: folder)
        let found = FileManager.default.enumerator(at: root, includingPropertiesForKeys: nil)
        return (found?.compactMap { $0 as? URL } ?? []).filter { $0.pathExtension == "swift" }
    }

    private func text(of file: URL) throws -> String { try String(contentsOf: file, encoding: .utf8) }
}
