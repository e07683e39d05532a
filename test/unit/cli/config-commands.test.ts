/** What `quorate config` says about settings that live in properties files. */

import { expect, test } from "vitest";
import { RestartCluster } from "../client/restart-cluster.ts";

const cluster = await RestartCluster.start({ properties: { "log.cleanup.policy": "compact" } });
const caveat = (name: string) =>
  `${name} is not set in the metadata log. The brokers' properties files may set another value.`;

test.each([
  ["retention.ms", "604800000", [caveat("retention.ms")]],
  ["cleanup.policy", "compact", [caveat("cleanup.policy")]],
  ["min.insync.replicas", "2", []],
])(
  "config get %s prints %s, with a caveat unless that is in the log",
  async (name, value, notes) => {
    expect(await cluster.command(`config get ${name} --topic orders`)).toEqual([0, value]);
    expect(cluster.notes).toEqual(notes);
  },
);

test("config list has a caveat only if it shows inherited values", async () => {
  await cluster.command("config list --topic orders");
  expect(cluster.notes).toEqual([]);
  await cluster.command("config list --topic orders --all");
  expect(cluster.notes).toEqual([
    "Values from DEFAULT_CONFIG or STATIC_BROKER_CONFIG are not in the metadata log. The brokers' properties files may set different values.",
  ]);
});
