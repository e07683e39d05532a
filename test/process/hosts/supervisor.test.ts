// `quorate start` restarts controllers that exit, transfers leadership before a controller that
// gets SIGTERM, and fails when no majority can run.

import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { expect, onTestFinished, test } from "vitest";
import { QuorateClient } from "../../../client/quorate-client.ts";
import { KafkaClient } from "../../../host/local/demo/kafka-client.ts";
import { type RunningQuorum, type StartOptions, start } from "../../../host/local/start.ts";
import { runningProcesses } from "../../../host/storage/data/running-processes.ts";
import { RestartBackoff } from "../../../host/workerd/restart-backoff.ts";
import { MAIN } from "../../harness/command.ts";
import { freeTriple } from "../../support/free-triple.ts";
import { workerSource } from "./echo-source.ts";

/** A quorum whose output can be awaited. */
class Started {
  readonly data = mkdtempSync(join(tmpdir(), "quorate-supervisor-"));
  readonly #lines: string[] = [];
  #onLine: () => void = () => undefined;

  async start(options: Partial<StartOptions>): Promise<RunningQuorum & { kafkaPort: number }> {
    const [httpPort, kafkaPort] = [await freeTriple(), await freeTriple()];
    const all = {
      data: this.data,
      processes: true,
      program: MAIN,
      controllerIds: [1, 2, 3],
      httpPort,
      kafkaPort,
      ...options,
    };
    const quorum = await start(all, (line) => {
      this.#lines.push(line);
      this.#onLine();
    });
    onTestFinished(async () => {
      await quorum.close();
      rmSync(this.data, { recursive: true });
    });
    return { ...quorum, kafkaPort };
  }

  /** Waits for a line and returns its first group. */
  async line(pattern: RegExp): Promise<string> {
    for (;;) {
      for (const line of this.#lines) {
        const match = pattern.exec(line);
        if (match !== null) return match[1] ?? "";
      }
      await new Promise<void>((resolve) => {
        this.#onLine = resolve;
      });
    }
  }
}

test("a leader that gets SIGTERM transfers its leadership, exits and is restarted", async () => {
  const started = new Started();
  const { baseUrl, clusterId, kafkaPort } = await started.start({});
  const client = new QuorateClient({ url: baseUrl, clusterId });
  const before = (await client.quorum.get()).value;
  const name = `controller ${before.leader_id}`;
  // workerd waits for open connections, and brokers never close theirs.
  const broker = await KafkaClient.open(kafkaPort + before.leader_id - 1);
  await broker.call("apiVersions", { clientSoftwareName: "test", clientSoftwareVersion: "1" });
  process.kill(Number(await started.line(new RegExp(`^${name}: process (\\d+)`))), "SIGTERM");
  await broker.closed;
  await started.line(new RegExp(`^${name} exited \\(exit code 0\\), restarting$`));
  await started.line(new RegExp(`^${name} restarted: process \\d+$`));
  const after = (await client.quorum.get()).value;
  const next = after.elections.findLast(({ leader_epoch: epoch }) => epoch > before.leader_epoch);
  expect(next?.leader_id).not.toBe(before.leader_id);
});

test("the process of all controllers is restarted after SIGTERM and SIGKILL", async () => {
  for (const signal of ["SIGTERM", "SIGKILL"] as const) {
    const started = new Started();
    const { kafkaPort } = await started.start({ processes: false, workerSource });
    const broker = await KafkaClient.open(kafkaPort);
    const controllers = runningProcesses().find(({ command }) => command.includes(started.data));
    process.kill(controllers!.pid, signal);
    await broker.closed;
    await started.line(new RegExp(`^the process exited \\(${signal}\\), restarting$`));
    await started.line(/^the process restarted: process \d+$/);
  }
});

test("quorate start fails when two of three controllers exit again and again", async () => {
  const started = new Started();
  const quorum = await started.start({ firstPauseMs: 1 });
  for (const id of [1, 3]) {
    rmSync(join(started.data, `processes/controller-${id}.properties`));
    process.kill(
      Number(await started.line(new RegExp(`^controller ${id}: process (\\d+)`))),
      "SIGKILL",
    );
  }
  expect(await quorum.failed).toMatch(
    /^No majority of the controllers can run: controller 1, controller 3 exited 6 times in a row/,
  );
});

test("the pause before a restart doubles up to 30 s, and a run of 2 s resets it", () => {
  const backoff = new RestartBackoff(1000);
  const pauses = Array.from({ length: 8 }, () => backoff.pauseAfter(1999));
  expect(pauses).toEqual([0, 1000, 2000, 4000, 8000, 16_000, 30_000, 30_000]);
  expect(backoff.pauseAfter(2000)).toBe(0);
  expect(backoff.failures).toBe(1);
});
