// Detects a dead server when TCP does not report it.
import CLibSSH2
import NIOCore

extension SSHSessionDriver {
    /// Probes the server after each `interval` without data. Closes the connection if no answer comes within three
    /// intervals.
    ///
    /// The probe opens a channel of an unknown type, which a live server must refuse (RFC 4254, section 5.1). Keepalive
    /// requests are not used, because libssh2 never frees the memory of their replies.
    ///
    /// - Parameter missed: the number of intervals for which a request to open a channel has been unanswered.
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
        // The probe's result is not needed here. Any answer of the server updates `lastArrival`. A timeout closes the
        // connection, and fails its commands and streams.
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
