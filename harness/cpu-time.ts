/** The CPU time of synchronous code. */

import { setFlagsFromString } from "node:v8";
import { runInNewContext } from "node:vm";

/** Before Node 22.19 there is only the usage of the process, which includes the helper threads of the engine. */
const cpuUsage = process.threadCpuUsage ?? process.cpuUsage;

/** Runs the function and returns its result, and an upper bound of the CPU time of this thread in ms. */
export function withCpuTime<T>(run: () => T): { readonly result: T; readonly cpuMs: number } {
  const beganMs = performance.now();
  const beganCpu = cpuUsage();
  const result = run();
  const { user, system } = cpuUsage(beganCpu);
  // The first includes waiting for a core; the second advances in ticks of the kernel.
  const cpuMs = Math.min(performance.now() - beganMs, (user + system) / 1000);
  return { result, cpuMs };
}

/** Collects the garbage of clients and of preparations, so that measured code in the same process does not pay for it. */
export function collectGarbage(): void {
  setFlagsFromString("--expose-gc");
  runInNewContext("gc()");
}
