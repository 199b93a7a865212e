import Foundation
import TestSupport
import Testing

struct SnapshotRetentionTests {
    @Test(arguments: [("$n", [4, 5, 6, 7, 8]), ("same", [1, 2, 3, 4, 5, 6, 7, 8])])
    func `the last five etcd snapshots stay, with those of the run and of other machines`(
        run: String,
        kept: [Int]
    )
        async throws
    {
        try await ScratchFolder.with { scratch in
            try scratch.write("", to: "saved/etcd-other-0.db")
            try await scratch.shell(
                """
                set -e; . \(Project.file("playbooks/library/etcd.sh").path)
                for n in 1 2 3 4 5 6 7 8 8; do
                    RUN_ID=run-\(run); touch saved/etcd-$RUN_ID-$n.db; keep_last_snapshots saved/etcd-$RUN_ID-$n.db
                done
                """
            )
            let numbers = try scratch.names(in: "saved").compactMap {
                $0.firstMatch(of: /-(\d)\.db/).flatMap { Int($0.1) }
            }
            #expect(numbers.sorted() == [0] + kept)
        }
    }
}
