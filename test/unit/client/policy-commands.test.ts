/** The commands of `quorate policy`. */

import { expect, onTestFinished, test, vi } from "vitest";
import { checkPolicies } from "../../../cli/metadata/policy-commands.ts";
import { sleep } from "../../../client/http/backoff.ts";
import { FakeGateway, json, silent } from "./fake-gateway.ts";
import { RestartCluster } from "./restart-cluster.ts";

test("quorate policy check waits for a cluster whose topics take a minute to read", async () => {
  vi.useFakeTimers({ toFake: ["setTimeout", "clearTimeout", "performance"] });
  onTestFinished(() => void vi.useRealTimers());
  const result = json({
    violations: [],
    violation_count: 0,
    inheriting_topics: [],
    inheriting_topic_count: 0,
  });
  const gateway = new FakeGateway().give(
    (signal) => Promise.race([sleep(60_000).then(result), silent(signal)]),
    json({ metadata: { next: null }, data: [] }),
  );
  const output = checkPolicies(gateway.client({ timeoutMs: 15_000 })).catch(String);
  await vi.advanceTimersByTimeAsync(60_000);
  expect(await output).toMatchObject({ lines: ["No violations."] });
  expect(gateway.seen).toHaveLength(2);
});

test("quorate policy set names the bounds that a more specific policy overrides", async () => {
  const cluster = await RestartCluster.start();
  const set = async (line: string) => {
    await cluster.command(`policy set ${line}`);
    return cluster.notes;
  };
  expect(
    await set("base --prefix a --replication-factor 3.. --partitions ..9 --max-topics 9"),
  ).toEqual([]);
  expect(await set("small --prefix a- --replication-factor ..3 --max-topics 5")).toEqual([
    "Policy small overrides these bounds of policy base, so they do not apply to a-*: --replication-factor 3..",
  ]);
  await cluster.client.topics.create({ topic_name: "a-1", replication_factor: 1 });
  expect(await set("trial --topic a1 --replication-factor ..3 --action warn")).toEqual([]);
  expect(await set("equal --prefix a --partitions ..5")).toEqual([]);
  expect(await set("apart --topic b --partitions 1 --config retention.ms=..9")).toEqual([]);
  expect(await set("all --all-topics --config retention.ms=5.. --config segment.ms=5..")).toEqual([
    "Policy apart overrides these bounds of policy all, so they do not apply to b: --config retention.ms=5..",
  ]);
});
