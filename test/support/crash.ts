/** Interrupts code that changes files. */

import fs from "node:fs";
import { syncBuiltinESMExports } from "node:module";
import { vi } from "vitest";

const CHANGES = ["renameSync", "rmSync", "writeFileSync"] as const;

/**
 * Fails every change below `folder` from the step with this number on, as if the process had ended.
 * Returns whether it came that far.
 */
export async function crashAt(
  step: number,
  folder: string,
  action: () => unknown,
): Promise<boolean> {
  let steps = 0;
  const spies = CHANGES.map((name) => {
    const original = fs[name] as (...args: unknown[]) => void;
    return vi.spyOn(fs, name).mockImplementation((...args: unknown[]) => {
      if (String(args[0]).startsWith(folder) && steps++ >= step) throw new Error("crash");
      original(...args);
    });
  });
  syncBuiltinESMExports();
  try {
    await action();
  } catch (error) {
    if (steps <= step) throw error;
  } finally {
    for (const spy of spies) spy.mockRestore();
    syncBuiltinESMExports();
  }
  return steps > step;
}
