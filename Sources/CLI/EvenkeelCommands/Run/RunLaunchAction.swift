import Execution

/// Which run is carried out, and to which end.
enum RunLaunchAction: Sendable {
    /// The plan of this file: a new run, or the one that it began before.
    case execute(LoadedPlan)
    /// The last run, from where it stopped.
    case resume
    /// The campaign that another machine has begun, as it lies in the cluster.
    case takeOver(TakeoverApproval)
    /// The last run, to give it up.
    case abort
    /// The run that lies in the cluster, to give it up.
    case abortFromCluster(TakeoverApproval)

    /// Who says that the playbook of the cluster's copy may run; nil where the run is this machine's own.
    var approval: TakeoverApproval? {
        switch self {
        case .takeOver(let approval), .abortFromCluster(let approval): approval
        case .execute, .resume, .abort: nil
        }
    }

    var takesOver: Bool { approval != nil }
    var abortsRuns: Bool {
        switch self {
        case .abort, .abortFromCluster: true
        case .execute, .resume, .takeOver: false
        }
    }

    /// A run must have been recorded here before.
    var needsRecord: Bool {
        switch self {
        case .execute, .takeOver, .abortFromCluster: false
        case .resume, .abort: true
        }
    }
}
