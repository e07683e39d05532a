/** A burst of expensive requests of one principal does not hold up another principal. */

import { expect, test } from "vitest";
import type { ApiRequest } from "../../../../src/controller/node/call-table.ts";
import { WORK } from "../../../../src/limits/limits.ts";
import { guardedCluster, HttpClient, joinBroker } from "./http-client.ts";

const BURST = 200;
/**
 * The time of an event that spends its budget. Slow events reach the timeout after few of the
 * expensive reads.
 */
const EVENT_MS = WORK.readBacklogMs / 25;

function creation(name: string, numPartitions: number, validateOnly: boolean) {
  const body = {
    topics: [{ name, numPartitions, replicationFactor: 1 }],
    timeoutMs: 60_000,
    validateOnly,
  };
  return { kind: "write", api: "createTopics", body } as const;
}

/**
 * Sends a burst and then one request of the administrator. `overtaken` counts the requests that get
 * their reply later.
 */
function compete(expensive: (index: number) => object, cheap: object) {
  const cluster = guardedCluster({ properties: { "super.users": "User:admin;User:mallory" } });
  const admin = new HttpClient(cluster);
  const { target } = admin;
  joinBroker(cluster, target);
  admin.ask({ ...creation("large", 5000, false), sender: admin.sender });
  const { sender } = admin.newClient("User:mallory");
  const requests = Array.from({ length: BURST }, (_, i) => ({ ...expensive(i), sender }));
  const replies = [...requests, { ...cheap, sender: admin.sender }].map((request) =>
    cluster.call(target, request as ApiRequest),
  );
  const own = replies.pop();
  const runUntil = (isDone: () => boolean): void => {
    for (; !isDone(); cluster.step()) cluster.nowMs += EVENT_MS;
  };
  runUntil(() => own?.() !== null);
  const overtaken = replies.filter((reply) => reply() === null).length;
  const outcomes = (): Set<string | undefined> => {
    runUntil(() => replies.every((reply) => reply() !== null));
    return new Set(replies.map((reply) => reply()?.kind));
  };
  return { kind: own?.()?.kind, overtaken, outcomes };
}

test.each([
  [
    "result",
    (i: number) => ({
      kind: "read",
      read: { what: "image", page: { after: null, limit: 1000 + i } },
    }),
  ],
  [
    "log",
    (i: number) => ({
      kind: "log",
      form: "records",
      fromOffset: i,
      maxRecords: 2000,
      maxWaitMs: 0,
    }),
  ],
])(
  "a read overtakes a burst of reads with the reply %s, whose rest is throttled",
  (success, expensive) => {
    const { kind, overtaken, outcomes } = compete(expensive, {
      kind: "read",
      read: { what: "cluster" },
    });
    expect(kind).toBe("result");
    expect(overtaken).toBeGreaterThan(BURST - 10);
    expect(outcomes()).toEqual(new Set([success, "throttled"]));
  },
);

test("a change overtakes a burst of changes", () => {
  const { kind, overtaken } = compete(
    () => creation("checked", 5000, true),
    creation("small", 1, false),
  );
  expect(kind).toBe("written");
  expect(overtaken).toBeGreaterThan(BURST - 10);
});
