import BackendAPI
import ClusterModel

/// Checks that every workload can still create pods after a rollback. The older API server might reject a pod that uses
/// a newer feature. That pod would not come back after a drain.
enum PodCreationDryRunCheck {
    /// Runs the check and prints the result.
    static func runAndPrint(_ backend: any ClusterBackend) async throws {
        guard let api = backend.podAdmission else { return }
        do {
            let trial = try await api.dryRunNextPods(of: nil)
            Console.printNote("evenkeel: \(text(trial))")
        } catch let error as ClusterAPIError {
            Console.printNote("evenkeel: could not check whether all workloads can still create pods: \(error)")
        }
    }

    private static func text(_ trial: PodAdmission) -> String {
        if trial.rejectionReasons.isEmpty {
            return "pod creation still works (\(trial.answeredCount.counted("workload")) checked)"
        }
        let lines = trial.rejectionReasons.sorted { $0.key < $1.key }.map { "  \($0.key): \($0.value)" }
        return
            "\(trial.rejectionReasons.count) of \(trial.answeredCount.counted("workload")) cannot create pods on this "
            + "Kubernetes version. Fix the following before you drain a node:\n" + lines.joined(separator: "\n")
    }
}
