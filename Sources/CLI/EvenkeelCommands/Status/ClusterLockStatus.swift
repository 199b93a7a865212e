import BackendAPI

/// The output of `evenkeel lock`: who holds Evenkeel's lock on the cluster, if the lock is held.
struct ClusterLockStatus: Encodable {
    var apiVersion = "evenkeel/v1"
    var kind = "Lock"
    var holder: String?
    var acquired: String?
    var renewed: String?
    var expires: String?
    var isExpired: Bool?

    init(_ lock: ClusterRunLock?) {
        holder = lock?.holder
        acquired = lock?.acquired.map { "\($0)" }
        renewed = lock?.renewed.map { "\($0)" }
        expires = lock?.expires.map { "\($0)" }
        isExpired = lock?.isExpired
    }

    /// The state of the lock as a sentence.
    var text: String {
        guard let holder else { return "no run is active on this cluster" }
        let since = acquired.map { " since \($0)" } ?? ""
        if isExpired == true {
            let end = expires ?? "an unknown time"
            return
                "the cluster lock, held by \(holder)\(since), expired at \(end); the next run can acquire it"
        }
        return
            "\(holder) \(since.isEmpty ? "holds" : "has held") the cluster lock\(since)\(expires.map { "; the lock expires at \($0) unless renewed" } ?? "")"
    }
}
