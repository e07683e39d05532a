/** The tests that the arguments of `npm test` select. */

import { expect, test } from "vitest";
import { selectTests } from "../layers.ts";

test.each([
  ["-t vote", "--project=unit --project=sim --project=process -t vote", false],
  ["kafka docs", "--project=kafka --project=docs", false],
  ["kafka --long migration", "--project=kafka migration", true],
  ["test/browser/load.test.ts", "test/browser/load.test.ts", false],
  ["test/sim/runs/seeds.long", "test/sim/runs/seeds.long", true],
])("npm test -- %s runs vitest %s; with long tests: %s", (args, vitestArgs, isLong) => {
  const selected = { vitestArgs: vitestArgs.split(" "), isLong };
  expect(selectTests(args.split(" "))).toEqual({ ...selected, isResumed: false });
  expect(selectTests([...args.split(" "), "--resume"])).toEqual({ ...selected, isResumed: true });
});
