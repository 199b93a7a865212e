import Foundation

/// The playbooks of the demo, and their results. Their steps run on this computer, and change only files in the folder.
extension DemoTemporaryDirectory {
    package func writePlaybooks() throws {
        try write(upgradePlaybook, to: "upgrade.yaml")
        try write(badPatchPlaybook, to: "patch.yaml")
    }

    /// The nodes that have got the bad patch.
    var patchedNodes: [String] { lines(of: "patched") }
    var undoneNodes: [String] { lines(of: "undone") }

    private func lines(of name: String) -> [String] {
        String(decoding: FileManager.default.contents(atPath: path(name)) ?? Data(), as: UTF8.self).split(
            separator: "\n"
        ).map(String.init)
    }

    /// Returns the version that the playbook has installed so far on each node of the demo.
    func installedVersions() -> [String: String] {
        let folder = path("machines")
        let names = (try? FileManager.default.contentsOfDirectory(atPath: folder)) ?? []
        return names.reduce(into: [:]) { versions, name in
            guard let data = FileManager.default.contents(atPath: folder + "/" + name) else { return }
            let text = String(decoding: data, as: UTF8.self).trimmingCharacters(in: .whitespacesAndNewlines)
            if !text.isEmpty { versions[name] = text }
        }
    }

    /// The second worker is the slow one, because the first goes alone.
    private var upgradePlaybook: String {
        let machines = path("machines")
        return """
            name: upgrade
            description: What an upgrade would do, on machines that only pretend.
            inputs:
              SNAPSHOT_DIR: {default: none, description: the simulated cluster has no etcd to back up}
            steps:
              - name: install kubelet
                check: grep -qx "$TARGET_VERSION" "\(machines)/$NODE"
                run: |
                  cd "\(root)"
                  if [ "${NODE%-*}" = worker ] && ! mkdir first 2>/dev/null && mkdir second 2>/dev/null; then
                    echo "$NODE" > meanwhile
                    sleep 25
                    mv meanwhile slow
                  else
                    sleep 1
                    [ ! -e meanwhile ] || echo "$NODE" >> meanwhile
                  fi
                  echo "$TARGET_VERSION" > "\(machines)/$NODE"
                verify: test -s "\(machines)/$NODE"
                timeout: 1m
                become: false

            """
    }

    private var badPatchPlaybook: String {
        """
        name: patch
        steps:
          - name: install patch
            run: |
              echo "$NODE" >> "\(path("patched"))"
              until [ -e "\(root)/broken-$NODE" ]; do sleep 1; done
            undo: echo "$NODE" >> "\(path("undone"))"
            timeout: 1m
            become: false

        """
    }

    /// Throws unless the bad patch has reached exactly one node.
    private func onlyPatchedNode() throws -> String {
        let patched = patchedNodes
        guard patched.count == 1 else {
            throw DemoError(
                "the demo did not go as expected: the bad patch reached \(patched.count) nodes instead of one"
            )
        }
        return patched[0]
    }

    /// Says what the machines have seen in both runs.
    package func summary() throws -> String {
        let slow = lines(of: "slow")
        guard let slowNode = slow.first else {
            throw DemoError("the demo did not go as expected: the simulated slowdown did not occur on any node")
        }
        return """
            Demo summary:
              Upgrade: \(slowNode) was slow, but the run kept going and upgraded \(slow.count - 1) of the other nodes \
            in the meantime.
              Bad patch: the run halted at \(try onlyPatchedNode()) and kept pods off that node until the patch was \
            undone.
              No PodDisruptionBudget was violated in either run.
            To try it yourself:  evenkeel demo --stay
            """
    }

    /// Checks the report of the last run. Throws if a PDB was violated.
    ///
    /// - Parameter returned: how many nodes must be back in service. Nil for a run that has halted.
    package func verifyReport(returned: Int?) throws {
        struct ReportExcerpt: Decodable {
            struct NodeAndDisruptionTotals: Decodable {
                var nodes: Int
                var returned: Int
                var secondsBelowBudget: Double
            }
            var totals: NodeAndDisruptionTotals
        }
        let data = try Data(contentsOf: URL(fileURLWithPath: path("report.json")))
        let totals = try JSONDecoder().decode(ReportExcerpt.self, from: data).totals
        guard returned == nil || totals.returned == returned, totals.secondsBelowBudget == 0 else {
            throw DemoError(
                "the demo did not go as expected: \(totals.returned) of \(totals.nodes) nodes returned to service, "
                    + "and workloads were below their PDB for \(totals.secondsBelowBudget) s"
            )
        }
    }
}
