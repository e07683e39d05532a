// The log that `quorate start` prints when the controllers are killed, and when it prints a line
// later than its event.

import { spawn } from "node:child_process";
import { once } from "node:events";
import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { createInterface } from "node:readline";
import { expect, onTestFinished, test } from "vitest";
import { QuorateClient } from "../../../client/quorate-client.ts";
import { KafkaClient } from "../../../host/local/demo/kafka-client.ts";
import { runningProcesses } from "../../../host/storage/data/running-processes.ts";
import { present } from "../../../src/base/assert.ts";
import { MAIN } from "../../harness/command.ts";
import { freeTriple } from "../../support/free-triple.ts";

interface LogLine {
  readonly event: string;
  readonly time: string;
  readonly outcome?: string;
  readonly resources?: readonly string[];
}

/** Runs `quorate start` until it is ready. `stop` ends it and returns its log. */
async function runStart() {
  const data = mkdtempSync(join(tmpdir(), "quorate-log-"));
  const [httpPort, kafkaPort] = [await freeTriple(), await freeTriple()];
  const options = ["--data", data, "--http-port", `${httpPort}`, "--kafka-port", `${kafkaPort}`];
  const command = spawn(process.execPath, [MAIN, "start", "--log", "json", ...options]);
  const closed = once(command, "close");
  const lines: LogLine[] = [];
  createInterface(command.stdout).on("line", (line) => lines.push(JSON.parse(line)));
  const stop = async (): Promise<readonly LogLine[]> => {
    command.kill("SIGTERM");
    command.kill("SIGCONT");
    await closed;
    return lines;
  };
  onTestFinished(async () => {
    await stop();
    rmSync(data, { recursive: true, maxRetries: 10 });
  });
  for await (const line of createInterface(command.stderr)) {
    if (line.startsWith("Press Ctrl-C")) break;
  }
  command.stderr.resume();
  const workerd = runningProcesses().find(({ command }) => {
    return command.includes("workerd serve") && command.includes(data);
  });
  const client = new QuorateClient({ url: `http://127.0.0.1:${httpPort}` });
  const { leader_id: leaderId } = (await client.quorum.get()).value;
  const kafka = await KafkaClient.open(kafkaPort + leaderId - 3000);
  onTestFinished(() => kafka.close());
  return { command, workerdPid: present(workerd ?? null, "workerd runs").pid, kafka, stop };
}

async function setQuota(kafka: KafkaClient, user: string): Promise<void> {
  const entity = [{ entityType: "user", entityName: user }];
  const ops = [{ key: "producer_byte_rate", value: 1000, remove: false }];
  const { entries } = await kafka.call("alterClientQuotas", { entries: [{ entity, ops }] });
  expect(entries.map(({ errorCode }) => errorCode)).toEqual([0]);
}

function quotaChanges(lines: readonly LogLine[]): readonly LogLine[] {
  return lines.filter(({ outcome, resources }) => {
    return outcome === "changed" && resources?.[0]?.startsWith("ClientQuota:");
  });
}

test("each acknowledged change has its audit line although SIGKILL follows the response", async () => {
  const { workerdPid, kafka, stop } = await runStart();
  const users = Array.from({ length: 50 }, (_, index) => `u${index}`);
  await Promise.all(users.map((user) => setQuota(kafka, user)));
  process.kill(workerdPid, "SIGKILL");
  expect(quotaChanges(await stop()).map(({ resources }) => resources)).toEqual(
    users.map((user) => [`ClientQuota:user=${user}`]),
  );
});

test("a line has the time of its event, also when it is printed later", async () => {
  const { command, kafka, stop } = await runStart();
  command.kill("SIGSTOP");
  const sentMs = Date.now();
  await setQuota(kafka, "alice");
  const acknowledgedMs = Date.now();
  await expect.poll(() => Date.now()).toBeGreaterThan(acknowledgedMs);
  const lines = await stop();
  const [change] = quotaChanges(lines);
  expect(Date.parse(change?.time ?? "")).toBeGreaterThanOrEqual(sentMs);
  expect(Date.parse(change?.time ?? "")).toBeLessThanOrEqual(acknowledgedMs);
});
