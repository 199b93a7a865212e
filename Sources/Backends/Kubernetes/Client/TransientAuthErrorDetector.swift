import BackendAPI
import ClusterModel
import Synchronization

/// What the server has let this client do, by which it tells a refusal that passes from one that lasts.
///
/// An API server that starts knows no roles for some seconds, and answers 403 to all whose rights come from them. Its
/// authentication may fail for a moment, too.
final class TransientAuthErrorDetector: Sendable {
    private struct State {
        /// The last word on each purpose; none where there was no answer yet. That on who asks stands under the empty one.
        var verdicts: [String: Bool] = [:]
        /// Since when there have been refusals without a last word.
        var deniedSince: [String: Instant] = [:]
        /// When the server was of no use last.
        var lastUnavailable: Instant?
    }

    private let state = Mutex(State())

    /// How long a server that has started may take until it knows all roles.
    private static let startupTime: Duration = .seconds(120)
    /// How long a refusal is taken for one that passes.
    private static let denialGracePeriod: Duration = .seconds(60)

    func recordUnavailable(at now: Instant) { state.withLock { $0.lastUnavailable = now } }

    func recordAllowed(_ purpose: String) {
        state.withLock { record in
            for key in [purpose, ""] {
                record.verdicts[key] = true
                record.deniedSince[key] = nil
            }
        }
    }

    func hasVerdict(on purpose: String?) -> Bool { state.withLock { $0.verdicts[purpose ?? ""] != nil } }

    /// A server that is ready has refused this.
    func recordDenied(_ purpose: String?) { state.withLock { $0.verdicts[purpose ?? ""] = false } }

    /// - Parameter purpose: nil where the server does not know who asks, and so refuses everything.
    /// - Returns: whether the same request may do better a little later.
    func isDenialTemporary(_ purpose: String?, at now: Instant) -> Bool {
        state.withLock { record in
            let isRecent = record.lastUnavailable.map { now < $0 + Self.startupTime } ?? false
            let key = purpose ?? ""
            let began = record.deniedSince[key] ?? now
            if record.verdicts[key] ?? isRecent, now < began + Self.denialGracePeriod {
                record.deniedSince[key] = began
                // Behind a load balancer, this refusal can be the only sign that a server has restarted.
                if record.verdicts[key] == true { record.lastUnavailable = now }
                return true
            }
            record.deniedSince[key] = nil
            record.verdicts[key] = false
            return false
        }
    }
}

extension APITransport.Response {
    /// Whether who asks was let in, and may do this; nil where the answer does not tell.
    var isAllowed: Bool? {
        switch status {
        case 401: false
        case 403: APIStatus(self).isForbidden ? false : nil
        case 429, 500...: nil
        default: true
        }
    }

    /// The right that a refusal is about; nil if the server does not accept the user at all.
    func permission(for request: APITransport.Request) -> String? { status == 401 ? nil : request.purpose }

    /// Takes the answer down.
    ///
    /// - Throws: `Setback` for a refusal that may pass.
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
            "\(server): \(status) for \u{201C}\(request.purpose)\u{201D}: the API server may be starting, and refuses "
            + "requests until it has loaded its users and roles"
        throw RequestFailure(error: .unreachable(line), isRetryable: true, isTemporaryDenial: true)
    }
}
