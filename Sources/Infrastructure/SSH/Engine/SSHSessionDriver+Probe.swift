// Detects a dead server when TCP does not report it.
import CLibSSH2
import NIOCore

extension SSHSessionDriver {
    /// Checks periodically that the server is alive. If the server sends nothing for one `interval`, Evenkeel sends a
    /// probe. If no answer comes within three intervals, Evenkeel closes the connection.
    ///
    /// The probe asks to open a channel of an unknown type. A live server must answer with a refusal (RFC 4254, section
    /// 5.1). Keepalive requests are not used, because libssh2 never frees the memory of their replies.
    ///
    /// - Parameter missed: no probe can be sent while a command is waiting for its channel to open. This parameter
    ///   counts the intervals that have passed in that state without an answer.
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
        // Ignore the result of the liveness probe, because both outcomes are handled elsewhere. Any answer from the
        // server updates `lastArrival`, which shows that the server is alive. A timeout closes the connection.
        answer.futureResult.whenComplete { _ in }
        let operation = SSHConnectionSetupOperation(answer) { session in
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
