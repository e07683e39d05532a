// Lets the work for HTTP clients yield to the controller when both want the same core.

import { constants, getPriority, setPriority } from "node:os";

/** A third of the usual share on Linux. With less, other programs of a busy machine would make health checks time out. */
const NICE_STEPS = 5;

/** Returns the new nice value. On Linux the id 0 is the calling thread; on other systems it is the whole process. */
export function lowerPriority(pid: number): number {
  const priority = Math.min(getPriority() + NICE_STEPS, constants.priority.PRIORITY_LOW);
  try {
    setPriority(pid, priority);
  } catch {
    // The process has exited, or a sandbox forbids the call.
  }
  return priority;
}
