package import ClusterModel
import PlanModel

extension Plan {
    /// Each obstacle with its fix, for a person who does not see the plan.
    package var obstacleTexts: [LocalizableMessage] {
        obstacles.map { obstacle in
            let node = obstacle.node.flatMap { obstacle.message.contains($0) ? nil : "\($0): " } ?? ""
            return "\(node)\(obstacle.problem). Fix: \(obstacle.advice)"
        }
    }
}
