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

test("a run without a failure leaves no logs", () => {
  const evidence = new Evidence();
  evidence.note("crash begins");
  expect(filesOf(evidence)).toEqual({});
});
