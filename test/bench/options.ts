/**
 * Parses and validates the command line: the cases, the amount of measurements, and the path of the
 * JSON file.
 */

import { parseArgs } from "node:util";
import { COLUMNS, FAULT_NAMES } from "./applications/results.ts";
import type { Case } from "./case/case.ts";
import { EVERY_CASE } from "./case/every-case.ts";
import { defaultJsonPath } from "./json.ts";
import { FULL, type Plan, SMOKE } from "./plan.ts";

export const USAGE = `npm run bench -- [case...] [options]

${EVERY_CASE.map(({ id, title, isOnRequest }) => `  ${id.padEnd(17)} ${title}${isOnRequest ? " (only if named)" : ""}`).join("\n")}

  --smoke           a short run of every case, to check that it works
  --rounds <n>      number of rounds (3)
  --clients <n,...> clients of "topics" (1,8,32,128,384)
  --sizes <n,...>   partitions at which the growing cluster is measured (1000,10000,100000,1000000)
  --topics <n,...>  topics of the clusters of "large-clusters" (30000,60000,100000)
  --only <part>     of "large-clusters" only the "leader-changes" and waits of heartbeats, or the "comparison" with Apache
  --states <text>   of the states in which "large-clusters" counts leader changes, only those with this text in their name
  --partitions <n>  partitions of the cluster of "most-partitions" (2000000)
  --faults <f,...>  of "applications" only these faults, such as crash,controllerAndBroker,lostLinks
  --controllers <c,...> of "applications" only these controllers (machines,miniflare,apache)
  --json <file>     path of the JSON file (test/bench/results/<time>.json)
  --against <a,...> the systems to compare with (apache,apache-without-linger,etcd)
  --ours            only Quorate

"growth" uses the results of "restart" and "fencing", so include these. "network" and "idle-elections" need root.`;

const OTHER_SYSTEMS = ["apache", "apache-without-linger", "etcd"];
const CONTROLLERS = COLUMNS.map(({ controllers }) => controllers);

export interface Options {
  readonly cases: readonly Case[];
  readonly plan: Plan;
  readonly jsonPath: string;
  /** The systems that are measured besides Quorate. */
  readonly against: readonly string[];
}

/** Throws a clear message for invalid options. */
export function readOptions(args: readonly string[]): Options {
  const { values, positionals } = parseArgs({
    args: [...args],
    allowPositionals: true,
    options: {
      smoke: { type: "boolean", default: false },
      ours: { type: "boolean", default: false },
      rounds: { type: "string" },
      clients: { type: "string" },
      against: { type: "string" },
      sizes: { type: "string" },
      topics: { type: "string" },
      partitions: { type: "string" },
      only: { type: "string" },
      states: { type: "string" },
      faults: { type: "string" },
      controllers: { type: "string" },
      json: { type: "string" },
    },
  });
  const base = withStates(values.smoke ? SMOKE : FULL, values.states);
  return {
    cases: casesOf(positionals),
    plan: {
      ...base,
      rounds: values.rounds === undefined ? base.rounds : count("--rounds", values.rounds),
      clients: values.clients?.split(",").map((text) => count("--clients", text)) ?? base.clients,
      sizes: values.sizes === undefined ? base.sizes : sizesOf(values.sizes, base),
      ...(values.topics === undefined ? {} : clustersOf(values.topics, base)),
      ...(values.partitions !== undefined && {
        largest: { ...base.largest, partitions: count("--partitions", values.partitions) },
      }),
      ...withoutOtherParts(values.only),
      ...(values.faults !== undefined && {
        faults: namesOf("--faults", values.faults, FAULT_NAMES),
      }),
      ...(values.controllers !== undefined && {
        controllers: namesOf("--controllers", values.controllers, CONTROLLERS),
      }),
    },
    jsonPath: values.json ?? defaultJsonPath(),
    against: values.ours
      ? []
      : namesOf("--against", values.against ?? OTHER_SYSTEMS.join(), OTHER_SYSTEMS),
  };
}

/**
 * Each case once and in the order of the table, because later ones use the results of earlier ones.
 */
function casesOf(names: readonly string[]): readonly Case[] {
  if (names.length === 0) return EVERY_CASE.filter(({ isOnRequest }) => !isOnRequest);
  const wanted = new Set(names);
  for (const name of wanted) {
    if (EVERY_CASE.some(({ id }) => id === name)) continue;
    throw new Error(
      `There is no case ${name}: there are ${EVERY_CASE.map(({ id }) => id).join(", ")}`,
    );
  }
  return EVERY_CASE.filter(({ id }) => wanted.has(id));
}

function namesOf(option: string, text: string, known: readonly string[]): readonly string[] {
  const names = text.split(",");
  if (names.every((name) => known.includes(name))) return names;
  throw new Error(`${option} takes ${known.join(", ")}, not ${text}`);
}

/** A cluster only grows, and `fencing` adds its brokers' own partitions at the first two sizes. */
function sizesOf(text: string, { fencedSmall, fencedLarge }: Plan): readonly number[] {
  const sizes = text.split(",").map((size) => count("--sizes", size));
  const isAscending = sizes.every((size, index) => index === 0 || size > (sizes[index - 1] ?? 0));
  const [first = 0, second = fencedLarge] = sizes;
  if (isAscending && first >= fencedSmall && second >= fencedLarge) return sizes;
  throw new Error(
    `--sizes takes ascending numbers, the first at least ${fencedSmall}, the second at least ${fencedLarge}, not ${text}`,
  );
}

/** Brokers fail in a cluster of each size; the leader changes are measured in the last one. */
function clustersOf(
  text: string,
  { failures, stability }: Plan,
): Pick<Plan, "failures" | "stability"> {
  const counts = text.split(",").map((topics) => count("--topics", topics));
  const [first] = failures;
  if (first === undefined) throw new Error("The plan has no clusters for --topics");
  return {
    failures: counts.map((topics) => ({ ...first, topics })),
    stability: { ...stability, topics: counts.at(-1) ?? stability.topics },
  };
}

function withStates(plan: Plan, text: string | undefined): Plan {
  if (text === undefined) return plan;
  const all = FULL.stability.states;
  const states = all.filter((name) => name.includes(text));
  if (states.length > 0) return { ...plan, stability: { ...plan.stability, states } };
  throw new Error(
    `--states takes a part of one of these names, not ${text}:\n  ${all.join("\n  ")}`,
  );
}

function withoutOtherParts(part: string | undefined): Partial<Plan> {
  if (part === undefined) return {};
  const stability = { states: [], topics: 0 };
  if (part === "leader-changes") return { failures: [] };
  if (part === "comparison") return { stability };
  throw new Error(`--only takes leader-changes or comparison, not ${part}`);
}

/** The positive integer in the value of an option. */
export function count(option: string, text: string): number {
  const value = Number(text);
  if (Number.isInteger(value) && value > 0) return value;
  throw new Error(`${option} takes whole numbers above 0, not ${text}`);
}
