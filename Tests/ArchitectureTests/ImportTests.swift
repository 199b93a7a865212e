import Foundation
import TestSupport
import Testing

/// Holds which module may import which. The imports are read from the source files.
struct ImportTests {
    private static let core = ["ClusterModel", "KubernetesReleases", "Planning", "Rollout", "Availability"]
    private static let infrastructure = ["Support", "BuiltInPlaybooks", "Config", "LibCrypto", "HTTP", "SSH"]
    private static let backends = ["BackendAPI", "Kubernetes", "Docker", "ECS"]
    private static let services = [
        "Execution", "NodeAccess", "Storage", "Monitoring", "Reporting", "Operations", "RemoteAgent", "Simulation",
    ]
    /// The modules that every backend and every service may import.
    private static let common = ["ClusterModel", "Support"]

    /// Each module by its folder below `Sources/`, with the modules that it may import.
    private static let rules: [(folder: String, mayImport: [String])] = [
        ("Core/ClusterModel", []),
        ("Core/KubernetesReleases", ["ClusterModel"]),
        ("Core/Planning", ["ClusterModel", "KubernetesReleases"]),
        ("Core/Availability", ["ClusterModel"]),
        ("Core/Rollout", ["ClusterModel", "Planning", "Availability"]),
        ("Infrastructure/Support", ["ClusterModel"]),
        ("Infrastructure/BuiltInPlaybooks", []),
        ("Infrastructure/Config", ["ClusterModel", "Support", "BuiltInPlaybooks"]),
        ("Infrastructure/LibCrypto", []),
        ("Infrastructure/HTTP", []),
        ("Infrastructure/SSH", ["ClusterModel", "LibCrypto"]),
        ("Backends/BackendAPI", common),
        ("Backends/Kubernetes", common + ["BackendAPI", "KubernetesReleases", "HTTP", "LibCrypto"]),
        ("Backends/Docker", common + ["BackendAPI", "HTTP"]),
        ("Backends/ECS", common + ["BackendAPI", "LibCrypto"]),
        ("Services/Execution", common + core + ["Config", "BackendAPI"]),
        (
            "Services/NodeAccess",
            common + ["KubernetesReleases", "Rollout", "BuiltInPlaybooks", "Config", "SSH", "Execution"]
        ),
        ("Services/Storage", common + ["Rollout", "Availability"]),
        (
            "Services/Monitoring",
            common + infrastructure + ["Rollout", "Availability", "BackendAPI"] + services.prefix(3)
        ),
        ("Services/Reporting", common + core),
        ("Services/Operations", core + infrastructure + ["BackendAPI"] + services.prefix(5)),
        (
            "Services/RemoteAgent",
            core + infrastructure + ["BackendAPI", "Execution", "Monitoring", "Reporting", "Operations"]
        ),
        ("Services/Simulation", common + core + ["Config", "BackendAPI", "Execution", "Reporting"]),
        ("CLI/EvenkeelCommands", core + infrastructure + backends + services),
        ("CLI/evenkeel", ["EvenkeelCommands"]),
    ]

    private static let modules = rules.map { URL(filePath: $0.folder).lastPathComponent }

    @Test(arguments: rules)
    func `a module imports only what its rule allows`(folder: String, mayImport: [String]) throws {
        for file in try SourceFile.all(in: "Sources/\(folder)") {
            #expect(file.imports.intersection(Self.modules).subtracting(mayImport) == [], "\(file.path)")
        }
    }

    @Test func `a rule allows only modules that stand above it`() {
        for (index, rule) in Self.rules.enumerated() {
            #expect(Set(rule.mayImport).subtracting(Self.modules.prefix(index)) == [], "\(rule.folder)")
        }
    }

    @Test func `every source file belongs to a module that has a rule`() throws {
        for file in try SourceFile.all(in: "Sources") {
            #expect(Self.rules.contains { file.path.hasPrefix("Sources/\($0.folder)/") }, "\(file.path)")
        }
    }

    @Test(arguments: [
        "Core/ClusterModel", "Core/Planning", "Core/Rollout", "Core/Availability", "Services/Simulation/Scheduler",
    ])
    func `pure code imports no library for input and output`(folder: String) throws {
        for file in try SourceFile.all(in: "Sources/\(folder)") {
            #expect(
                file.imports.isDisjoint(with: ["Foundation", "Glibc", "NIOCore", "Dispatch", "Logging"]),
                "\(file.path)"
            )
        }
    }

    @Test(arguments: ["FakeKubernetes", "Scheduler"])
    func `the simulators that check the planner use none of its code`(folder: String) throws {
        for file in try SourceFile.all(in: "Sources/Services/Simulation/\(folder)") {
            #expect(file.imports.intersection(Self.modules).subtracting(["ClusterModel"]) == [], "\(file.path)")
        }
    }

    @Test func `the verifier uses no type of the search or of the preflight checks`() throws {
        let others = try ["Search", "Preflight"].flatMap { try SourceFile.all(in: "Sources/Core/Planning/\($0)") }
        let types = Set(others.flatMap(\.topLevelTypes))
        #expect(types.count > 5)
        for file in try SourceFile.all(in: "Sources/Core/Planning/Verifier") {
            let words = file.text.split { !$0.isLetter && !$0.isNumber && $0 != "_" }.map(String.init)
            #expect(types.intersection(words) == [], "\(file.path)")
        }
    }

    @Test func `of the commands, only the folder Backends imports Kubernetes`() throws {
        for file in try SourceFile.all(in: "Sources/CLI/EvenkeelCommands") where !file.path.contains("/Backends/") {
            #expect(!file.imports.contains("Kubernetes"), "\(file.path)")
        }
    }

    @Test func `the operations have no argument parser, no console and no real clock`() throws {
        let files = try SourceFile.all(in: "Sources/Services/Operations")
        let forbidden = [
            "CommandLine.", "Console.", " print(", "readLine(", "isatty(", ".standardOutput.", ".standardError.",
            "WallClock()", "ContinuousClock", "SuspendingClock", " Date()", "Date.now", "Task.sleep",
        ]
        #expect(files.count > 20)
        for file in files {
            #expect(file.imports.isDisjoint(with: ["ArgumentParser", "UnixSignals"]), "\(file.path)")
            #expect(forbidden.filter { file.text.contains($0) } == [], "\(file.path)")
        }
    }

    @Test func `only the tests of the commands import the commands`() throws {
        for file in try SourceFile.all(in: "Tests") where file.imports.contains("EvenkeelCommands") {
            #expect(file.path.hasPrefix("Tests/Modules/EvenkeelCommandsTests/"))
        }
    }

    @Test(arguments: modules)
    func `the architecture page describes the module`(module: String) throws {
        #expect(try Project.text(of: "docs/architecture.md").contains("| `\(module)` |"))
    }
}
