// Tells a long-running command when to stop: on a signal, or when npm's shell around it exits.

const PARENT_CHECK_MS = 250;
/**
 * Signals within this time count as one. If npm's shell is bash, it replaces itself with our
 * command, and one Ctrl-C then arrives twice: from the terminal and from npm.
 */
const DUPLICATE_SIGNAL_MS = 1000;
/**
 * Tools for log rotation and for JVMs send these. By default they end Node, and SIGUSR1 opens its
 * debugger to all local users.
 */
const IGNORED_SIGNALS = ["SIGHUP", "SIGQUIT", "SIGUSR1", "SIGUSR2"];

/** Resolves at the first stop signal. Another signal over a second later exits immediately. */
export function stopSignal(): Promise<void> {
  let firstSignalMs: number | undefined;
  for (const signal of IGNORED_SIGNALS) process.on(signal, () => undefined);
  // Stop on SIGHUP only if we write to a terminal. Node resets nohup's signal handling, so we
  // recognize nohup by the redirected output.
  const hasTerminal = process.stdout.isTTY || process.stderr.isTTY;
  return new Promise((stopped) => {
    for (const signal of ["SIGINT", "SIGTERM", ...(hasTerminal ? ["SIGHUP"] : [])]) {
      process.on(signal, () => {
        firstSignalMs ??= performance.now();
        // `process.exit` runs the exit handlers that kill the controllers. Dying by signal would
        // not.
        if (performance.now() - firstSignalMs > DUPLICATE_SIGNAL_MS) process.exit(1);
        stopped();
      });
    }
    if (process.env.npm_lifecycle_event !== undefined) onParentExit(stopped);
  });
}

/**
 * Polls for our parent's exit. npm forwards signals to its shell, but dash exits without relaying
 * them.
 */
function onParentExit(exited: () => void): void {
  const parent = process.ppid;
  const timer = setInterval(() => {
    if (process.ppid === parent) return;
    clearInterval(timer);
    exited();
  }, PARENT_CHECK_MS);
  timer.unref();
}
