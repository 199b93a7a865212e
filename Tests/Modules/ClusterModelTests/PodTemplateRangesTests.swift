import ClusterModel
import Testing

struct PodTemplateRangesTests {
    private static func pod(_ name: String, like other: Pod? = nil) -> Pod {
        var pod = Pod(id: PodID(namespace: "shop", name: name), uid: name, labels: ["app": String(name.prefix(3))])
        if let other { pod.shareTemplate(with: other) }
        return pod
    }

    /// Three pods from one template, and another pod that sorts between them by name.
    private static var cluster: Cluster {
        let first = pod("web-1")
        return Cluster(nodes: [], pods: [first, pod("web-2", like: first), pod("web-2b"), pod("web-3", like: first)])
    }

    private static func labels(in cluster: Cluster) -> (answers: [String?], questions: Int) {
        var questions = 0
        let answers = cluster.mapByTemplate { pod in
            questions += 1
            return pod.labels["app"]
        }
        return (answers, questions)
    }

    @Test func `adjacent pods of one template are evaluated once`() {
        let (answers, questions) = Self.labels(in: Self.cluster)
        #expect(answers == ["web", "web", "web", "web"])
        #expect(questions == 3)
        #expect(Self.cluster.templateNumbers == [0, 0, 1, 2])
    }

    @Test func `a changed pod is evaluated separately`() {
        var cluster = Self.cluster
        var changed = cluster.pods[1]
        changed.labels = ["app": "db"]
        cluster.apply(.pod(changed))
        #expect(Self.labels(in: cluster).answers == ["web", "db", "web", "web"])
        #expect(cluster.podIndices { $0.labels["app"] == "db" } == [1])
        #expect(cluster.hasPod { $0.labels["app"] == "db" })
        cluster.apply(.podGone(changed.id, uid: changed.uid))
        #expect(Self.labels(in: cluster).answers == ["web", "web", "web"])
        #expect(!cluster.hasPod { $0.labels["app"] == "db" })
    }

    @Test func `the ranges are recomputed when the pods are replaced`() {
        let cluster = Self.cluster
        let fewer = cluster.withPods(Array(cluster.pods.dropFirst(2)))
        #expect(fewer.templateNumbers == [0, 1])
        #expect(fewer.withPods([]).templateNumbers.isEmpty)
    }
}
