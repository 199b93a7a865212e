// Signs of life from a server that TCP says nothing about.
import CLibSSH2
import NIOCore

extension SSHSessionDriver {
    /// After each silence of this length, asks the server for a channel of a kind that it does not know. It has to
    /// refuse (RFC 4254, section 5.1), which shows that it lives; libssh2 would keep the answers to keep-alive
    /// requests for ever. The connection is given up when no answer comes within three times the silence.
    ///
    /// - Parameter missed: how many silences have passed since a question that is still open, such as a channel's.
    func probe(every interval: Duration, missed: Int = 0) {
        let arrivalAtStart = lastArrival
        probeTask = loop.assumeIsolated().scheduleTask(in: TimeAmount(interval)) {
            guard self.endError == nil else { return }
            guard self.lastArrival == arrivalAtStart else { return self.probe(every: interval) }
            if missed >= 3 { return self.finish(self.noResponseError(for: interval * 3)) }
            if !self.isOpening { self.sendProbe(limit: interval * 3) }
            self.probe(every: interval, missed: self.jobs.isOpeningSession ? missed + 1 : 0)
        }
    }

    private func noResponseError(for duration: Duration) -> SSHError {
        .connectionLost(endpoint, reason: "no sign of life for \(duration)")
    }

    private func sendProbe(limit: Duration) {
        let answer = loop.makePromise(of: Void.self)
        // An answer shows in `lastArrival`; its absence ends the connection, whose users hear of it.
        answer.futureResult.whenComplete { _ in }
        let operation = SSHSetupOperation(answer) { session in
            switch session.openChannel("sign-of-life") {
            case .wouldBlock: .wouldBlock
            case .failed(let failure) where failure.endsSession: .failed(failure)
            case .done, .failed: .done(.success(()))
            }
        } mapError: { [endpoint] failure, _ in
            .connectionLost(endpoint, reason: failure.message)
        }
        start(operation, limit: limit) { _ in self.noResponseError(for: limit) }
    }
}
