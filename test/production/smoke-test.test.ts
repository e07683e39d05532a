/** `quorate smoke-test` against a deployment that works, and against one that does not. */

import { test } from "vitest";
import { STANDARD_AUTHORIZER } from "../../src/controller/config/controller-config.ts";
import type { Platform } from "../harness/production/platform.ts";
import { platformOf, runCommand } from "./hosted-cluster.ts";

function smokeTest({ url, bootstrapToken }: Platform, options = "") {
  const run = runCommand(`smoke-test --url ${url}${options}`, { BOOTSTRAP_TOKEN: bootstrapToken });
  let output = "";
  run.child.stdout?.on("data", (text) => (output += text));
  return Object.assign(run, { output: () => output });
}

const clustersOf = ({ owner }: Platform) => owner.registry.list().all();

test.concurrent("prints each step with its latency, removes its cluster, and leaves the others alone", async (context) => {
  const { expect } = context;
  const platform = await platformOf(context);
  await platform.owner.cluster.create({ size: 1 });
  const before = await clustersOf(platform);
  const { status, stdout, stderr } = await smokeTest(platform);
  expect([status, stderr]).toEqual([0, ""]);
  expect(stdout.split("\n").map((line) => line.replace(/ +\d+ ms$/, ""))).toEqual([
    expect.stringMatching(/^Testing http:\S+ with the cluster smoke-test-\w{12}\./),
    "ok      create a temporary cluster",
    "ok      find it over new connections",
    "ok      run a broker over HTTP",
    "ok      run a broker through the bridge",
    "ok      send heartbeats over WebSocket",
    "ok      create topics",
    "ok      make a conditional change",
    "ok      follow the log feed",
    "ok      restart the controllers",
    "ok      keep time during long work",
    "ok      keep both brokers for 15 s",
    "ok      fence a silent broker",
    "ok      keep an idle broker for 12 s",
    "ok      remove the cluster",
    "The deployment works.",
    "",
  ]);
  expect(await clustersOf(platform)).toEqual(before);
  const starts = platform.lines.filter(
    (line) => line.cluster === "default" && line.role === "leader",
  );
  expect(starts).toHaveLength(1);
});

test.concurrent("fails with the next step if a silent broker is not fenced, and removes its cluster", async (context) => {
  const { expect } = context;
  const platform = await platformOf(context);
  const run = smokeTest(platform, " --size 1");
  await expect.poll(run.output, { timeout: 120_000 }).toContain("keep time during long work");
  await platform.stopClock(1);
  const { status, stdout, stderr } = await run;
  expect([status, stderr]).toEqual([
    1,
    expect.stringContaining("Next step: Do not use this deployment"),
  ]);
  expect(stdout).toMatch(/^FAILED {2}fence a silent broker.*\nok {6}remove the cluster.*\n$/m);
  expect(await clustersOf(platform)).toEqual([]);
});

test.concurrent("fails with the next step if the clock stands still during long work", async (context) => {
  const { expect } = context;
  const platform = await platformOf(context);
  await platform.setConditions({ waitsInTimer: "all" });
  const { status, stdout, stderr } = await smokeTest(platform, " --size 1");
  expect([status, stderr]).toEqual([
    1,
    expect.stringContaining("Next step: Do not use this deployment: live brokers could be fenced"),
  ]);
  expect(stdout).toMatch(/^FAILED {2}keep time during long work.*\nok {6}remove the cluster.*\n$/m);
});

test.concurrent("removes its cluster after Ctrl-C, and lets it expire after kill -9", async (context) => {
  const { expect } = context;
  const platform = await platformOf(context);
  const interrupt = async (signal: NodeJS.Signals, after: string) => {
    const run = smokeTest(platform);
    await expect.poll(run.output, { interval: 5 }).toContain(after);
    run.child.kill(signal);
    return run;
  };
  for (const after of ["Testing", "run a broker through the bridge"]) {
    const stderr = "The smoke test was interrupted.\n";
    expect(await interrupt("SIGINT", after)).toMatchObject({ status: 1, stderr });
    expect(await clustersOf(platform)).toEqual([]);
  }
  await interrupt("SIGKILL", "create a temporary cluster");
  const [left] = await clustersOf(platform);
  expect(left!.expiry_timestamp_ms! - left!.created_timestamp_ms).toBe(900_000);
});

test.concurrent("names the token when the deployment refuses it", async (context) => {
  const platform = await platformOf(context);
  const { status, stdout, stderr } = await smokeTest({
    ...platform,
    bootstrapToken: "x".repeat(40),
  });
  context
    .expect([status, stderr])
    .toEqual([77, context.expect.stringContaining("Check the variable BOOTSTRAP_TOKEN")]);
  context.expect(stdout).toMatch(/\nFAILED {2}create a temporary cluster +\d+ ms\n$/);
});

test.concurrent("passes with one distant controller, an authorizer and other super users", async (context) => {
  const properties = { "authorizer.class.name": STANDARD_AUTHORIZER, "super.users": "User:ops" };
  const platform = await platformOf(context, { controllerCount: 1, properties });
  await platform.setConditions({ oneWayMs: { "0-1": 200 } });
  context.expect(await smokeTest(platform)).toMatchObject({ status: 0, stderr: "" });
});
