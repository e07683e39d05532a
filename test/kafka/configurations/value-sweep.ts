/**
 * Gives each property that has an effect a series of unusual values, and parses them with Apache's
 * KafkaConfig and with Quorate.
 */

import { readFileSync } from "node:fs";
import { devNull } from "node:os";
import { join } from "node:path";
import { readControllerFile } from "../../../host/controller/controller-file.ts";
import { nodeConfig } from "../../../src/controller/config/properties/node-config.ts";
import { hasEffect } from "../../../src/controller/config/properties/property-readers.ts";
import { parseProperties } from "../../../src/state/java/java-properties.ts";
import type { SessionProcess } from "../../harness/kafka/session-process.ts";
import { ROOT } from "../../support/command.ts";
import { defaultProperties } from "./row.ts";

const BASE = defaultProperties({ folder: "/unused", port: 9093 });
const VALUES = [
  ...["", "*", ",", "TRUE ", "0.5", "0x10"],
  ...["0", "1", "-1", "-2", " +07 ", "2147483647", "9223372036854775807"],
];
const ADDRESSES = [
  "a:1,",
  "a:1 , a:1",
  ":1",
  "a:0",
  "a:65536",
  "[::1]:1",
  "::1:1",
  "SSL://a_b:1",
  "*:1",
];
const FURTHER_VALUES: Readonly<Record<string, readonly string[]>> = {
  "process.roles": ["controller,", "Controller", "controller , controller"],
  "controller.quorum.bootstrap.servers": ADDRESSES,
  "controller.quorum.voters": [
    ...ADDRESSES.map((address) => `1@${address}`),
    "+1@a:1",
    "1@a:1,1@b:2",
  ],
  "log.dirs": ["a,a", "a b"],
  "log.cleanup.policy": ["compact , delete", "delete,delete", "Delete"],
  "max.connections.per.ip.overrides": [
    "a:1",
    "::1:1",
    "[::1]:1",
    "*:1",
    "10.0.0.1 : -1,",
    "10.0.0.1:x",
  ],
};

/**
 * Each pattern matches results of `sweepValues`. The subject is the first cell of a row in
 * kafka-differences.md.
 */
export const VALUE_DIFFERENCES: readonly (readonly [pattern: RegExp, subject: string])[] = [
  [
    /^Apache (authorizer\.class\.name|security\.providers)=/,
    "Java classes for policies, principals, quotas, authorization and authentication",
  ],
  [
    /^Apache (broker\.session\.timeout\.ms=(-?\d| \+07 )|log\.flush\.\S+=-\d)$/,
    "values below a usable minimum",
  ],
  [
    /^Apache (controller\.quorum\.\w+\.timeout\.ms|max\.connections|max\.connection\.creation\.rate)=0$/,
    "values below a usable minimum",
  ],
  [
    /^Quorate (\S+\.class(\.name)?|advertised\.listeners|log\.dir)=,?$/,
    "an empty value that Kafka refuses",
  ],
  [
    /^Quorate (group\.\S+|log\.retention\.\w+|connections\.max\.idle\.ms)= ?[-+]?\d{1,10} ?$/,
    "validation of properties",
  ],
];

/**
 * Returns `<Apache or Quorate> <name>=<value>` for each value that only this controller accepts.
 */
export async function sweepValues(java: SessionProcess): Promise<string[]> {
  const base = new Map(Object.entries(BASE));
  const known = parseProperties(
    readFileSync(join(ROOT, "test/fixtures/kafka-newest/property-types.txt"), "latin1"),
  );
  const cases = [...known.keys()]
    .filter((name) => hasEffect(base, name, nodeConfig(base)))
    .flatMap((name) =>
      [...VALUES, ...(FURTHER_VALUES[name] ?? [])].map((value) => ({ name, value })),
    );
  const { verdicts } = (await java.ask("parse", { properties: BASE, cases })) as {
    verdicts: ("accepted" | "refused" | "unknown")[];
  };
  return cases.flatMap(({ name, value }, index) => {
    const verdict = quorateVerdict(name, value);
    // The pinned release does not know the properties of newer ones.
    if (verdicts[index] === "unknown" || verdicts[index] === verdict) return [];
    return `${verdict === "accepted" ? "Quorate" : "Apache"} ${name}=${value}`;
  });
}

function quorateVerdict(name: string, value: string): "accepted" | "refused" {
  const overrides = Object.entries({ ...BASE, [name]: value }).map((entry) => entry.join("="));
  try {
    readControllerFile(devNull, overrides);
    return "accepted";
  } catch {
    return "refused";
  }
}
