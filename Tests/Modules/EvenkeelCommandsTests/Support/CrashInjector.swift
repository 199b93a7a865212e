import Foundation
import Subprocess
import Testing

/// Kills the built program just before its n-th side effect: renaming or removing a file, creating or removing a
/// folder, starting a process.
///
/// This uses a small `LD_PRELOAD` library. Child processes of the program are not affected.
struct CrashInjector {
    private static let path = ProcessInfo.processInfo.environment["PATH"] ?? ""
    private let library: String

    private static let source = #"""
        #define _GNU_SOURCE
        #include <dlfcn.h>
        #include <signal.h>
        #include <stdatomic.h>
        #include <stdlib.h>
        #include <sys/stat.h>
        #include <unistd.h>
        static atomic_long left = -1;
        __attribute__((constructor)) static void begin(void) {
            const char *count = getenv("KILL_BEFORE");
            if (count) left = atol(count);
            unsetenv("KILL_BEFORE");
            unsetenv("LD_PRELOAD");
        }
        static void effect(void) { if (atomic_fetch_sub(&left, 1) == 1) kill(getpid(), SIGKILL); }
        #define NEXT(name) ((typeof(&name))dlsym(RTLD_NEXT, #name))
        int rename(const char *from, const char *to) { effect(); return NEXT(rename)(from, to); }
        int unlink(const char *path) { effect(); return NEXT(unlink)(path); }
        int rmdir(const char *path) { effect(); return NEXT(rmdir)(path); }
        int mkdir(const char *path, mode_t mode) { effect(); return NEXT(mkdir)(path, mode); }
        int pipe2(int ends[2], int flags) { effect(); return NEXT(pipe2)(ends, flags); }

        """#

    init(_ scratch: ScratchFolder) async throws {
        library = scratch.path("kill.so")
        try scratch.write(Self.source, to: "kill.c")
        try await scratch.shell("PATH='\(Self.path)' cc -shared -fPIC -o kill.so kill.c -ldl")
    }

    /// Returns the environment variables that kill a program before the side effect with this number, counted from 1.
    func variables(before effect: Int) -> [Environment.Key: String] {
        ["LD_PRELOAD": library, "KILL_BEFORE": "\(effect)"]
    }
}
