import NIOCore

/// Runs tasks on the thread of an event loop. A task and its SSH connection then never wake another thread. The tasks
/// must not block, because that would stop all connections of the event loop.
final class EventLoopTaskExecutor: TaskExecutor {
    private let loop: any EventLoop

    init(_ loop: any EventLoop) { self.loop = loop }

    func enqueue(_ job: consuming ExecutorJob) {
        let job = UnownedJob(job)
        loop.execute { job.runSynchronously(on: self.asUnownedTaskExecutor()) }
    }
}
