import ClusterModel
import Testing

@testable import Reporting

struct CustomerReportFilterTests {
    @Test(arguments: [
        ("the PDB bank/payroll allows no eviction", true), ("shop/website-1 has no controller.", true),
        ("shop/web-5d9c-x2 is not Ready", false), ("no room for shop/web.", false),
        ("the etcd snapshot is /var/backups/evenkeel/etcd.db", false),
    ])
    func `a text is withheld if it names an object of another workload`(text: String, isWithheld: Bool) {
        #expect(CustomerReportFilter(workloads: ["shop/web"]).namesOthers(text) == isWithheld)
    }
}
