import BackendAPI
import Support

/// The Status object that the Kubernetes API returns with an error.
struct APIStatus: Sendable {
    var code = 0
    var reason = ""
    var message = ""
    /// The kind of object that the error is about: `details.kind`.
    var objectKind = ""
    var causes: [Cause] = []
    /// The delay from the `Retry-After` header, or else from `details.retryAfterSeconds`.
    var retryAfter: Duration?
    /// True if the body was a Status object. Proxies and overloaded servers send other bodies.
    var isStatus = false

    struct Cause: Hashable, Sendable {
        var reason: String
        var message: String
    }

    init(_ answer: APITransport.Response) {
        tryOrLog {
            try answer.bytes.withUnsafeBufferPointer { bytes in
                var cursor = JSONCursor(bytes)
                self = try APIStatus(json: &cursor)
            }
        }
        if !isStatus { self = APIStatus() }
        code = answer.status
        if let header = answer.headers["retry-after"].flatMap({ Int($0) }) { retryAfter = .seconds(header) }
        if message.isEmpty { message = Self.oneLine(String(decoding: answer.bytes.prefix(200), as: UTF8.self)) }
    }

    private init() {}

    /// Parses a Kubernetes Status object. A watch also sends such an object, inside an error event.
    init(json cursor: inout JSONCursor) throws {
        try cursor.object { cursor, key in
            switch key {
            case "kind": isStatus = try cursor.text() == "Status"
            case "code": code = try cursor.integer() ?? 0
            case "reason": reason = try cursor.text()
            case "message": message = Self.oneLine(try cursor.text())
            case "details": try readDetails(&cursor)
            default: try cursor.skip()
            }
        }
    }

    private mutating func readDetails(_ cursor: inout JSONCursor) throws {
        try cursor.object { cursor, key in
            switch key {
            case "kind": objectKind = try cursor.text()
            case "retryAfterSeconds": retryAfter = try cursor.integer().map { .seconds($0) }
            case "causes":
                try cursor.array { cursor in
                    let fields = try cursor.map()
                    causes.append(Cause(reason: fields["reason"] ?? "", message: fields["message"] ?? ""))
                }
            default: try cursor.skip()
            }
        }
    }

    private static func oneLine(_ text: String) -> String {
        text.split(whereSeparator: \.isNewline).joined(separator: " ")
    }
}

extension APIStatus {
    /// True if an admission webhook or a ValidatingAdmissionPolicy denied the request. Both can use any status code, so
    /// the message decides.
    var isDenial: Bool {
        message.contains("denied the request") || message.contains("denied request")
    }

    /// True if the user lacks the RBAC permission. Other 403 errors are about the object: a quota, a policy or its
    /// namespace.
    var isForbidden: Bool { code == 403 && message.contains("User \"") && message.contains("\" cannot ") }

    /// True if a required admission webhook does not answer.
    var isWebhookFailure: Bool { message.contains("failed calling webhook") }

    /// Some requests need an optional permission. This table names the RBAC manifest that grants it. `docs/rbac.yaml`
    /// omits these permissions, because they allow far more than Evenkeel needs.
    private static let extraRBACFiles = [
        ("patch pods ", "docs/rbac-start-first.yaml"), ("create pods ", "docs/rbac-way-back.yaml"),
    ]

    private static func rbacFile(for purpose: String) -> String? {
        extraRBACFiles.first { purpose.hasPrefix($0.0) }?.1
    }

    /// Converts the status to a failure: the message for the user, and whether a retry might help.
    func failure(_ request: APITransport.Request, at server: String) -> RequestFailure {
        let line = "\(server): \(code) for \u{201C}\(request.purpose)\u{201D}: \(message)"
        if isDenial {
            return RequestFailure(error: .denied("\(server): the request to \(request.purpose) was denied: \(message)"))
        }
        switch code {
        case 401:
            let fix = "update the kubeconfig with a new token or client certificate"
            return RequestFailure(
                error: .refused("\(server): the kubeconfig's credentials were rejected (401 Unauthorized); \(fix)")
            )
        case 403:
            let fix =
                Self.rbacFile(for: request.purpose).map { "apply \($0)" } ?? "bind a role that grants this permission"
            return RequestFailure(error: .refused("\(server): 403, cannot \(request.purpose) (\(message)): \(fix)"))
        case 429, 502, 503, 504:
            return RequestFailure(error: .unreachable(line), isRetryable: true, retryAfter: retryAfter)
        case 500...599:
            // A backend of the API server failed: etcd is electing a leader or hangs, or a webhook is down.
            return RequestFailure(error: .unreachable(line), isRetryable: true, retryAfter: retryAfter)
        default: return RequestFailure(error: .unexpected(line))
        }
    }
}
