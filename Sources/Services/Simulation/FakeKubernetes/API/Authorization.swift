/// Authentication and authorization in the fake API server. One bearer token has admin rights, and another has none.
extension FakeKubernetes {
    func authorize(_ request: FakeAPIRequest, _ route: FakeAPIEndpoint) throws(FakeAPIStatusError) {
        if let token = options.bearerToken {
            switch request.header("Authorization") {
            case "Bearer \(token)": break
            case "Bearer \(FakeKubernetesOptions.unprivilegedToken)":
                try throwForbidden("practice-powerless", request, route)
            default: throw .unauthorized
            }
        }
        if request.method == "POST", case .collection(.pod, let namespace) = route,
            faults.forbidsPodCreation || faults.namespacesWithoutPodCreation.contains(namespace ?? "")
        {
            try throwForbidden("practice", request, route)
        }
    }

    private func throwForbidden(
        _ user: String,
        _ request: FakeAPIRequest,
        _ route: FakeAPIEndpoint
    ) throws(FakeAPIStatusError) {
        switch route {
        case .collection(let kind, let namespace):
            let verb = request.method == "POST" ? "create" : request.flag("watch") ? "watch" : "list"
            throw .forbidden(user, verb, kind, in: namespace)
        case .object(let kind, let key, let subresource):
            let verbs = ["GET": "get", "PUT": "update", "PATCH": "patch", "DELETE": "delete", "POST": "create"]
            let namespace = kind.isNamespaced ? key.namespace : nil
            let verb = verbs[request.method] ?? request.method.lowercased()
            throw .forbidden(user, verb, kind, subresource, name: key.name, in: namespace)
        default: return
        }
    }
}

extension FakeAPIStatusError {
    /// Returns a 403 error that names the missing RBAC rule: verb, resource, API group and scope.
    fileprivate static func forbidden(
        _ user: String,
        _ verb: String,
        _ kind: ResourceKind,
        _ subresource: String? = nil,
        name: String? = nil,
        in namespace: String?
    ) -> FakeAPIStatusError {
        let resource = kind.plural + (subresource.map { "/\($0)" } ?? "")
        let subject = name.map { "\(kind.qualifiedPlural) \"\($0)\"" } ?? kind.qualifiedPlural
        let scope = namespace.map { "in the namespace \"\($0)\"" } ?? "at the cluster scope"
        var details: FakeAPIJSONValue = name.map { Self.details(kind, $0) } ?? ["kind": .string(kind.plural)]
        if name == nil, !kind.group.isEmpty { details["group"] = .string(kind.group) }
        return FakeAPIStatusError(
            403,
            "Forbidden",
            "\(subject) is forbidden: User \"\(user)\" cannot \(verb) resource \"\(resource)\" "
                + "in API group \"\(kind.group)\" \(scope)",
            details: details
        )
    }
}
