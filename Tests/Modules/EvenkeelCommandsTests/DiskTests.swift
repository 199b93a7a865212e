import Foundation
import Simulation
import Subprocess
import TestSupport
import Testing

extension RunFeatureTests {
    /// Runs the real program on real disks that fill up or fail.
    struct DiskTests {
        /// True if this process can mount file systems. Root in a container may lack `CAP_SYS_ADMIN`, bit 21 of the
        /// effective capabilities.
        static let canMount: Bool = {
            let status = (try? String(contentsOfFile: "/proc/self/status", encoding: .utf8)) ?? ""
            let line = status.split(separator: "\n").first { $0.hasPrefix("CapEff:") }
            let bits = line.flatMap { UInt64($0.dropFirst(7).filter { !$0.isWhitespace }, radix: 16) } ?? 0
            return bits & (1 << 21) != 0 && FileManager.default.fileExists(atPath: "/dev/loop-control")
        }()

        enum DiskFault: CaseIterable, Sendable {
            /// Another file uses all free space.
            case full
            /// The file system detects a disk error and becomes read-only.
            case readOnly
        }

        @Test(
            .enabled(if: canMount, "they need root and loop devices"),
            arguments: TestThoroughness.cases(1, among: DiskFault.allCases)
        )
        func `The disk is full or read-only`(fault: DiskFault) async throws {
            try await SSHClusterFixture.planned(isBystanderCordoned: true) { site in
                try await LoopbackDisk.with(site.scratch, at: "state") { disk in
                    var shown: [String] = []
                    var isBroken = false
                    let failed = try await site.tool.run(["run", "plan.json", "--verbose"]) { line in
                        if !isBroken, line.contains("worker-") { shown.append(line) }
                        guard !isBroken, line.contains("drained") else { return false }
                        isBroken = true
                        try await disk.inject(fault)
                        return false
                    }
                    let last = try #require(failed.errorLines.last)
                    switch fault {
                    // The space reserved for the journal holds the remaining events, so the run finishes or halts
                    // normally.
                    case .full: #expect([.exited(0), .exited(4)].contains(failed.status), "\(failed.errors)")
                    case .readOnly:
                        failed.ends(.exited(1))
                        #expect(
                            last.contains("journal.sqlite") && last.contains("check the free disk space"),
                            "\(last)"
                        )
                    }
                    for node in await site.cordoned() where node != SSHClusterFixture.bystander {
                        #expect(last.contains(node), "\(node) is cordoned, and nobody says so: \(last)")
                    }
                    try await disk.recover()
                    // Every event that was printed before the fault must be in the journal.
                    let run = try #require(try await site.status().at("run").string)
                    let history = try await site.run("history show \(run)")
                    for line in shown { history.prints(line.split(separator: " ").suffix(2).joined(separator: " ")) }
                    if failed.status != .exited(0) { try await site.run("resume") }
                    await site.expectDoneOnce()
                }
            }
        }

        @Test(.enabled(if: canMount, "they need root and loop devices"))
        func `a state folder that cannot be written is refused before anything is done`() async throws {
            try await SSHClusterFixture.planned { site in
                try await LoopbackDisk.with(site.scratch, at: "state") { disk in
                    try await disk.inject(.readOnly)
                    try await site.run("run plan.json --quiet", exits: 1).complains("/state")
                    await site.expectMaintained([])
                    try await disk.recover()
                    try await site.finish("run plan.json")
                }
            }
        }
    }
}

/// A small ext4 file system on a loop device.
private struct LoopbackDisk {
    private let scratch: ScratchFolder
    private let folder: String

    static func with(
        _ scratch: ScratchFolder,
        at name: String,
        _ body: (LoopbackDisk) async throws -> Void
    ) async throws {
        let disk = LoopbackDisk(scratch: scratch, folder: try scratch.makeFolder(name).folder)
        // Real disks have blocks of 4 KiB. SQLite crashes on a full disk with smaller ones.
        try await disk.shell("truncate -s 16M disk.img && mkfs.ext4 -q -F -b 4096 -m 0 disk.img")
        try await disk.mount()
        do { try await body(disk) } catch {
            try? await disk.shell("umount \"$0\"")
            throw error
        }
        try await disk.shell("umount \"$0\"")
    }

    private func mount() async throws { try await shell("mount -o loop,errors=remount-ro disk.img \"$0\"") }

    func inject(_ fault: RunFeatureTests.DiskTests.DiskFault) async throws {
        switch fault {
        case .full: try await shell("dd if=/dev/zero of=\"$0/others\" bs=4k status=none 2>/dev/null || true")
        // Trigger a file system error, which the kernel treats like an unreadable block.
        case .readOnly:
            try await shell("echo 1 >\"/sys/fs/ext4/$(basename \"$(findmnt -no SOURCE \"$0\")\")/trigger_fs_error\"")
        }
    }

    /// Frees the space or repairs the disk.
    ///
    /// Mounts a copy of the image. Servers of other tests may keep the old one in use in their own mount namespaces,
    /// and then it stays broken.
    func recover() async throws {
        try await shell("rm -f \"$0/others\" 2>/dev/null; sync -f \"$0\"; umount \"$0\"")
        try await shell("cp disk.img copy.img && mv copy.img disk.img")
        try await shell("fsck.ext4 -p disk.img >/dev/null || test $? -lt 4")
        try await mount()
    }

    /// Runs a shell command in the test folder. `$0` is the mount point.
    private func shell(_ script: String) async throws {
        let tool = EvenkeelProcess(
            folder: scratch.folder,
            variables: ["PATH": "/usr/sbin:/usr/bin"],
            program: "/bin/sh"
        )
        let result = try await tool.run(["-c", script, folder])
        try #require(result.status == .exited(0), result.transcript)
    }
}
