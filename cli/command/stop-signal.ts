// When a command that runs until it is stopped has to end.

const PARENT_CHECK_MS = 250;
/**
 * Where npm's shell is bash, that shell replaces itself with the command. One Ctrl-C then arrives
 * twice: from the terminal, and from npm.
 */
const DUPLICATE_SIGNAL_MS = 1000;
/**
 * Tools for log rotation and for JVMs send these. By default they end Node, and SIGUSR1 opens its
 * debugger to all local users.
 */
const IGNORED_SIGNALS = ["SIGHUP", "SIGQUIT", "SIGUSR1", "SIGUSR2"];

/** Resolves at the first signal to stop. One that comes over a second later ends the process. */
export function stopSignal(): Promise<void> {
  let firstSignalMs: number | undefined;
  for (const signal of IGNORED_SIGNALS) process.on(signal, () => undefined);
  // Node undoes the effect of nohup on SIGHUP, but nohup also redirects the output away from the
  // terminal.
  const hasTerminal = process.stdout.isTTY || process.stderr.isTTY;
  return new Promise((stopped) => {
    for (const signal of ["SIGINT", "SIGTERM", ...(hasTerminal ? ["SIGHUP"] : [])]) {
      process.on(signal, () => {
        firstSignalMs ??= performance.now();
        // Unlike the default effect of the signal, this kills the controllers.
        if (performance.now() - firstSignalMs > DUPLICATE_SIGNAL_MS) process.exit(1);
        stopped();
      });
    }
    if (process.env.npm_lifecycle_event !== undefined) onParentExit(stopped);
  });
}

/**
 * npm passes signals to the shell in which it runs a script. dash ends without passing them on.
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
