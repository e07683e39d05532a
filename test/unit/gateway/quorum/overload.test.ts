/** The gateway adds no work to a controller that has too much. */

import { expect, test, vi } from "vitest";
import type { ApiReply, ApiRequest } from "../../../../src/controller/node/call-table.ts";
import { wait } from "../../../../workers/bindings/timers.ts";
import { LeaderClient } from "../../../../workers/gateway/quorum/leader-client.ts";
import { readAtController } from "../../../../workers/gateway/quorum/read-at-controller.ts";
import { VirtualTimers } from "../http/virtual-timers.ts";

const READ: ApiRequest = { kind: "read", sender: null, read: { what: "brokers" } };
const WRITE: ApiRequest = { kind: "write", sender: null, api: "createTopics", body: {} };
const RESULT = { kind: "result" } as ApiReply;
const FOLLOWS: ApiReply = { kind: "not-controller", leaderId: 1, epoch: 3 };
const OVERLOADED = Object.assign(new Error("Durable Object is overloaded."), { overloaded: true });

test.each([
  ["overloaded", READ, FOLLOWS],
  ["unknown", WRITE, FOLLOWS],
  ["answered", READ, RESULT],
])("an overloaded object is called once, and the outcome is %s", async (kind, request, other) => {
  const call = vi.fn(async (id: number) => (id === 1 ? Promise.reject(OVERLOADED) : other));
  const cache = { leaderId: 1, clusterId: null };
  const client = new LeaderClient({ ids: () => [1, 2], call }, cache, new VirtualTimers());
  expect((await client.call(request)).kind).toBe(kind);
  expect(call.mock.calls.map(([id]) => id)).toEqual([1, 2]);
});

test("an overloaded object is called once, although the next controller fails for another reason", async () => {
  const call = vi.fn((id: number) => Promise.reject(id === 1 ? OVERLOADED : new Error("lost")));
  const cache = { leaderId: 1, clusterId: null };
  const client = new LeaderClient({ ids: () => [1, 2], call }, cache, new VirtualTimers());
  expect(await client.call(READ)).toEqual({ kind: "overloaded" });
  expect(call.mock.calls.map(([id]) => id)).toEqual([1, 2]);
});

test.each([
  ["stays at a controller that reports its status", 100, [RESULT, 3000]],
  ["leaves a silent controller", 3000, [null, 1500]],
])("a slow read %s", async (_, statusMs, expected) => {
  const timers = new VirtualTimers();
  const call = (_: number, { kind }: ApiRequest) =>
    wait(timers, kind === "status" ? statusMs : 3000).then(() => RESULT);
  const reply = await readAtController({ transport: { ids: () => [1], call }, timers }, 1, READ);
  expect([reply, timers.nowMs()]).toEqual(expected);
});

test("a call ends at the first error about a limit of the account", async () => {
  const error = new Error("Exceeded allowed duration in Durable Objects free tier.");
  const call = vi.fn(() => Promise.reject(error));
  const cache = { leaderId: 1, clusterId: null };
  const client = new LeaderClient({ ids: () => [1, 2], call }, cache, new VirtualTimers());
  expect(await client.call(READ)).toEqual({ kind: "no-leader" });
  expect(call).toHaveBeenCalledOnce();
});
