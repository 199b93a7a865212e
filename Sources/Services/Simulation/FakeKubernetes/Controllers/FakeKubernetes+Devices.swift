import ClusterModel

extension FakeKubernetes {
    /// The ResourceClaim controller: creates a claim from each template that the pod names.
    mutating func claimDevices(for pod: FakePodState) {
        guard let object = store[.pod, pod.key], let uses = object["spec", "resourceClaims"]?.array else { return }
        guard object["status", "resourceClaimStatuses"] == nil else { return }
        var statuses: [FakeAPIJSONValue] = []
        for use in uses {
            guard let name = use["name"]?.string, let template = use["resourceClaimTemplateName"]?.string else {
                continue
            }
            let templateKey = ObjectKey(namespace: pod.key.namespace, name: template)
            guard let spec = store[.resourceClaimTemplate, templateKey]?["spec", "spec"] else { continue }
            let claim = "\(pod.key.name)-\(name)"
            let metadata: FakeAPIJSONValue = [
                "name": .string(claim), "namespace": .string(pod.key.namespace),
                "ownerReferences": [Self.reference(to: object, .pod)],
            ]
            insert(.resourceClaim, ["metadata": metadata, "spec": spec])
            statuses.append(["name": .string(name), "resourceClaimName": .string(claim)])
        }
        if statuses.isEmpty { return }
        update(.pod, pod.key) { $0["status", "resourceClaimStatuses"] = .array(statuses) }
    }

    mutating func allocate(_ devices: FakeDeviceAllocator, on node: String, to pod: FakePodState) {
        for (claim, results) in (devices.allocation(on: node) ?? [:]).sorted(by: { $0.key < $1.key }) {
            update(.resourceClaim, claim) { claim in
                claim["status", "allocation", "devices", "results"] = .array(results)
                claim["status", "reservedFor"] = [
                    ["resource": "pods", "name": .string(pod.key.name), "uid": .string(pod.uid)]
                ]
            }
        }
    }

    /// Deletes the claims that were created for the pod, and deallocates its other claims.
    mutating func releaseDevices(of pod: FakeAPIJSONValue) {
        for name in pod.deviceClaims {
            let claim = ObjectKey(namespace: pod["metadata", "namespace"]?.string ?? "default", name: name)
            if store[.resourceClaim, claim]?.controller?.uid == pod["metadata", "uid"]?.string {
                erase(.resourceClaim, claim)
            } else {
                update(.resourceClaim, claim) { $0["status"] = nil }
            }
        }
    }
}
