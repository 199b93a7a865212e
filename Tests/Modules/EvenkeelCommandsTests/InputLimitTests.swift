import Foundation
import TestSupport
import Testing

/// Tests that huge and endless input is refused with one line, by a program that may use only 1 GB of memory.
struct InputLimitTests {
    private static let sparse = "truncate -s 5G big"
    /// Makes a gzip file that begins with `$start`, and unpacks to more than the memory.
    private static let packed = """
        head -c 20M /dev/zero | gzip -1 >part; { printf "$start" | gzip; for i in $(seq 60); do cat part; done; } >big
        """

    @Test(arguments: [
        (sparse, "\"$0\" plan show big", "big: exceeds the size limit of 4 GiB"),
        (sparse, "\"$0\" plan maintenance --snapshot big", "big contains no Kubernetes objects"),
        (sparse, "\"$0\" doctor --kubeconfig big", "big: exceeds the size limit of 64 MiB"),
        (sparse, "\"$0\" order show big", "big: exceeds the size limit of 256 MiB"),
        ("true", "\"$0\" plan show /dev/zero", "/dev/zero: needs at least"),
        ("true", "\"$0\" plan maintenance --snapshot /dev/zero", "/dev/zero contains no Kubernetes objects"),
        ("true", "yes '{}' 2>/dev/null | \"$0\" plan maintenance --snapshot -", "standard input: needs at least"),
        (
            "echo 'kind: List' >big; truncate -s 100M big", "\"$0\" plan maintenance --snapshot big",
            "big: needs at least"
        ),
        ("start='{'; " + packed, "\"$0\" plan maintenance --snapshot big", "big: needs at least"),
        ("start=''; " + packed, "\"$0\" plan maintenance --snapshot big", "big contains no Kubernetes objects"),
        ("start=''; " + packed, "\"$0\" history import big --state-dir s", "big is not a text file"),
    ])
    func `input past a limit is refused in one line`(setUp: String, command: String, message: String) async throws {
        try await ScratchFolder.with { scratch in
            let result = try await scratch.tool.shell("\(setUp)\nulimit -v 1000000\n\(command)")
            result.ends(.exited(1)).complains(message)
        }
    }
}
