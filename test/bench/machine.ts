/** Describes the machine of a run. */

import { readFileSync } from "node:fs";
import { cpus, release, totalmem } from "node:os";

export interface Machine {
  readonly cpu: string;
  readonly cores: number;
  readonly memoryGib: number;
  readonly kernel: string;
  readonly node: string;
}

export function thisMachine(): Machine {
  const all = cpus();
  return {
    cpu: withGeneration(
      all[0]?.model ?? "unknown",
      process.platform === "linux" ? readFileSync("/proc/cpuinfo", "utf8") : "",
    ),
    cores: all.length,
    memoryGib: Math.round(totalmem() / 2 ** 30),
    kernel: release(),
    node: process.version,
  };
}

/** Virtual machines can give one name to processors whose speeds differ several times over. */
export function withGeneration(name: string, cpuInfo: string): string {
  const [, family, model] = /^cpu family\s*: (\d+)\nmodel\s*: (\d+)$/m.exec(cpuInfo) ?? [];
  return family === undefined ? name : `${name}, family ${family}, model ${model}`;
}
