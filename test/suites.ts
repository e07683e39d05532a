/** The files of `npm run test:all` and `npm run test:release`, in parts that run side by side. */

import { globSync } from "node:fs";
import { join } from "node:path";
import { TIMED } from "./kafka/apache-tests/classes.ts";
import { filesOf, type Layer, selectTests } from "./layers.ts";

export interface Part {
  readonly name: string;
  readonly layer: Layer;
  /** Relative to the root. */
  readonly files: readonly string[];
}

/** The last runs of `test:release`, which need an idle machine. */
export const TIMED_RUNS = [
  {
    name: "timing",
    args: ["test/production/large-cluster.long.test.ts"],
    env: { QUORATE_CHECK_TIMING: "1" },
  },
  {
    name: "token expiry",
    args: ["test/kafka/apache-tests/apache-tests.long.test.ts", "-t", TIMED.className],
    env: { QUORATE_METHODS: TIMED.methods },
  },
];

/** Apache's own test classes, the migrations from and to its controllers, and the benchmarks. */
const RELEASE_TESTS =
  /^test\/(?:kafka\/)?(apache-tests|migration|mixed|replacement|bench(?=\/.*\.long))\//;
/** Each of these files is a job of the nightly workflow, and belongs to neither suite. */
const NIGHTLY_TESTS = /^test\/sim\/runs\/(http-seeds|mutants|seeds)\.long/;
/** These groups are parts of their own. They run last, and even out the lanes. */
const KAFKA_GROUPS = /^test\/kafka\/(configurations|differential|elections|fencing|follow|tls)\b/;
/** These files assert that no session expires, which does not hold on an overloaded machine. */
const IDLE_TESTS =
  /^test\/(?:kafka\/fencing|production|system\/fleet)\/(forward-proxy|many-sessions|restarted-proxy|runtimes|stock-brokers)\.long/;
/** The clients of this file need both cores: beside other work, their reads time out. */
const ALONE_TESTS = /^test\/system\/fleet\/(start-together)\.long/;
const GROUPS = [RELEASE_TESTS, ALONE_TESTS, IDLE_TESTS, KAFKA_GROUPS];
/** The long layers come first. The layer `containers` needs root. */
const ORDER: readonly Layer[] = [
  "sim",
  "kafka",
  "process",
  "docs",
  "system",
  "unit",
  "browser",
  "production",
];

export function isReleaseTest(path: string): boolean {
  return RELEASE_TESTS.test(path);
}

/** The parts of a queue have the same needs for CPU time. `all.ts` says when each queue runs. */
export function queueOf({ layer, files }: Part): "shared" | "idle" | "sim" | "alone" {
  if (layer === "sim") return "sim";
  if (files.some((path) => ALONE_TESTS.test(path))) return "alone";
  return files.some((path) => IDLE_TESTS.test(path)) ? "idle" : "shared";
}

export function partsOf(suite: "all" | "release"): Part[] {
  const parts = ORDER.flatMap((layer) => {
    const { include } = filesOf(layer, selectTests(["--long"]));
    const paths = globSync(include, { cwd: join(import.meta.dirname, "..") })
      .filter((path) => isReleaseTest(path) === (suite === "release"))
      .filter((path) => !NIGHTLY_TESTS.test(path))
      .sort();
    const nameOf = (path: string): string =>
      GROUPS.find((group) => group.test(path))?.exec(path)?.[1] ?? layer;
    return [...Map.groupBy(paths, nameOf)].map(([name, files]) => ({ name, layer, files }));
  });
  const isGroup = ({ name, layer }: Part): boolean => name !== layer;
  return [...parts.filter((part) => !isGroup(part)), ...parts.filter(isGroup)];
}
