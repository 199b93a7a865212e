import TestSupport
import Testing

/// Tests that start real processes and servers. They run one at a time, because all tests share two cores.
@Suite(.serialized, .timeLimit(.minutes(2))) enum EndToEndTests {}

/// End-to-end tests of the agent, of orders and of `maintain`.
@Suite(.serialized, .timeLimit(.minutes(5)), .inSlowTest("unattended")) enum UnattendedTests {}

/// End-to-end tests of single features of a run, such as operator steps and the replacement of a node.
@Suite(.serialized, .timeLimit(.minutes(2)), .inSlowTest("run-features")) enum RunFeatureTests {}
