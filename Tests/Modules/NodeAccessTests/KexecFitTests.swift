import NodeAPI
import PlanModel
import Testing

struct KexecFitTests {
    private static let fits = ["", "", "model-a", "6.1 6.2"]

    private func groups(third lines: [String]...) -> [[String]] {
        var observations = ["a": MachineObservation(), "b": MachineObservation(), "c": MachineObservation()]
        for node in ["a", "b"] { observations[node]?.readKexec(Self.fits) }
        for line in lines { observations["c"]?.readKexec(line) }
        return KexecFit.groups(of: observations, PlannedChanges(kinds: [:]))
    }

    @Test func `machines with the same hardware and kernels are one group`() {
        #expect(groups(third: Self.fits) == [["a", "b", "c"]])
    }

    @Test(arguments: [
        ["", "", "model-b", "6.1 6.2"], ["", "", "model-a", "6.0 6.2"], ["gpu", "a GPU", "model-a", "6.1 6.2"],
    ])
    func `a machine without a peer, or with an obstacle, is in no group`(line: [String]) {
        #expect(groups(third: line) == [["a", "b"]])
    }

    @Test func `a planned update of the microcode counts, although the machine itself fits`() {
        #expect(groups(third: ["update", "intel-microcode is updated", "", ""], Self.fits) == [["a", "b"]])
    }

    @Test func `an earlier failure on one machine counts for all with its hardware`() {
        #expect(groups(third: ["failed", "it has failed", "model-a", "6.0 6.2"]) == [])
    }
}
