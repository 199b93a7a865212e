import ClusterModel
import PlanModel

/// The merged results of the preflight checks that have run. Blocking findings that the user has accepted are already
/// turned into warnings.
struct PreflightReport {
    /// The nodes that need maintenance, including the blocked ones.
    private(set) var nodes: [Int]
    private(set) var findings: [Finding] = []
    /// The nodes that cannot be drained, because they have a blocking finding that the user has not accepted.
    private(set) var blockedNodes: Set<Int> = []
    /// Pods that fit on no other node, and may stay Pending until their own node is back.
    private(set) var podsWaitingForNode: Set<Int> = []
    /// Pods for which a finding already explains why they are unschedulable.
    private(set) var unschedulablePods: Set<Int> = []
    private(set) var usedWaivers: Set<Waiver> = []

    init(nodes: [Int]) { self.nodes = nodes }

    var drainableNodes: [Int] { nodes.filter { !blockedNodes.contains($0) } }

    mutating func merge(_ result: PreflightCheckResult, in context: PreflightContext) {
        if !result.podsWithExplainedOutage.isEmpty {
            findings.removeAll {
                $0.rule == .singleReplica && $0.pod.map(result.podsWithExplainedOutage.contains) ?? false
            }
        }
        findings += result.findings.map { $0.withOutageDetails(in: context.cluster) }
        for obstacle in result.obstacles { add(obstacle, in: context) }
        for outage in result.waivedOutages { add(outage) }
        blockedNodes.formUnion(result.blockedNodes)
        if !result.ignoredNodes.isEmpty { nodes.removeAll(where: result.ignoredNodes.contains) }
        podsWaitingForNode.formUnion(result.podsWaitingForNode)
        usedWaivers.formUnion(result.usedWaivers)
    }

    /// Removes all nodes except `plannedNodes` from the report. Also removes the warnings about draining the removed
    /// nodes, because those drains do not happen.
    mutating func keepOnly(plannedNodes: Set<Int>, in context: PreflightContext) {
        findings = findings.keepingSideEffects(onlyOn: Set(plannedNodes.map(context.nodeName)))
        nodes.removeAll { !plannedNodes.contains($0) }
    }

    /// Records a problem that blocks a node. If the user has accepted the problem with a waiver, records only a warning
    /// and does not block the node.
    private mutating func add(_ obstacle: DrainObstacle, in context: PreflightContext) {
        let (rule, node) = (obstacle.rule, context.nodeName(obstacle.node))
        let podSubjects = obstacle.pod.map { context.cluster.pod($0)?.waiverSubjects ?? ["\($0)"] }
        let subjects = obstacle.subjects ?? podSubjects ?? [obstacle.budget?.description ?? node]
        var finding = Finding(
            rule: rule,
            severity: .obstacle,
            node: node,
            pod: obstacle.pod,
            budget: obstacle.budget,
            subject: rule.isWaivable && context.acceptsWaivers(for: rule) ? subjects.first : nil,
            fact: obstacle.fact,
            message: obstacle.message,
            fix: obstacle.fix
        )
        if let waiver = context.waiver(for: rule, subjects: subjects) {
            usedWaivers.insert(waiver)
            finding.severity = .warning
            // The user has not written the waiver for an own cordon, so the text does not mention it.
            finding.problem =
                waiver.cordonOwner == nil
                ? "\(finding.problem); waived until \(waiver.until): \(waiver.reason)"
                : """
                \(finding.problem) (the plan's author), so the node is included in the plan and stays cordoned \
                afterward
                """
        } else {
            finding.waiverLosesMajority = obstacle.waiverLosesMajority
            blockedNodes.insert(obstacle.node)
        }
        findings.append(finding)
        if let pod = obstacle.unschedulablePod { unschedulablePods.insert(pod) }
    }

    private mutating func add(_ outage: PreflightCheckResult.WaivedOutage) {
        for index in findings.indices
        where findings[index].pod == outage.pod && findings[index].severity == .warning && findings[index].outage == nil
            && ActiveWaivers.placementRules.contains(findings[index].rule)
        {
            findings[index].workload = outage.workload
            findings[index].outage = outage.duration
        }
    }
}
