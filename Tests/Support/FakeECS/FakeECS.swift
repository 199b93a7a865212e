import ClusterModel
package import ECS
import Foundation
import Synchronization

/// A fake ECS API and scheduler that advances in steps of one second.
///
/// Services follow the rules of the ECS developer guide: at least ⌈desired × minimum %⌉ tasks stay healthy, and at most
/// ⌊desired × maximum %⌋ run.
package final class FakeECS: AWSTransport {
    struct FakeInstance {
        var name: String
        var status = "ACTIVE"
        var isConnected = true
        var attributes: [String: String] = [:]
        var zone = "a"
        var provider: String?
        /// The maximum number of tasks with their own network interface. The API does not report this limit.
        var interfaces = Int.max
        /// An ARN suffix that distinguishes several registrations of one machine.
        var registration = ""

        var arn: String { "arn:aws:ecs:x:1:container-instance/shop/\(name)\(registration)" }
    }

    struct Service {
        var name: String
        var desired: Int
        var minimumHealthyPercent = 100
        var maximumPercent = 200
        var cpu = 256
        var port: Int?
        var isDaemon = false
        var isDeploying = false
        /// True if the last deployment of the service has failed.
        var hasFailed = false
        var providers: [String] = []
        var launchType: String?
        /// True if each task has its own network interface (`awsvpc` mode).
        var usesInterfaces = false
        /// Attributes that a host must have.
        var needs: [String] = []
        /// The lowest number of healthy tasks so far.
        var minHealthySeen = Int.max
    }

    struct Task {
        var id: Int
        /// The service of the task. Nil for a standalone task.
        var service: String?
        var host: String
        var status = "PENDING"
        var isStopping = false
        /// The time at which the task finishes starting or stopping.
        var due: Instant

        var arn: String { "arn:aws:ecs:x:1:task/shop/\(String(format: "%08d", id))" }
        var isLive: Bool { status != "STOPPED" }
    }

    struct ClusterState {
        var now: Instant
        var hosts: [FakeInstance]
        var services: [Service]
        var tasks: [Task] = []
        var tags: [String: String] = [:]
        var count = 0
        var requests = 0
        /// Every Nth request fails with a `ThrottlingException`. 0 disables throttling.
        var throttles = 0
        /// If set, every request fails with this error.
        var refusal: (status: Int, type: String)?
    }

    static let cores = 4
    /// The time that a task takes to start or to stop.
    static let delay: Duration = .seconds(8)

    let state: Mutex<ClusterState>

    init(at start: Instant, hosts: [FakeInstance], services: [Service]) {
        state = Mutex(ClusterState(now: start, hosts: hosts, services: services))
        state.withLock { world in
            for _ in 0..<60 { world.tick() }
            for index in world.services.indices { world.services[index].minHealthySeen = .max }
        }
    }

    /// Advances the time to `instant`.
    ///
    /// - Returns: the time of the next change, or nil if nothing is in progress.
    func pass(to instant: Instant) -> Instant? {
        state.withLock { world in
            while world.now + .seconds(1) <= instant { world.tick() }
            return world.hasPendingChanges ? world.now + .seconds(1) : nil
        }
    }

    package func send(_ request: AWSRequest) async throws -> AWSResponse {
        try answer(request.body, headers: request.headers)
    }

    func answer(_ body: Data, headers: [String: String]) throws -> AWSResponse {
        let operation = headers["X-Amz-Target"]?.split(separator: ".").last.map(String.init) ?? ""
        guard headers["Authorization"]?.hasPrefix("AWS4-HMAC-SHA256 ") == true else {
            return Self.refusal(400, "MissingAuthenticationTokenException")
        }
        let request = try JSONSerialization.jsonObject(with: body) as? [String: Any] ?? [:]
        return try state.withLock { world in
            world.requests += 1
            if let refusal = world.refusal { return Self.refusal(refusal.status, refusal.type) }
            if world.throttles > 0, world.requests % world.throttles == 0 {
                return Self.refusal(400, "ThrottlingException")
            }
            guard let answer = world.answer(operation, request) else { return Self.refusal(400, "InvalidAction") }
            return AWSResponse(status: 200, body: try JSONSerialization.data(withJSONObject: answer))
        }
    }

    private static func refusal(_ status: Int, _ type: String) -> AWSResponse {
        AWSResponse(
            status: status,
            body: Data(#"{"__type":"com.amazonaws.ecs#\#(type)","message":"Rate exceeded"}"#.utf8)
        )
    }
}

// MARK: - The scheduler

extension FakeECS.ClusterState {
    var hasPendingChanges: Bool {
        tasks.contains { $0.status == "PENDING" || $0.isStopping && $0.isLive }
            || hosts.contains { host in
                host.status == "DRAINING" && tasks.contains { $0.host == host.name && $0.isLive }
            }
    }

    func healthy(_ service: String) -> Int {
        tasks.count { $0.service == service && $0.status == "RUNNING" && !$0.isStopping }
    }

    mutating func tick() {
        now = now + .seconds(1)
        for index in tasks.indices where tasks[index].due <= now && tasks[index].isLive {
            if tasks[index].isStopping { tasks[index].status = "STOPPED" }
            if tasks[index].status == "PENDING" { tasks[index].status = "RUNNING" }
        }
        for index in services.indices {
            services[index].isDaemon ? placeDaemon(services[index]) : keep(services[index])
            services[index].minHealthySeen = min(services[index].minHealthySeen, healthy(services[index].name))
        }
        tasks.removeAll { !$0.isLive && $0.due + .seconds(60) < now }
    }

    private mutating func placeDaemon(_ service: FakeECS.Service) {
        for host in hosts {
            let own = tasks.firstIndex { $0.service == service.name && $0.host == host.name && $0.isLive }
            let others = tasks.contains { $0.host == host.name && $0.isLive && $0.service != service.name }
            if host.status == "ACTIVE", own == nil, host.isConnected { start(service.name, on: host.name) }
            if host.status == "DRAINING", let own, !others { stop(own) }
        }
    }

    private mutating func keep(_ service: FakeECS.Service) {
        let least = (service.desired * service.minimumHealthyPercent + 99) / 100
        let most = service.desired * service.maximumPercent / 100
        let leaving = Set(hosts.filter { $0.status == "DRAINING" }.map(\.name))
        func live() -> [Int] {
            tasks.indices.filter { tasks[$0].service == service.name && tasks[$0].isLive && !tasks[$0].isStopping }
        }
        for index in live() where leaving.contains(tasks[index].host) && tasks[index].status == "PENDING" {
            stop(index)
        }
        while live().count(where: { !leaving.contains(tasks[$0].host) }) < service.desired,
            live().count < max(most, service.desired), let host = place(for: service)
        {
            start(service.name, on: host)
        }
        for index in live() where leaving.contains(tasks[index].host) && healthy(service.name) > least { stop(index) }
    }

    private func place(for service: FakeECS.Service) -> String? {
        func used(_ host: FakeECS.FakeInstance) -> Int {
            tasks.filter { $0.host == host.name && $0.isLive }
                .reduce(0) { sum, task in sum + (services.first { $0.name == task.service }?.cpu ?? 128) }
        }
        func hasPort(_ host: FakeECS.FakeInstance) -> Bool {
            service.port != nil
                && tasks.contains { task in
                    task.host == host.name && task.isLive
                        && services.first { $0.name == task.service }?.port == service.port
                }
        }
        func hasInterface(_ host: FakeECS.FakeInstance) -> Bool {
            let taken = tasks.count { task in
                task.host == host.name && task.isLive
                    && services.first { $0.name == task.service }?.usesInterfaces == true
            }
            return !service.usesInterfaces || taken < host.interfaces
        }
        return hosts.filter { $0.status == "ACTIVE" && $0.isConnected && !hasPort($0) && hasInterface($0) }
            .filter { host in service.needs.allSatisfy { host.attributes[$0] != nil } }
            .filter { used($0) + service.cpu <= FakeECS.cores * 1024 }
            .min { (used($0), $0.name) < (used($1), $1.name) }?.name
    }

    mutating func start(_ service: String?, on host: String) {
        count += 1
        tasks.append(FakeECS.Task(id: count, service: service, host: host, due: now + FakeECS.delay))
    }

    mutating func stop(_ index: Int) {
        if tasks[index].isStopping { return }
        (tasks[index].isStopping, tasks[index].due) = (true, now + FakeECS.delay)
    }
}

// MARK: - The API

extension FakeECS.ClusterState {
    mutating func answer(_ operation: String, _ request: [String: Any]) -> [String: Any]? {
        func names(_ key: String) -> [String] { request[key] as? [String] ?? [] }
        switch operation {
        case "DescribeClusters":
            let tags = tags.map { ["key": $0.key, "value": $0.value] }
            return ["clusters": [["clusterArn": "arn:shop", "clusterName": "shop", "status": "ACTIVE", "tags": tags]]]
        case "ListContainerInstances": return page("containerInstanceArns", hosts.map(\.arn), request)
        case "DescribeContainerInstances":
            return ["containerInstances": hosts.filter { names("containerInstances").contains($0.arn) }.map(describe)]
        case "ListTasks":
            let wanted = request["desiredStatus"] as? String ?? "RUNNING"
            let host = request["containerInstance"] as? String
            let found = tasks.filter { task in
                isOn(task, host) && (task.isStopping ? "STOPPED" : "RUNNING") == wanted
            }
            return page("taskArns", found.map(\.arn), request)
        case "DescribeTasks": return ["tasks": tasks.filter { names("tasks").contains($0.arn) }.map(describe)]
        case "ListServices": return page("serviceArns", services.map(\.name), request)
        case "DescribeServices":
            // ECS rejects a request for more than ten services.
            if names("services").count > 10 { return nil }
            return ["services": services.filter { names("services").contains($0.name) }.map(describe)]
        case "DescribeTaskDefinition": return definition(request["taskDefinition"] as? String ?? "")
        case "DescribeCapacityProviders":
            let scaling = ["managedScaling": ["status": "ENABLED"]]
            // Capacity providers of Managed Instances are returned only if the request names the cluster.
            let known = names("capacityProviders").filter { !$0.hasPrefix("managed") || request["cluster"] != nil }
            let providers = known.map { name -> [String: Any] in
                let kind = name.hasPrefix("managed") ? "managedInstancesProvider" : "autoScalingGroupProvider"
                return ["name": name, kind: scaling]
            }
            return ["capacityProviders": Array(providers.prefix(10))]
        default: return change(operation, request)
        }
    }

    private func isOn(_ task: FakeECS.Task, _ host: String?) -> Bool {
        host == nil || hosts.first { $0.name == task.host }?.arn == host
    }

    /// Returns pages of two items, so that tests exercise pagination.
    private func page(_ key: String, _ all: [String], _ request: [String: Any]) -> [String: Any] {
        let start = (request["nextToken"] as? String).flatMap { Int($0) } ?? 0
        var answer: [String: Any] = [key: Array(all.dropFirst(start).prefix(2))]
        if start + 2 < all.count { answer["nextToken"] = "\(start + 2)" }
        return answer
    }

    private mutating func change(_ operation: String, _ request: [String: Any]) -> [String: Any]? {
        switch operation {
        case "UpdateContainerInstancesState":
            var failures: [[String: String]] = []
            for arn in request["containerInstances"] as? [String] ?? [] {
                if let index = hosts.firstIndex(where: { $0.arn == arn }) {
                    hosts[index].status = request["status"] as? String ?? ""
                } else {
                    failures.append(["arn": arn, "reason": "MISSING"])
                }
            }
            return ["failures": failures]
        case "PutAttributes", "DeleteAttributes":
            for attribute in request["attributes"] as? [[String: String]] ?? [] {
                guard let index = hosts.firstIndex(where: { $0.arn == attribute["targetId"] }) else { return nil }
                hosts[index].attributes[attribute["name"] ?? ""] =
                    operation == "PutAttributes" ? attribute["value"] : nil
            }
            return [:]
        case "StopTask":
            guard let index = tasks.firstIndex(where: { $0.arn == request["task"] as? String }) else { return nil }
            stop(index)
            return [:]
        case "TagResource":
            for tag in request["tags"] as? [[String: String]] ?? [] { tags[tag["key"] ?? ""] = tag["value"] }
            return [:]
        case "UntagResource":
            for key in request["tagKeys"] as? [String] ?? [] { tags[key] = nil }
            return [:]
        default: return nil
        }
    }

    private func describe(_ host: FakeECS.FakeInstance) -> [String: Any] {
        let attributes = host.attributes.merging(["ecs.availability-zone": host.zone, "ecs.os-type": "linux"]) { $1 }
        var object: [String: Any] = [
            "containerInstanceArn": host.arn, "ec2InstanceId": host.name, "status": host.status,
            "agentConnected": host.isConnected, "attributes": attributes.map { ["name": $0.key, "value": $0.value] },
            "registeredResources": [
                ["name": "CPU", "integerValue": FakeECS.cores * 1024], ["name": "MEMORY", "integerValue": 8000],
            ],
        ]
        object["capacityProviderName"] = host.provider
        return object
    }

    private func describe(_ task: FakeECS.Task) -> [String: Any] {
        var object: [String: Any] = [
            "taskArn": task.arn, "taskDefinitionArn": task.service ?? "batch", "lastStatus": task.status,
            "desiredStatus": task.isStopping ? "STOPPED" : "RUNNING", "launchType": "EC2", "healthStatus": "UNKNOWN",
            "group": task.service.map { "service:\($0)" } ?? "family:batch",
        ]
        object["containerInstanceArn"] = hosts.first { $0.name == task.host }?.arn
        return object
    }

    private func describe(_ service: FakeECS.Service) -> [String: Any] {
        let rollout = service.hasFailed ? "FAILED" : service.isDeploying ? "IN_PROGRESS" : "COMPLETED"
        var object: [String: Any] = [
            "serviceName": service.name, "desiredCount": service.desired, "taskDefinition": service.name,
            "schedulingStrategy": service.isDaemon ? "DAEMON" : "REPLICA",
            "deploymentConfiguration": [
                "minimumHealthyPercent": service.minimumHealthyPercent, "maximumPercent": service.maximumPercent,
            ],
            "deployments": [["status": "PRIMARY", "rolloutState": rollout]],
            "capacityProviderStrategy": service.providers.map { ["capacityProvider": $0, "weight": 1] },
        ]
        object["launchType"] = service.launchType
        return object
    }

    private func definition(_ name: String) -> [String: Any] {
        let service = services.first { $0.name == name }
        var container: [String: Any] = ["name": name, "cpu": service?.cpu ?? 128, "memory": 100, "essential": true]
        if let port = service?.port { container["portMappings"] = [["containerPort": 80, "hostPort": port]] }
        return [
            "taskDefinition": [
                "taskDefinitionArn": name, "family": name, "containerDefinitions": [container],
                "networkMode": service?.usesInterfaces == true ? "awsvpc" : "bridge",
                "requiresAttributes": (service?.needs ?? []).map { ["name": $0] },
            ] as [String: Any]
        ]
    }
}
