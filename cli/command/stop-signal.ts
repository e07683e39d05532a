// When a command that runs until it is stopped has to end.

const PARENT_CHECK_MS = 250;
/**
 * Tools for log rotation and for JVMs send these. By default they end Node, and SIGUSR1 opens its
 * debugger to all local users.
 */
const IGNORED_SIGNALS = ["SIGHUP", "SIGQUIT", "SIGUSR1", "SIGUSR2"];

/** Resolves at the first signal to stop. A second signal ends the process at once. */
export function stopSignal(): Promise<void> {
  let isStopping = false;
  for (const signal of IGNORED_SIGNALS) process.on(signal, () => undefined);
  // Node undoes the effect of nohup on SIGHUP, but nohup also redirects the output away from the
  // terminal.
  const hasTerminal = process.stdout.isTTY || process.stderr.isTTY;
  return new Promise((stopped) => {
    for (const signal of ["SIGINT", "SIGTERM", ...(hasTerminal ? ["SIGHUP"] : [])]) {
      process.on(signal, () => {
        // Unlike the default effect of the signal, this kills the controllers.
        if (isStopping) process.exit(1);
        isStopping = true;
        stopped();
      });
    }
    if (process.env.npm_lifecycle_event !== undefined) onParentExit(stopped);
  });
}

/**
 * npm passes signals to the shell in which it runs a script. The shell ends without passing them
 * on.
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
