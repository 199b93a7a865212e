/// The parts of one run, each with the others that it needs.
struct RunParts: Sendable {
    let health: RunHealthLog
    let checks: NodeChecks
    let progress: RunProgressReporter
    let copy: RunCopy
    let lease: RunLease
    let watch: ClusterWatcher
    let scripts: ScriptSupervisor
    let guards: StepGuard
    let preparer: NodePreparer
    let kernels: KernelWorker
    let steps: StepRunner
    let commands: NodeCommandRunner
    let tasks: TaskRunner
    let cordons: NodeCordoner
    let removals: NodeRemover
    let evictions: PodEvictor
    let waves: WaveAdmitter
    let inquirer: Inquirer

    init(_ executor: RunExecutor) {
        health = RunHealthLog(executor)
        checks = NodeChecks(executor, health: health)
        progress = RunProgressReporter(executor)
        copy = RunCopy(executor)
        lease = RunLease(executor, copy: copy, progress: progress)
        watch = ClusterWatcher(executor, health: health)
        scripts = ScriptSupervisor(executor)
        guards = StepGuard(executor, lease: lease, watch: watch, progress: progress, machines: checks.machines)
        preparer = NodePreparer(executor, guards: guards, scripts: scripts, images: checks.images)
        kernels = KernelWorker(executor, guards: guards, preparer: preparer)
        steps = StepRunner(executor, guards: guards, scripts: scripts, machines: checks.machines, kernels: kernels)
        commands = NodeCommandRunner(executor, guards: guards, scripts: scripts)
        tasks = TaskRunner(
            executor,
            guards: guards,
            scripts: scripts,
            preparer: preparer,
            machines: checks.machines,
            verifier: checks.verifier
        )
        cordons = NodeCordoner(executor, guards: guards, connections: checks.connections)
        removals = NodeRemover(executor)
        evictions = PodEvictor(executor, dataOwners: checks.dataOwners)
        waves = WaveAdmitter(executor, images: checks.images, dataOwners: checks.dataOwners, nextPods: checks.nextPods)
        inquirer = Inquirer(executor, lease: lease, scripts: scripts, machines: checks.machines)
    }
}
