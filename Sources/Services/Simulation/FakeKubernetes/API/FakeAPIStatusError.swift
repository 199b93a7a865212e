/// An error response of the fake API server, in the form of a Kubernetes `Status` object.
struct FakeAPIStatusError: Error {
    var code: Int
    var reason: String?
    var message: String
    var details: FakeAPIJSONValue?
    var continuation: String?
    var retryAfter: Int?
    var warnings: [String] = []

    init(_ code: Int, _ reason: String?, _ message: String, details: FakeAPIJSONValue? = nil) {
        (self.code, self.reason, self.message, self.details) = (code, reason, message, details)
    }

    var status: FakeAPIJSONValue {
        var status: FakeAPIJSONValue = ["kind": "Status", "apiVersion": "v1", "metadata": [:], "status": "Failure"]
        if let continuation { status["metadata", "continue"] = .string(continuation) }
        status["message"] = .string(message)
        status["reason"] = reason.map { .string($0) }
        status["details"] = details
        status["code"] = FakeAPIJSONValue(code)
        return status
    }

    var response: FakeAPIResponse {
        var response = FakeAPIResponse.json(status, status: code)
        if let retryAfter { response.headers.append(("Retry-After", String(retryAfter))) }
        for warning in warnings { response.headers.append(("Warning", warning)) }
        return response
    }

    static func details(_ kind: ResourceKind, _ name: String, as kindName: String? = nil) -> FakeAPIJSONValue {
        var details: FakeAPIJSONValue = ["name": .string(name)]
        if !kind.group.isEmpty { details["group"] = .string(kind.group) }
        details["kind"] = .string(kindName ?? kind.plural)
        return details
    }
}

extension FakeAPIStatusError {
    static func notFound(_ kind: ResourceKind, _ name: String) -> FakeAPIStatusError {
        FakeAPIStatusError(
            404,
            "NotFound",
            "\(kind.qualifiedPlural) \"\(name)\" not found",
            details: details(kind, name)
        )
    }

    static let noSuchResource = FakeAPIStatusError(
        404,
        "NotFound",
        "the server could not find the requested resource",
        details: [:]
    )
    static let namespaceMismatch = badRequest(
        "the namespace of the provided object does not match the namespace sent on the request"
    )
    static let methodNotAllowed = FakeAPIStatusError(
        405,
        "MethodNotAllowed",
        "the server does not allow this method on the requested resource",
        details: [:]
    )
    static let unauthorized = FakeAPIStatusError(401, "Unauthorized", "Unauthorized")
    static let rejectedPatch = FakeAPIStatusError(
        422,
        "Invalid",
        "the server rejected our request due to an error in our request",
        details: [:]
    )
    static let unsupportedMediaType = FakeAPIStatusError(
        415,
        "UnsupportedMediaType",
        "415: Unsupported Media Type",
        details: [:]
    )

    static func badRequest(_ message: String) -> FakeAPIStatusError { FakeAPIStatusError(400, "BadRequest", message) }

    static func alreadyExists(_ kind: ResourceKind, _ name: String) -> FakeAPIStatusError {
        FakeAPIStatusError(
            409,
            "AlreadyExists",
            "\(kind.qualifiedPlural) \"\(name)\" already exists",
            details: details(kind, name)
        )
    }

    static func staleResourceVersion(_ kind: ResourceKind, _ name: String) -> FakeAPIStatusError {
        let message =
            "Operation cannot be fulfilled on \(kind.qualifiedPlural) \"\(name)\": the object has been modified; "
            + "please apply your changes to the latest version and try again"
        return FakeAPIStatusError(409, "Conflict", message, details: details(kind, name))
    }

    /// The error for a failed precondition of a deletion or an eviction.
    static func preconditionFailed(_ kind: ResourceKind, _ name: String, _ text: String) -> FakeAPIStatusError {
        FakeAPIStatusError(
            409,
            "Conflict",
            "Operation cannot be fulfilled on \(kind.qualifiedKind) \"\(name)\": \(text)",
            details: details(kind, name, as: kind.rawValue)
        )
    }

    /// The error for an invalid field.
    ///
    /// - Parameter twice: whether to list the cause twice. The real API server does that if two of its validations find
    ///   the same mistake.
    static func invalid(
        _ kind: ResourceKind,
        _ name: String,
        field: String,
        _ text: String,
        cause: String = "FieldValueInvalid",
        plural: Bool = false,
        twice: Bool = false
    ) -> FakeAPIStatusError {
        let one: FakeAPIJSONValue = ["reason": .string(cause), "message": .string(text), "field": .string(field)]
        var details = details(kind, name, as: plural ? kind.plural : kind.rawValue)
        details["causes"] = .array(twice ? [one, one] : [one])
        let subject = plural ? kind.qualifiedPlural : kind.qualifiedKind
        return FakeAPIStatusError(
            422,
            "Invalid",
            "\(subject) \"\(name)\" is invalid: \(field): \(text)",
            details: details
        )
    }

    static let expiredWatch = FakeAPIStatusError(
        410,
        "Expired",
        "The resourceVersion for the provided watch is too old."
    )
    static let expiredList = FakeAPIStatusError(410, "Expired", "The resourceVersion for the provided list is too old.")

    /// The error for an expired `continue` token of a list request. The client may go on with the token `fresh`, but
    /// the list might then be inconsistent.
    static func expiredContinue(fresh: String) -> FakeAPIStatusError {
        var statusError = FakeAPIStatusError(
            410,
            "Expired",
            "The provided continue parameter is too old to display a consistent list result. You can start a new list "
                + "without the continue parameter, or use the continue token in this response to retrieve the remainder of "
                + "the results. Continuing with the provided token results in an inconsistent list - objects that were "
                + "created, modified, or deleted between the time the first chunk was returned and now may show up in the "
                + "list."
        )
        statusError.continuation = fresh
        return statusError
    }

    static func tooLargeRevision(_ wanted: Int, current: Int) -> FakeAPIStatusError {
        var statusError = FakeAPIStatusError(
            504,
            "Timeout",
            "Timeout: Too large resource version: \(wanted), current: \(current)",
            details: [
                "causes": [["reason": "ResourceVersionTooLarge", "message": "Too large resource version"]],
                "retryAfterSeconds": 1,
            ]
        )
        statusError.retryAfter = 1
        return statusError
    }

    /// The 429 error for an eviction that a PDB forbids.
    static func blockedByPDB(_ message: String, retryAfter: Int? = nil) -> FakeAPIStatusError {
        var details: FakeAPIJSONValue = ["causes": [["reason": "DisruptionBudget", "message": .string(message)]]]
        if let retryAfter { details["retryAfterSeconds"] = FakeAPIJSONValue(retryAfter) }
        var statusError = FakeAPIStatusError(
            429,
            "TooManyRequests",
            "Cannot evict pod as it would violate the pod's disruption budget.",
            details: details
        )
        statusError.retryAfter = retryAfter
        return statusError
    }
}
