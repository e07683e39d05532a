/** Planted bugs are patches of the source code and must fit its current text. */

import { readFileSync } from "node:fs";
import { expect, test } from "vitest";
import { HTTP_CHECKS } from "../http/checks/names.ts";
import { OLDER_BUILD } from "../tool/older-build.ts";
import { everyInvariant } from "../world/every-invariant.ts";
import { everyMutant } from "./every-mutant.ts";
import { WITHOUT_ASSERTIONS } from "./without-assertions.ts";

const patches = everyMutant
  .flatMap(({ name, patches: own }) => own.map((patch) => ({ name, ...patch })))
  .concat(OLDER_BUILD.map((patch) => ({ name: "older build", ...patch })))
  .concat(WITHOUT_ASSERTIONS.map((patch) => ({ name: "a build without assertions", ...patch })));

test.each(patches)("the text that $name replaces occurs once in $file", ({ file, find }) => {
  const source = readFileSync(new URL(`../../../${file}`, import.meta.url), "utf8");
  expect(source.split(find)).toHaveLength(2);
});

test("planted bugs have unique names", () => {
  const names = everyMutant.map(({ name }) => name);
  expect(new Set(names).size).toBe(names.length);
});

test("every invariant has a planted bug that it must detect", () => {
  const named = new Set(everyMutant.flatMap(({ detectedBy }) => detectedBy ?? []));
  // The simulated storage and the files in `damage/`, `deployments/`, `fencing/`, `messages/`,
  // `parking/`, `preference/` and `restore/` check these rules themselves.
  const rules = [
    "reads-verified",
    "live-broker-stays",
    "crash-is-detected",
    "one-failure-at-a-time",
    "last-replica-awaited",
    "wait-for-replica-ends",
    "producers-continue",
    "silence-is-held",
    "hold-ends",
    "progress-or-reason",
    "operations-end",
    "maintenance-ends",
    "parks-only-when-idle",
    "parked-replies-are-current",
    "idle-cluster-parks",
    "request-wakes",
    "preferred-voter-leads",
    "handovers-are-rare",
    "newer-metadata-kept",
    "protections-are-kept",
    "deployment-takes-effect",
  ];
  const names = [...everyInvariant().map(({ name }) => name), ...rules, ...HTTP_CHECKS];
  expect([...named].sort()).toEqual(names.sort());
});
