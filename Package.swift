// swift-tools-version: 6.3
import PackageDescription

let strict: [SwiftSetting] = [
    .enableUpcomingFeature("ExistentialAny"),
    .enableUpcomingFeature("InternalImportsByDefault"),
    .enableUpcomingFeature("MemberImportVisibility"),
    .enableUpcomingFeature("NonisolatedNonsendingByDefault"),
    .treatAllWarnings(as: .error),
]

/// Modules that a debug build optimises too, as the tests plan thousands of times. `-Xswiftc -Onone` takes that back.
let optimised = ["ClusterModel", "Planning"]

/// A room of the house: lower ones know nothing of higher ones.
func room(_ name: String, _ dependencies: [Target.Dependency] = [], embedded: [String] = []) -> Target {
    .target(
        name: name,
        dependencies: dependencies,
        resources: embedded.map { .embedInCode($0) },
        swiftSettings: strict + (optimised.contains(name) ? [.unsafeFlags(["-O"], .when(configuration: .debug))] : [])
    )
}

func tests(of name: String, _ dependencies: [Target.Dependency] = [], data: [String] = []) -> Target {
    .testTarget(
        name: name + "Tests",
        dependencies: [.byName(name: name), "TestSupport"] + dependencies,
        exclude: data,
        swiftSettings: strict
    )
}

/// `Sources/BuiltInPlaybooks/playbooks` is a link to the folder `playbooks/`.
let builtInPlaybooks = [
    "containerd-upgrade",
    "docker-upgrade",
    "k3s-upgrade",
    "kernel-reboot",
    "kubeadm-upgrade",
    "kubeadm-upgrade-bundle",
    "kubeadm-upgrade-rpm",
    "kubeadm-upgrade-two-step",
    "node-replace",
    "os-patch",
    "os-patch-rpm",
    "rke2-upgrade",
    "service-reboot",
]
let builtInLibrary = [
    "apt",
    "control-plane-checks",
    "etcd",
    "files",
    "images",
    "kubeadm",
    "kubeadm-checks",
    "kubeadm-join",
    "kubeadm-settings",
    "kubelet-checks",
    "packages",
    "preflight",
    "rancher",
    "rancher-datastore",
    "reboot",
    "rpm",
    "runtimes",
    "services",
    "settings",
    "updates",
]

let argumentParser: Target.Dependency = .product(name: "ArgumentParser", package: "swift-argument-parser")
let deque: Target.Dependency = .product(name: "DequeModule", package: "swift-collections")
let grdb: Target.Dependency = .product(name: "GRDB", package: "GRDB.swift")
let heap: Target.Dependency = .product(name: "HeapModule", package: "swift-collections")
let logging: Target.Dependency = .product(name: "Logging", package: "swift-log")
let nioCore: Target.Dependency = .product(name: "NIOCore", package: "swift-nio")
let nioHTTP1: Target.Dependency = .product(name: "NIOHTTP1", package: "swift-nio")
let nioPosix: Target.Dependency = .product(name: "NIOPosix", package: "swift-nio")
let subprocess: Target.Dependency = .product(name: "Subprocess", package: "swift-subprocess")
let systemPackage: Target.Dependency = .product(name: "SystemPackage", package: "swift-system")
let unixSignals: Target.Dependency = .product(name: "UnixSignals", package: "swift-service-lifecycle")
let yams: Target.Dependency = .product(name: "Yams", package: "Yams")

let package = Package(
    name: "evenkeel",
    products: [.executable(name: "evenkeel", targets: ["evenkeel"])],
    dependencies: [
        .package(url: "https://github.com/apple/swift-argument-parser", from: "1.8.2"),
        .package(url: "https://github.com/apple/swift-collections", from: "1.6.0"),
        .package(url: "https://github.com/apple/swift-log", from: "1.16.2"),
        .package(url: "https://github.com/apple/swift-nio", from: "2.101.2"),
        .package(url: "https://github.com/groue/GRDB.swift", from: "7.10.0"),
        .package(url: "https://github.com/jpsim/Yams", from: "6.2.2"),
        .package(url: "https://github.com/apple/swift-system", from: "1.8.1"),
        .package(url: "https://github.com/swiftlang/swift-subprocess", from: "1.0.2"),
        .package(url: "https://github.com/swift-server/swift-service-lifecycle", from: "2.13.0"),
    ],
    targets: [
        // Pure: values only.
        room("ClusterModel"),
        room("Releases", ["ClusterModel", yams], embedded: ["add-ons.json", "kubernetes.json"]),
        room("Planning", ["ClusterModel", "Releases"]),
        room("Rollout", ["ClusterModel", "Planning"]),
        room("Reliability", ["ClusterModel"]),
        room("Scheduling", ["ClusterModel"]),

        // Boundary: what people write, and what the machine needs of the world.
        room(
            "BuiltInPlaybooks",
            embedded: builtInPlaybooks.map { "playbooks/\($0).yaml" }
                + builtInLibrary.map { "playbooks/library/\($0).sh" }
        ),
        room("Playbooks", ["BuiltInPlaybooks", "ClusterModel", logging, yams]),
        room("Ports", ["ClusterModel", "Playbooks", "Reliability", "Rollout", logging]),

        // Adapters: one outside technology each.
        .systemLibrary(name: "CLibSSH2", pkgConfig: "libssh2", providers: [.apt(["libssh2-1-dev"])]),
        .systemLibrary(name: "CLibCrypto", pkgConfig: "libcrypto", providers: [.apt(["libssl-dev"])]),
        .systemLibrary(name: "CLibCurl", pkgConfig: "libcurl", providers: [.apt(["libcurl4-openssl-dev"])]),
        .systemLibrary(name: "CZlib", pkgConfig: "zlib", providers: [.apt(["zlib1g-dev"])]),
        .target(name: "CLastingCrypto", dependencies: ["CLibCrypto"]),
        room("LibCrypto", ["CLastingCrypto", "CLibCrypto"]),
        room("HTTP", ["CLastingCrypto", "CLibCurl", logging, systemPackage]),
        room("SSH", ["CLibSSH2", "LibCrypto", deque, logging, nioCore, nioPosix]),

        room("Terminal", ["ClusterModel", "Playbooks", "Ports", systemPackage, unixSignals]),
        room(
            "NodeAccess",
            ["BuiltInPlaybooks", "ClusterModel", "Playbooks", "Ports", "Rollout", "SSH", nioCore, nioPosix, subprocess]
        ),
        room("DockerEngine", ["HTTP", "Ports"]),
        room("Swarm", ["ClusterModel", "DockerEngine", "HTTP", "Ports"]),
        room("Compose", ["ClusterModel", "DockerEngine", "HTTP", "Ports"]),
        room("ECS", ["ClusterModel", "LibCrypto", "Ports"]),
        room("Etcd", ["BuiltInPlaybooks", "ClusterModel", "NodeAccess", "Ports", "SSH"]),
        room(
            "Looks",
            [
                "ClusterModel", "HTTP", "NodeAccess", "Playbooks", "Ports", "Reliability", "SSH", nioCore, nioPosix,
                subprocess, systemPackage,
            ]
        ),
        room("History", ["ClusterModel", "Ports", "Reliability", "Rollout", grdb]),
        room(
            "Kubernetes",
            [
                "CZlib", "ClusterModel", "HTTP", "LibCrypto", "Ports", "Releases", subprocess, systemPackage, yams,
            ]
        ),

        // Use cases.
        room("Execution", ["ClusterModel", "Planning", "Playbooks", "Ports", "Reliability", "Rollout"]),
        room("Doctor", ["ClusterModel", "Etcd", "NodeAccess", "Planning", "Ports", "Releases"]),
        room("Reporting", ["ClusterModel", "Planning", "Ports", "Reliability", "Rollout"]),
        room(
            "Rehearsal",
            [
                "ClusterModel", "Execution", "Planning", "Playbooks", "Ports", "Reliability", "Reporting", "Rollout",
                "Scheduling", heap,
            ]
        ),
        room(
            "Orders",
            [
                "ClusterModel", "Execution", "HTTP", "LibCrypto", "Looks", "Planning", "Playbooks", "Ports",
                "Reporting", "Rollout", subprocess, systemPackage,
            ]
        ),
        room(
            "Watching",
            ["ClusterModel", "History", "Looks", "NodeAccess", "Playbooks", "Ports", "Reliability"]
        ),
        room(
            "Records",
            [
                "ClusterModel", "Execution", "History", "LibCrypto", "Looks", "Planning", "Playbooks", "Ports",
                "Reliability", "Reporting", "Rollout", "Terminal",
            ]
        ),
        room(
            "Screens",
            [
                "ClusterModel", "Execution", "NodeAccess", "Planning", "Playbooks", "Ports", "Records", "Reliability",
                "Reporting", "Rollout", "SSH", "Terminal", unixSignals,
            ]
        ),
        room(
            "Serving",
            [
                "ClusterModel", "Execution", "History", "Planning", "Ports", "Records", "Reliability", "Reporting",
                "Rollout", "Screens", "Terminal", nioCore, nioPosix,
            ]
        ),
        room(
            "Campaigns",
            [
                "ClusterModel", "Etcd", "Execution", "HTTP", "History", "LibCrypto", "Looks", "NodeAccess", "Planning",
                "Playbooks", "Ports", "Records", "Reliability", "Reporting", "Rollout", "SSH", "Screens", "Serving",
                "Terminal", "Watching", nioCore, nioPosix, unixSignals,
            ]
        ),
        room(
            "Practice",
            ["ClusterModel", "Scheduling", deque, heap, nioCore, nioHTTP1, nioPosix, subprocess, systemPackage],
            embedded: ["hosts", "swarm", "tour", "waiting"].map { "Engines/\($0).sh" }
        ),

        // Edge.
        room(
            "EvenkeelCommands",
            [
                "Campaigns", "ClusterModel", "Compose", "DockerEngine", "Doctor", "ECS", "Execution", "HTTP", "History",
                "Kubernetes", "Looks", "NodeAccess", "Orders", "Planning", "Playbooks", "Ports", "Practice", "Records",
                "Rehearsal", "Reliability", "Reporting", "Rollout", "SSH", "Screens", "Serving", "Swarm", "Terminal",
                "Watching", argumentParser, nioPosix, unixSignals,
            ]
        ),
        .target(name: "COldGlibc"),
        .executableTarget(name: "evenkeel", dependencies: ["COldGlibc", "EvenkeelCommands"], swiftSettings: strict),

        // Tests, one target a room; the real components are in ConformanceTests.
        .testTarget(name: "ArchitectureTests", dependencies: ["TestSupport"], swiftSettings: strict),
        .testTarget(
            name: "FieldTests",
            dependencies: [
                "ClusterModel", "Kubernetes", "Planning", "Ports", "Practice", "Rehearsal", "Releases", "Reporting",
                "Rollout", "TestSupport",
            ],
            exclude: ["Golden"],
            swiftSettings: strict
        ),
        tests(of: "ClusterModel"),
        tests(of: "Rollout", ["ClusterModel", "Planning"]),
        tests(of: "Execution", ["ClusterModel", "Planning", "Playbooks", "Ports", "Rollout", "Rehearsal"]),
        tests(of: "History", ["ClusterModel", "Planning", "Ports", "Reliability", "Rollout", grdb]),
        tests(
            of: "Kubernetes",
            ["ClusterModel", "HTTP", "Ports", nioCore, nioHTTP1, nioPosix],
            data: ["Recordings", "Snapshots"]
        ),
        tests(of: "NodeAccess", ["ClusterModel", "Etcd", "Playbooks", "Ports", "Rollout", "SSH", nioCore, nioPosix]),
        tests(of: "Planning", ["Campaigns", "ClusterModel", "Playbooks"]),
        tests(of: "Playbooks", ["BuiltInPlaybooks", "ClusterModel", "Ports", yams], data: ["Problems"]),
        tests(of: "Practice", ["ClusterModel", "HTTP"], data: ["Recordings"]),
        tests(of: "Releases", ["ClusterModel"]),
        tests(of: "Rehearsal", ["ClusterModel", "Execution", "Planning", "Ports", "Rollout"]),
        tests(of: "Reliability", ["ClusterModel"]),
        tests(
            of: "Compose",
            ["ClusterModel", "DockerEngine", "Planning", "Ports", nioCore, nioHTTP1, nioPosix]
        ),
        tests(
            of: "ECS",
            [
                "ECSPractice", "ClusterModel", "Execution", "LibCrypto", "Planning", "Playbooks", "Ports", "Rehearsal",
                "Rollout",
            ]
        ),
        tests(of: "Swarm", ["ClusterModel", "DockerEngine", "HTTP", "Planning", "Ports"], data: ["Recordings"]),
        tests(of: "Watching", ["ClusterModel", "History", "Playbooks", "Ports", "Reliability"]),
        tests(of: "Reporting", ["ClusterModel", "Planning", "Ports", "Rollout"], data: ["Golden"]),
        .testTarget(
            name: "EvenkeelCommandsTests",
            dependencies: [
                "Campaigns", "ClusterModel", "ECSPractice", "Etcd", "EvenkeelCommands", "Execution", "History",
                "Kubernetes", "Looks", "NodeAccess", "Playbooks", "Planning", "Ports", "Practice", "Records",
                "Reliability", "Reporting", "Rollout", "SSH", "Screens", "Serving", "Terminal", "TestSupport",
                "evenkeel",
                argumentParser, grdb, nioCore, nioHTTP1, nioPosix, subprocess, systemPackage, yams,
            ],
            exclude: ["Field", "Golden", "Snapshots"],
            swiftSettings: strict
        ),
        tests(of: "Doctor", ["ClusterModel", "Etcd", "NodeAccess", "Planning", "Ports"]),
        tests(of: "Etcd", ["ClusterModel"]),
        tests(of: "HTTP", ["LibCrypto", nioCore, nioHTTP1, nioPosix]),
        tests(of: "LibCrypto"),
        tests(of: "Looks"),
        tests(of: "Orders", ["ClusterModel", "Execution", "Ports", subprocess]),
        tests(
            of: "Screens",
            ["ClusterModel", "Execution", "Planning", "Ports", "Records", "Rollout", "Terminal"],
            data: ["Golden"]
        ),
        tests(of: "Serving", ["ClusterModel", "Execution", "Ports", "Terminal", nioCore]),
        tests(of: "Terminal", ["ClusterModel", "Ports"]),
        tests(of: "SSH", ["LibCrypto", nioCore, nioPosix], data: ["Data"]),
        .executableTarget(
            name: "Benchmarks",
            dependencies: [
                "ClusterModel", "Execution", "History", "Kubernetes", "Planning", "Playbooks", "Ports", "Practice",
                "Reliability", "Reporting", "Rollout", "SSH", "TestSupport", "Rehearsal", heap, nioCore, nioPosix,
                subprocess, systemPackage,
            ],
            path: "Tests/Benchmarks",
            exclude: ["Data", "ssh-floor.c"],
            swiftSettings: strict
        ),
        .target(
            name: "TestSupport",
            dependencies: ["ClusterModel", "Ports", nioCore, nioHTTP1, nioPosix],
            path: "Tests/Support",
            swiftSettings: strict
        ),
        .target(
            name: "ECSPractice",
            dependencies: ["ClusterModel", "ECS"],
            path: "Tests/ECSPractice",
            swiftSettings: strict
        ),
        .target(
            name: "CampaignScripts",
            dependencies: ["TestSupport"],
            path: "Tests/CampaignScripts",
            swiftSettings: strict
        ),
        .testTarget(
            name: "ContractTests",
            dependencies: [
                "CampaignScripts", "ClusterModel", "Execution", "HTTP", "History", "Kubernetes", "Orders", "Planning",
                "Playbooks", "Ports", "Practice", "Rehearsal", "Reliability", "Reporting", "Rollout", "TestSupport",
                "Watching",
            ],
            swiftSettings: strict
        ),
        .testTarget(
            name: "ConformanceTests",
            dependencies: ["CampaignScripts", "TestSupport", "evenkeel", nioCore, nioHTTP1, nioPosix],
            swiftSettings: strict
        ),
    ],
    swiftLanguageModes: [.v6]
)
