import BackendAPI
import ClusterModel
import Synchronization

/// Remembers which requests the API server has allowed, to distinguish a temporary 401 or 403 from a permanent one.
///
/// A starting API server knows no RBAC roles for some seconds, and answers 403. Its authentication might also fail for
/// a moment.
final class TransientAuthErrorDetector: Sendable {
    private struct MutexProtectedState {
        /// Whether the server last allowed each kind of request, such as "list pods". The empty key records whether it
        /// accepted the user's credentials.
        var wasAllowed: [String: Bool] = [:]
        /// When the server began answering 401 or 403, by kind of request, such as "list pods". These denials might
        /// still be temporary.
        var deniedSince: [String: Instant] = [:]
        /// The last time when the server was unavailable.
        var lastUnavailable: Instant?
    }

    private let state = Mutex(MutexProtectedState())

    /// The maximum time that a restarted API server needs to load all RBAC roles.
    private static let startupTime: Duration = .seconds(120)
    /// How long a 401 or 403 may count as temporary. After this time, the denial counts as permanent.
    private static let denialGracePeriod: Duration = .seconds(60)

    func recordUnavailable(at now: Instant) { state.withLock { $0.lastUnavailable = now } }

    func recordAllowed(_ purpose: String) {
        state.withLock { record in
            for key in [purpose, ""] {
                record.wasAllowed[key] = true
                record.deniedSince[key] = nil
            }
        }
    }

    func hasVerdict(on purpose: String?) -> Bool { state.withLock { $0.wasAllowed[purpose ?? ""] != nil } }

    /// Records that the API server has denied this kind of request although the server was ready. So the denial is
    /// permanent.
    func recordDenied(_ purpose: String?) { state.withLock { $0.wasAllowed[purpose ?? ""] = false } }

    /// True if a request that got a 401 or 403 might succeed on a retry.
    ///
    /// - Parameter purpose: the kind of request, such as "list pods". Nil for a 401, which affects all requests.
    func isDenialTemporary(_ purpose: String?, at now: Instant) -> Bool {
        state.withLock { record in
            let isRecent = record.lastUnavailable.map { now < $0 + Self.startupTime } ?? false
            let key = purpose ?? ""
            let began = record.deniedSince[key] ?? now
            if record.wasAllowed[key] ?? isRecent, now < began + Self.denialGracePeriod {
                record.deniedSince[key] = began
                // The server allowed this request before, and denies it now. Assume that the server has restarted. A
                // load balancer can hide all other signs of a restart.
                if record.wasAllowed[key] == true { record.lastUnavailable = now }
                return true
            }
            record.deniedSince[key] = nil
            record.wasAllowed[key] = false
            return false
        }
    }
}

extension APITransport.Response {
    /// True if the user was authenticated and authorized. Nil if the response does not show that.
    var isAllowed: Bool? {
        switch status {
        case 401: false
        case 403: APIStatus(self).isForbidden ? false : nil
        case 429, 500...: nil
        default: true
        }
    }

    /// The permission that this denied request lacks, such as "list pods". Nil for a 401, where the server does not
    /// authenticate the user at all.
    func permission(for request: APITransport.Request) -> String? { status == 401 ? nil : request.purpose }

    /// Records whether the request was allowed.
    ///
    /// - Throws: `RequestFailure` if the denial might be temporary.
    func recordAccess(
        _ request: APITransport.Request,
        in record: TransientAuthErrorDetector,
        at server: String,
        _ now: Instant
    ) throws {
        if [502, 503, 504].contains(status) { record.recordUnavailable(at: now) }
        guard let isAllowed else { return }
        if isAllowed { return record.recordAllowed(request.purpose) }
        guard record.isDenialTemporary(permission(for: request), at: now) else { return }
        let line =
            "\(server) returned \(status) for \u{201C}\(request.purpose)\u{201D}; the API server may still be "
            + "starting and may not have loaded its users and roles yet"
        throw RequestFailure(error: .unreachable(line), isRetryable: true, isTemporaryDenial: true)
    }
}
