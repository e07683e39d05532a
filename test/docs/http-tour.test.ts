/**
 * The tour of docs/reference/http-api.md on the cluster of the README; in a long run at the speed
 * of a person.
 */

import { readFileSync } from "node:fs";
import { join } from "node:path";
import { setTimeout as wait } from "node:timers/promises";
import { expect, test } from "vitest";
import type { QuorateClient } from "../../client/quorate-client.ts";
import { isLongRun } from "../layers.ts";
import { testFolder } from "../support/command.ts";
import { startDev } from "../support/dev-project.ts";
import { examplesOf, shellIn } from "./guide-shell.ts";
import { startPrintedBroker } from "./printed-broker.ts";

/**
 * The pauses imitate a reader; nothing is synchronized by them. The long one exceeds a broker's
 * session timeout.
 */
const PAUSE_MS = 1000;
const LONG_PAUSE_MS = 12_000;

/** All metadata, without the lines that name its offset. */
async function metadataOf(client: QuorateClient): Promise<object[]> {
  const lines: object[] = [];
  for await (const line of client.log.image()) lines.push(line);
  return lines.slice(1, -1);
}

async function takeTour({ cwd, client }: { cwd: string; client: QuorateClient }): Promise<void> {
  const before = await metadataOf(client);
  const shell = await shellIn(cwd);
  const examples = examplesOf("docs/reference/http-api.md");
  expect(examples.length).toBeGreaterThan(10);
  for (const { command, output } of examples) {
    expect(await shell.run(command), command).toBe(output);
    if (isLongRun()) await wait(command.includes("HEARTBEATS=") ? LONG_PAUSE_MS : PAUSE_MS);
  }
  expect(await metadataOf(client)).toEqual(before);
}

test("the tour gets the documented responses without a broker and again with one, and leaves the cluster as it was", async () => {
  const quorum = await startDev();
  await takeTour(quorum);
  const properties = readFileSync(join(quorum.cwd, ".wrangler/state/server.properties"), "utf8");
  const { broker, session } = await startPrintedBroker(properties + quorum.output(), testFolder());
  await takeTour(quorum);
  await session.produce("orders", { prefix: "after", count: 10 });
  expect(await session.consume("orders", { group: "g", count: 20 })).toMatchObject({
    consumed: 20,
  });
  expect(quorum.output()).toMatch(/^[\d:]{8} broker 11 joined$/m);
  expect(quorum.output()).toMatch(/^[\d:]{8} User:ANONYMOUS created Topic:orders$/m);
  await broker.stop();
  await expect.poll(quorum.output).toContain("broker 11 shut down, 0 partitions moved, 8 offline");
});
