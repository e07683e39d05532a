/** Forced garbage collections, for tests of what stays in memory. */

import { setImmediate } from "node:timers/promises";
import { setFlagsFromString } from "node:v8";
import { runInNewContext } from "node:vm";

export function collectGarbage(): void {
  setFlagsFromString("--expose-gc");
  (runInNewContext("gc") as () => void)();
}

/** Whether nothing else refers to the target of `reference`. */
export async function isCollected(reference: WeakRef<object>): Promise<boolean> {
  // A weak reference keeps its target until the current task ends.
  await setImmediate();
  collectGarbage();
  return reference.deref() === undefined;
}
