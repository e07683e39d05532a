// Lets a running `quorate controller` switch to a directory prepared by `quorate recover`. The host
// polls for a pending replacement (see `replacement.ts`), stops the controller, moves the new files
// into place, and starts it again.

import { whileLocked } from "../storage/data/data-lock.ts";
import { isFenced, setFenced } from "../storage/data/meta-properties.ts";
import { completeReplacement, hasReplacement } from "../storage/data/replacement.ts";

export interface RunningController {
  /** Resolves with the reason when the controller cannot continue. */
  readonly failed: Promise<Error>;
  /**
   * Hands over the leadership, and ends workerd. The lock and the sockets are released when this
   * process exits.
   */
  stop(): Promise<void>;
}

const POLL_MS = 250;

/**
 * Cleans up after an interrupted command. It completes a replacement that was already decided, or
 * abandons a conversion that was not. Throws if that is needed while a controller is running.
 */
export async function completeWhileStopped(directory: string): Promise<void> {
  if (!hasReplacement(directory) && !isFenced(directory)) return;
  await whileStopped(directory, () => {
    completeReplacement(directory);
    setFenced(directory, false);
  });
}

/** Runs `action` while no controller can start in a directory. Throws if one runs. */
export async function whileStopped<T>(directory: string, action: () => T): Promise<T> {
  return await whileLocked(directory, "Stop that controller first.", action);
}

/**
 * Stops the controller when a replacement of its directory is decided, completes that, and
 * continues with the result of `restart`.
 */
export function followReplacements(
  directory: string,
  first: RunningController,
  restart: () => Promise<RunningController>,
): RunningController {
  const failed = Promise.withResolvers<Error>();
  let running = first;
  let replacing: Promise<void> | null = null;
  const replace = async (): Promise<void> => {
    await running.stop();
    completeReplacement(directory);
    running = await restart();
    void running.failed.then(failed.resolve);
    replacing = null;
  };
  void first.failed.then(failed.resolve);
  const timer = setInterval(() => {
    if (replacing === null && hasReplacement(directory))
      replacing = replace().catch(failed.resolve);
  }, POLL_MS);
  return {
    failed: failed.promise,
    async stop() {
      clearInterval(timer);
      await replacing;
      await running.stop();
    },
  };
}
