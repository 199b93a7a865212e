import FoundationEssentials
import Rollout
import Testing

/// Pins the JSON in existing state files. Every later release must be able to read what this release writes.
struct JournalCompatibilityTests {
    @Test(arguments: zip(JournalExamples.events, events))
    func `an event keeps its JSON format`(event: RunEvent, text: String) throws { try expect(event, isStoredAs: text) }

    @Test(arguments: zip(JournalExamples.effects, effects))
    func `an effect keeps its JSON format`(effect: RunEffect, text: String) throws {
        try expect(effect, isStoredAs: text)
    }

    private static let events = [
        #"{"waveAdmitted":{"healthy":[{"healthy":3,"workload":"Deployment shop/web"}],"wave":1}}"#,
        #"{"cordoned":{"node":"w-1"}}"#,
        #"{"evictionRefused":{"node":"w-1","pod":"shop/web-0","reason":"it would break\nshop/web","#
            + #""retryAt":1700000005000,"uid":"u"}}"#,
        #"{"evictionAdmitted":{"node":"w-1","pod":"shop/web-0","uid":"u"}}"#,
        #"{"podGone":{"node":"w-1","pod":"shop/web-0","uid":"u"}}"#,
        #"{"drained":{"node":"w-1"}}"#,
        #"{"rebooting":{"bootID":"b","node":"w-1","step":2}}"#,
        #"{"stepFinished":{"node":"w-1","report":{"attempts":3,"failure":"exit 1","name":"kernel","#
            + #""outcome":"failed","output":"\u001b[1m\"é\""},"step":0}}"#,
        #"{"stepFinished":{"node":"w-1","report":{"attempts":1,"name":"reboot","#
            + #""outcome":"alreadyDone","output":""},"step":1}}"#,
        #"{"verified":{"node":"w-1"}}"#,
        #"{"uncordoned":{"node":"w-1"}}"#,
        #"{"waveFinished":{"wave":1}}"#,
        #"{"nodeFailed":{"node":"w-2","phase":"draining","reason":"30 min are over"}}"#,
        #"{"stopRequested":{"by":"person","who":"ops@bastion"}}"#,
        #"{"interrupted":{}}"#,
        #"{"halted":{"code":"other","reason":"w-2: 30 min are over"}}"#,
        #"{"resumed":{}}"#,
        #"{"finished":{}}"#,
        #"{"takenUp":{"by":{"inputs":{"A":"b"},"plan":"abc","process":7,"release":"0.1.0","#
            + #""steps":[{"nodes":["w-1"],"steps":["kernel"]}],"who":"ops@bastion"}}}"#,
        #"{"takenUp":{"by":{"inputs":{},"plan":"abc","process":1,"release":"0.1.0","steps":[],"terms":{"#
            + #""followsSettings":false,"maintenance":"os-patch","order":3,"windows":["sat 01:00-05:00 UTC"]},"#
            + #""who":"evenkeel@pod"}}}"#,
        #"{"held":{"reason":"not yet"}}"#,
        #"{"hurried":{}}"#,
        #"{"aborting":{"by":"ops@bastion"}}"#,
        #"{"undoing":{"node":"w-1","step":0}}"#,
        #"{"undone":{"node":"w-1","report":{"attempts":1,"name":"kernel","outcome":"done","output":""},"step":0}}"#,
        #"{"left":{"node":"w-1","reason":"no undo"}}"#,
        #"{"aborted":{}}"#,
        #"{"drifted":{"reason":"w-1 is gone"}}"#,
        #"{"skipped":{"code":"gone","node":"w-1","reason":"is gone"}}"#,
        #"{"gateOpened":{"gate":"errors","place":{"wave":{"_0":2}}}}"#,
        #"{"gateClosed":{"gate":"errors","place":{"campaign":{}},"reason":"2, not below 1"}}"#,
        #"{"foundOpen":{"node":"w-1"}}"#,
        #"{"podStarted":{"node":"w-1","pod":"shop/web-0"}}"#,
        #"{"probeUnavailable":{"node":"w-1","reason":"no right"}}"#,
        #"{"nodeNotReady":{"inMaintenance":false,"message":"no status","node":"w-1"}}"#,
        #"{"nodeReadyAgain":{"node":"w-1"}}"#,
        #"{"stepNotice":{"node":"w-1","step":"kernel","text":"a file waits"}}"#,
        #"{"stepRetried":{"attempts":3,"failedAttempt":1,"node":"w-1","reason":"exit 1","step":"kernel"}}"#,
    ]

    private static let effects = [
        #"{"prove":{"wave":1}}"#,
        #"{"cordon":{"node":"w-1"}}"#,
        #"{"evict":{"node":"w-1","pod":"shop/web-0","uid":"u"}}"#,
        #"{"perform":{"node":"w-1","step":0}}"#,
        #"{"perform":{"node":"w-1","rebootedFrom":"b","step":0}}"#,
        #"{"uncordon":{"node":"w-1"}}"#,
        #"{"undo":{"node":"w-1","step":0}}"#,
        #"{"knock":{"gate":"errors","place":{"node":{"_0":"w-1"}}}}"#,
        #"{"record":{"_0":{"cordoned":{"node":"w-1"}}}}"#,
        #"{"wake":{"at":1700000009000}}"#,
        #"{"conclude":{"_0":{"finished":{}}}}"#,
        #"{"conclude":{"_0":{"halted":{"reason":"w-2 failed"}}}}"#,
        #"{"probe":{"node":"w-1"}}"#,
    ]
}

/// Checks both directions: the value is written as `text`, and `text` is read as the value.
func expect<Value: Codable & Equatable>(_ value: Value, isStoredAs text: String) throws {
    #expect(try JSONDecoder().decode(Value.self, from: Data(text.utf8)) == value)
    let encoder = JSONEncoder()
    encoder.outputFormatting = [.sortedKeys, .withoutEscapingSlashes]
    #expect(String(decoding: try encoder.encode(value), as: UTF8.self) == text)
}
