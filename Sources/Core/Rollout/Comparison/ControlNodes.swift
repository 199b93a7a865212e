package import ClusterModel
import PlanModel

/// Chooses the nodes from which a maintained node is tested.
package enum ControlNodes {
    /// Returns the Ready nodes on which no step is unfinished. Those come first that will stay so for the longest time:
    /// the last untouched node of the plan, and the nodes that are back. The nodes outside the plan come last.
    package static func nodesInService(except name: String, in run: RunView) -> [Node] {
        guard let cluster = run.cluster else { return [] }
        let planned = run.spec.waves.flatMap(\.nodes)
        let back = planned.filter(run.isBackInService)
        let untouched = planned.reversed().filter {
            run.nodes[$0]?.isUntouched == true && !run.isBackInService($0)
        }
        // A node with the same role has the same ports and the same firewall.
        let servers = cluster.snapshot.controlPlane.members
        let outside = cluster.nodes.map(\.name).filter { run.nodes[$0] == nil }
        let alike = outside.filter { (servers[$0] == nil) == (servers[name] == nil) }
        let finished = planned.filter { [.returned, .recovered].contains(run.nodes[$0]?.phase) }
        var seen: Set = [name]
        let last: [String] = untouched.first.map { [$0] } ?? []
        return [last, back, untouched, finished, alike, outside].joined().filter { seen.insert($0).inserted }
            .compactMap(cluster.node).filter { $0.ready && !$0.isWindows && !$0.isVirtual }
    }

    /// Like ``nodesInService(except:in:)``, but the first node changes after each ten nodes of the plan. MySQL blocks an
    /// address after 100 connections without a login, so no node may make the control tests for a whole run.
    package static func controls(for name: String, in run: RunView) -> [Node] {
        var nodes = nodesInService(except: name, in: run)
        let planned = run.spec.waves.flatMap(\.nodes)
        let inService = Set(nodes.map(\.name))
        let untouched = planned.filter {
            inService.contains($0) && run.nodes[$0]?.isUntouched == true && !run.isBackInService($0)
        }
        // The earlier half might be drained during the test.
        let late = Array(untouched.reversed().prefix((untouched.count + 1) / 2))
        guard !late.isEmpty, let position = planned.firstIndex(of: name),
            let index = nodes.firstIndex(where: { $0.name == late[position / 10 % late.count] })
        else { return nodes }
        nodes.insert(nodes.remove(at: index), at: 0)
        return nodes
    }

    /// The nodes that can open connections now, those without maintenance first.
    package static func sources(except node: String?, in run: RunView) -> [Node] {
        let all = (run.recorded.baseline?.sources ?? []).compactMap { run.cluster?.node($0) }
            .filter { $0.ready && $0.name != node }
        return all.filter {
            run.nodes[$0.name]?.isUntouched != false && !run.isBackInService($0.name)
        }
            + all.filter { run.isBackInService($0.name) }
    }

    /// The sources that have reached the pod's workload before. A NetworkPolicy might keep the others out.
    package static func sources(for pod: Pod, except node: String, in run: RunView) -> [Node] {
        let limited = pod.workload.flatMap { run.recorded.baseline?.limitedSources?[$0] }
        return sources(except: node, in: run).filter { limited?.contains($0.name) ?? true }
    }
}
