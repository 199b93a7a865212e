import ClusterModel
import Testing

@testable import ECS

struct ECSPlacementRulesTests {
    private static let host = ContainerInstance(
        containerInstanceArn: "arn:1",
        ec2InstanceId: "i-1",
        status: "ACTIVE",
        attributes: [
            ECSAttribute(name: "ecs.instance-type", value: "t2.small"),
            ECSAttribute(name: "stack", value: "production"),
            ECSAttribute(name: "ssd"),
        ],
        versionInfo: ContainerInstance.VersionInfo(agentVersion: "1.75.10")
    )

    @Test(
        arguments: [
            ("attribute:ecs.instance-type == t2.small", true), ("attribute:ecs.instance-type=~t2.*", true),
            ("attribute:ecs.instance-type =~ g2.*", false), ("attribute:stack in [production, test]", true),
            ("attribute:stack !in [production]", false), ("attribute:ssd exists", true),
            ("attribute:gpu exists", false),
            ("attribute:gpu !exists", true), ("attribute:gpu != yes", true),
            ("attribute:stack == prod or attribute:ssd exists", true),
            ("not(attribute:ssd exists) and attribute:x == 1", false),
            ("agentVersion >= 1.9.0", true), ("agentVersion < 1.9.0", false),
            ("attribute:stack == \"production\" && !(attribute:gpu exists)", true),
            // A condition on tasks cannot be evaluated, unless the rest of the expression decides the result.
            ("task:group == service:web", nil), ("task:group == service:web and attribute:gpu exists", false),
            ("attribute:stack", nil), ("attribute:stack == ", nil), ("(attribute:ssd exists", nil),
        ] as [(String, Bool?)]
    )
    func `a placement expression evaluates as in ECS, or to nil if it cannot be evaluated`(
        _ text: String,
        _ holds: Bool?
    ) {
        #expect(PlacementExpression(text).matches(for: Self.host) == holds)
    }

    @Test(arguments: [
        ("/var/lib/mysql", false, "/srv/db"), ("/var/lib/mysql", true, nil), ("/var/log/app", false, nil),
    ])
    func `a task has data on its host only if it writes more than logs there`(
        _ path: String,
        _ isReadOnly: Bool,
        _ expected: String?
    ) {
        let definition = TaskDefinition(
            taskDefinitionArn: "arn:db",
            containerDefinitions: [
                .init(mountPoints: [.init(sourceVolume: "db", containerPath: path, readOnly: isReadOnly)])
            ],
            volumes: [.init(name: "db", host: .init(sourcePath: "/srv/db"))]
        )
        #expect(definition.dataOnHost == expected)
    }

    @Test func `services of a capacity provider stay on its hosts`() {
        var other = Self.host
        (other.ec2InstanceId, other.capacityProviderName) = ("i-2", "spot")
        let choice = ECSPlacementRules([Self.host, other]).eligibleHosts([], providers: ["spot"])
        #expect(choice.affinity.first?.matchFields.first?.values == ["i-2"] && choice.unknown.isEmpty)
    }

    /// The limits come from the table of instance types in the ECS developer guide.
    @Test(
        arguments: [
            ("c5.large", false, 2), ("c5.large", true, 10), ("m5.xlarge", false, 3), ("m6g.2xlarge", true, 40),
            ("r7g.medium", false, 1), ("r5.16xlarge", false, 14), ("t3.medium", false, 2), ("t3a.small", false, 1),
            // No reliable limit is known for these types.
            ("m7i-flex.large", true, nil), ("g5.xlarge", true, nil), ("q1.large", false, nil),
        ] as [(String, Bool, Int64?)]
    )
    func `a host takes as many network interfaces as its type allows`(_ type: String, _ hasTrunk: Bool, _ limit: Int64?)
    {
        var host = Self.host
        host.attributes = [ECSAttribute(name: "ecs.instance-type", value: type)]
        if hasTrunk { host.attributes?.append(ECSAttribute(name: "ecs.awsvpc-trunk-id", value: "eni-1")) }
        let interfaces = ENILimitsPerHost(maxTasksSeen: [:])
        #expect(interfaces.hasUnknownLimit(host) == (limit == nil))
        #expect(interfaces.limit(of: host) == limit ?? 0)
    }
}
