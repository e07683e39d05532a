import { setImmediate } from "node:timers/promises";
import { setFlagsFromString } from "node:v8";
import { runInNewContext } from "node:vm";
import { expect, test } from "vitest";
import { hiddenClassPin } from "../../../src/base/hidden-class.ts";

setFlagsFromString("--expose-gc");
const collectGarbage = runInNewContext("gc") as () => void;

test("hiddenClassPin retains only the newest object during a garbage collection", async () => {
  const kept = hiddenClassPin<{ n: number }>();
  const older = new WeakRef(kept({ n: 1 }));
  const newest = new WeakRef(kept({ n: 2 }));
  // The target of a new WeakRef is retained until the end of the current job.
  await setImmediate();
  collectGarbage();
  expect(older.deref()).toBeUndefined();
  expect(newest.deref()).toEqual({ n: 2 });
});

test("hiddenClassPin returns its argument", () => {
  const made = { n: 1 };
  expect(hiddenClassPin<typeof made>()(made)).toBe(made);
});
