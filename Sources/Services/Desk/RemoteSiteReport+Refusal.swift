package import ClusterModel
import Operations
package import Orders
package import PlanModel
import Support

extension RemoteSiteReport {
    /// An agent that reports no rules takes nothing but a `renew` for its site alone.
    package func refusalOfOlderAgent(_ order: WorkOrder) -> LocalizableMessage? {
        guard rules == nil, order.apiVersion != "evenkeel/v1" || order.action != .renew else { return nil }
        return """
            the site's agent is too old for this order. Upgrade the agent first by sending a separate order with \
            `--action renew`
            """
    }

    /// Returns why the site of this report would refuse an order. Nil if the report shows no reason.
    ///
    /// - Parameters:
    ///   - order: the part of the order that the site sees.
    ///   - keys: the fingerprints of the keys whose signatures match the order's text.
    func refusal(of order: WorkOrder, signedWith keys: Set<String>, now: Instant) -> LocalizableMessage? {
        if let refusal = refusalOfOlderAgent(order) { return refusal }
        if keys.isEmpty {
            return "none of the order's signatures matches its content. Recreate the order and sign it again"
        }
        if let rules, rules.signerCount(of: keys) < rules.approvals {
            return
                "the order has only \(rules.signerCount(of: keys)) of \(rules.approvals) required signatures from the site's allowed signers"
        }
        do {
            let context = WorkOrder.ValidationContext(
                lastSerial: serial,
                cluster: identity,
                now: max(now, order.notBefore ?? now),
                latestSeenTime: now
            )
            try order.validate(context)
        } catch { return error.message }
        // The site decides on the other limits of a staged order in its dry run.
        guard order.staged == nil else { return nil }
        if rules?.allowsOperatorSteps == false, tryOrLog({ try order.hasOperatorSteps }) == true {
            return "this order runs steps on the agent's host, so the site must set `allowOperatorSteps: true`"
        }
        return tryOrLog { try limits?.refusal(of: order) }.flatMap(\.self)
    }
}

extension WorkOrder {
    /// All playbooks that the order runs.
    ///
    /// - Parameter file: the order's name in errors.
    package func playbooks(named file: String) throws -> [PlaybookStoredInPlan] {
        try standing?.playbooks(named: file) ?? [runPlaybook()].compactMap(\.self)
    }

    package var hasOperatorSteps: Bool {
        get throws { try playbooks(named: "the order").contains { $0.operatorStepWarning != nil } }
    }
}
