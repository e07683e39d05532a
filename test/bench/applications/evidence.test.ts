/** The logs that a run of `applications` leaves beside its samples. */

import { mkdtempDisposableSync, readdirSync, readFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { expect, test } from "vitest";
import { writeLogs } from "../json.ts";
import { Evidence } from "./evidence.ts";

const CLUSTER = {
  brokers: [11, 12].map((nodeId) => ({ nodeId, logText: () => `log of ${nodeId}` })),
  quorum: { lines: [{ event: "broker-fenced" }] },
};

function filesOf(evidence: Evidence): Record<string, string> {
  using temporary = mkdtempDisposableSync(join(tmpdir(), "quorate-bench-logs-"));
  const folder = temporary.path;
  const logs = new Map<string, string>();
  evidence.keep("machines", CLUSTER, logs);
  writeLogs(join(folder, "run.json"), logs);
  const textOf = (name: string) => readFileSync(join(folder, name), "utf8");
  return Object.fromEntries(
    readdirSync(folder).map((name) => [name, textOf(name).replaceAll(/^\d{4}-\S+Z /gm, "")]),
  );
}

test("a failed client leaves the logs of the brokers and controllers, and the order of the faults", () => {
  const evidence = new Evidence();
  evidence.note("rollingRestart begins");
  evidence.fail("InvalidTxnStateException");
  expect(filesOf(evidence)).toEqual({
    "run-machines-timeline.log": "rollingRestart begins\nFAILED InvalidTxnStateException\n",
    "run-machines-broker-11.log": "log of 11\n",
    "run-machines-broker-12.log": "log of 12\n",
    "run-machines-controllers.log": '{"event":"broker-fenced"}\n',
  });
});

/** The files after one report of clients with these errors and lost messages. */
async function filesAfter(failures: string[], lost: number): Promise<Record<string, string>> {
  const longestMs = { producer: 1, consumer: 2, "offset commit": 3, transaction: 4 };
  const felt = { longestMs, failures, rebalances: 1 };
  const evidence = new Evidence();
  evidence.note("crash begins");
  const clients = evidence.watch({ takeWaits: async () => felt, countLost: async () => lost });
  expect([await clients.takeWaits(), await clients.countLost()]).toEqual([felt, lost]);
  return filesOf(evidence);
}

test.each([
  [["Timeout", "Fenced"], 0, "FAILED Timeout\nFAILED Fenced"],
  [[], 1, "FAILED 1 acknowledged messages are lost"],
])("the errors %j and %i lost messages keep the logs", async (failures, lost, lines) => {
  const files = await filesAfter(failures, lost);
  expect(files["run-machines-timeline.log"]).toBe(`crash begins\n${lines}\n`);
});

test("a run without a failure leaves no logs", async () => {
  expect(await filesAfter([], 0)).toEqual({});
});
