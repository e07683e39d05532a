/** The CPU time of synchronous code. */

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
