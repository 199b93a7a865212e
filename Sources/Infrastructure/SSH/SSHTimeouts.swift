/// The timeouts for the phases of an SSH connection setup, and the keepalive interval.
package struct SSHTimeouts: Sendable, Equatable {
    /// The timeout for the TCP connection.
    package var connect: Duration
    /// The timeout from the open TCP connection to the end of the key exchange, including the wait for the server's
    /// banner.
    package var handshake: Duration
    /// The timeout for the login.
    package var authenticate: Duration
    /// The idle time before each TCP keepalive probe. After three unanswered probes, the connection counts as lost.
    package var keepalive: Duration

    package init(
        connect: Duration = .seconds(10),
        handshake: Duration = .seconds(20),
        authenticate: Duration = .seconds(20),
        keepalive: Duration = .seconds(15)
    ) {
        self.connect = connect
        self.handshake = handshake
        self.authenticate = authenticate
        self.keepalive = keepalive
    }
}

/// How to retry when a busy server drops a connection before sending its SSH version banner.
///
/// OpenSSH drops connections on purpose when more than `MaxStartups` logins are in progress (sshd_config(5)).
package struct SSHRetryPolicy: Sendable {
    /// The maximum number of attempts, including the first.
    package var maxAttempts: Int
    /// The maximum pause after the first attempt. It doubles after each further attempt.
    package var firstPause: Duration
    package var maxPause: Duration
    /// The clock that measures the pauses.
    package var clock: any Clock<Duration>
    /// Returns a random number in 0..<1 for each pause, so that many clients do not retry at the same time.
    package var jitter: @Sendable () -> Double

    package init(
        maxAttempts: Int = 8,
        firstPause: Duration = .milliseconds(200),
        maxPause: Duration = .seconds(5),
        clock: any Clock<Duration> = ContinuousClock(),
        jitter: @escaping @Sendable () -> Double = { Double.random(in: 0..<1) }
    ) {
        self.maxAttempts = maxAttempts
        self.firstPause = firstPause
        self.maxPause = maxPause
        self.clock = clock
        self.jitter = jitter
    }

    /// The pause after the given attempt (1 for the first): exponential backoff, with jitter between 50 % and 100 %.
    package func pause(afterAttempt attempt: Int) -> Duration {
        var bound = firstPause
        for _ in 1..<max(attempt, 1) where bound < maxPause { bound *= 2 }
        return min(bound, maxPause) * (0.5 + jitter() / 2)
    }
}
