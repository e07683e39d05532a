/**
 * How a call finds the active controller, its time limits, and the outcome when a reply is lost.
 */

import { beforeEach, expect, test, vi } from "vitest";
import { PARKED } from "../../../../src/controller/call-data/parked.ts";
import {
  type ApiReply,
  type ApiRequest,
  maxWaitMsOf,
} from "../../../../src/controller/node/call-table.ts";
import { type Timers, wait } from "../../../../workers/bindings/timers.ts";
import { gatewayIdempotency } from "../../../../workers/gateway/quorum/idempotency.ts";
import { LeaderClient } from "../../../../workers/gateway/quorum/leader-client.ts";
import { PROBES_PER_SECOND } from "../../../../workers/gateway/quorum/search-backoff.ts";
import type { LeaderCache } from "../../../../workers/gateway/quorum/search-context.ts";
import { VirtualTimers } from "../http/virtual-timers.ts";

const READ: ApiRequest = { kind: "read", sender: null, read: { what: "brokers" } };
const WRITE: ApiRequest = { kind: "write", sender: null, api: "createTopics", body: {} };

const RESULT: ApiReply = {
  kind: "result",
  result: { what: "brokers", brokers: [] },
  offset: 9,
  epoch: 3,
};
const WRITTEN: ApiReply = { kind: "written", api: "createTopics", body: {}, offset: 9, epoch: 3 };
const NOT_FORMATTED: ApiReply = { kind: "not-formatted" };
const TIMED_OUT: ApiReply = { kind: "refused", error: "REQUEST_TIMED_OUT", message: "late" };
const DEPOSED: ApiReply = { kind: "refused", error: "NOT_CONTROLLER", message: "deposed" };

type Behaviour = (request: ApiRequest) => ApiReply | "lost" | "silent";

const leads: Behaviour = ({ kind }) => (kind === "write" ? WRITTEN : RESULT);
const lost: Behaviour = () => "lost";
const silent: Behaviour = () => "silent";
const unformatted: Behaviour = () => NOT_FORMATTED;
const follows =
  (leaderId: number): Behaviour =>
  () => ({ kind: "not-controller", leaderId, epoch: 3 });

let timers: VirtualTimers;
let memory: LeaderCache;
let calls: string[];

beforeEach(() => {
  timers = new VirtualTimers();
  memory = { leaderId: null, clusterId: null };
  calls = [];
  const random = vi.spyOn(Math, "random").mockReturnValue(0.5);
  return () => random.mockRestore();
});

function leaderOf(controllers: Record<number, Behaviour>): LeaderClient {
  const ids = Object.keys(controllers).map(Number);
  const call = (id: number, request: ApiRequest): Promise<ApiReply> => {
    calls.push(`${request.kind} ${id}`);
    const reply = controllers[id]?.(request) ?? "lost";
    if (reply === "silent") return new Promise(() => {});
    return reply === "lost" ? Promise.reject(new Error("lost")) : Promise.resolve(reply);
  };
  return new LeaderClient({ ids: () => ids, call }, memory, timers);
}

test("a read follows the named leader, which is cached for the next one", async () => {
  const leader = leaderOf({ 1: follows(3), 2: follows(3), 3: leads });
  expect(await leader.call(READ)).toEqual({
    kind: "answered",
    reply: RESULT,
    isRepeated: false,
  });
  expect(await leader.call(READ)).toEqual({
    kind: "answered",
    reply: RESULT,
    isRepeated: false,
  });
  expect(calls).toEqual(["read 1", "read 3", "read 3"]);
  expect(timers.nowMs()).toBe(0);
  expect(timers.pendingCount).toBe(0);
});

test("a read skips unreachable controllers, even if they are named as the leader", async () => {
  const leader = leaderOf({ 1: lost, 2: follows(1), 3: leads });
  memory.leaderId = 1;
  expect(await leader.call(READ)).toEqual({
    kind: "answered",
    reply: RESULT,
    isRepeated: false,
  });
  expect(calls).toEqual(["read 1", "read 2", "read 3"]);
});

test("a named leader outside of this deployment is ignored", async () => {
  const leader = leaderOf({ 1: follows(77), 2: leads });
  expect((await leader.call(READ)).kind).toBe("answered");
  expect(calls).toEqual(["read 1", "read 2"]);
});

test("a read waits for an election with exponential backoff up to the time limit", async () => {
  let electedAtMs = 300;
  const elected: Behaviour = (request) =>
    timers.nowMs() >= electedAtMs ? leads(request) : follows(-1)(request);
  const leader = leaderOf({ 1: follows(-1), 2: elected });
  expect((await leader.call(READ)).kind).toBe("answered");
  expect(timers.nowMs()).toBe(388);
  electedAtMs = Number.POSITIVE_INFINITY;
  expect(await leader.call(READ)).toEqual({ kind: "no-leader" });
  expect(timers.nowMs()).toBe(5388);
});

test("a read gives up an unresponsive controller after 4 s and an unresponsive quorum after 5 s", async () => {
  const leader = leaderOf({ 1: silent, 2: leads });
  expect((await leader.call(READ)).kind).toBe("answered");
  expect(timers.nowMs()).toBe(4000);
  memory.leaderId = null;
  const nobody = leaderOf({ 1: silent, 2: silent });
  expect(await nobody.call(READ)).toEqual({ kind: "no-leader" });
  expect(timers.nowMs()).toBe(9000);
});

const WATCH: ApiRequest = {
  kind: "watch",
  sender: null,
  filter: { brokerId: null, topics: null },
  position: "5",
  maxWaitMs: 30_000,
};

test("a long poll does not search for a leader for longer than other calls", async () => {
  const nobody = leaderOf({ 1: follows(-1) });
  expect(await nobody.call(WATCH)).toEqual({ kind: "no-leader" });
  expect(timers.nowMs()).toBe(5000);
});

test("a long poll extends the time limit of its call", async () => {
  const leader = leaderOf({ 1: silent });
  expect(await leader.call(WATCH)).toEqual({ kind: "no-leader" });
  expect(timers.nowMs()).toBe(35_000);
});

test("a write that a follower refused is sent to the named leader", async () => {
  const leader = leaderOf({ 1: follows(2), 2: leads });
  memory.leaderId = 1;
  expect(await leader.call(WRITE)).toEqual({
    kind: "answered",
    reply: WRITTEN,
    isRepeated: false,
  });
  expect(calls).toEqual(["write 1", "write 2"]);
});

test.each([
  ["was lost with the connection", lost],
  ["did not come in time", silent],
  ["says that time ran out while the write was pending", () => TIMED_OUT],
  ["says that leadership was lost while the write was pending", () => DEPOSED],
] as const)("a write is repeated when its answer %s, and that is told", async (_, behaviour) => {
  const leader = leaderOf({ 1: behaviour, 2: leads });
  memory.leaderId = 1;
  expect(await leader.call(WRITE)).toEqual({ kind: "answered", reply: WRITTEN, isRepeated: true });
  expect(calls.filter((call) => call.startsWith("write"))).toEqual(["write 1", "write 2"]);
  expect(memory.leaderId).toBe(2);
});

/** Replies only to status requests, with a leader and an epoch. */
const knows =
  (leaderId: number, epoch: number): Behaviour =>
  ({ kind }) =>
    kind === "status" ? statusOf(leaderId, epoch) : "silent";

const CAUGHT_UP = {
  highWatermark: 9,
  logEndOffset: 9,
  faults: [],
  voters: [],
  isVoter: true,
  isCaughtUp: true,
};

function statusOf(leaderId: number, epoch: number): ApiReply {
  const status = {
    controllerId: 1,
    document: null,
    role: "follower",
    leaderId,
    epoch,
    ...CAUGHT_UP,
  };
  return { kind: "status", status };
}

test("a call to a suspended leader is given up when another controller names a new leader", async () => {
  const leader = leaderOf({ 1: silent, 2: knows(3, 4), 3: leads });
  memory.leaderId = 1;
  expect(await leader.call(WRITE)).toEqual({ kind: "answered", reply: WRITTEN, isRepeated: true });
  // One probe after 500 ms, which waits at most 300 ms for the status of the suspended controller.
  expect(timers.nowMs()).toBe(800);
  expect(memory.leaderId).toBe(3);
  expect(timers.pendingCount).toBe(0);
});

test("a call is given up at the first probe after a majority has named a new leader, without a wait for the old one", async () => {
  const elected =
    (otherwise: Behaviour): Behaviour =>
    (request) => {
      if (request.kind !== "status") return otherwise(request);
      return timers.nowMs() < 900 ? statusOf(1, 3) : statusOf(3, 4);
    };
  const leader = leaderOf({ 1: silent, 2: elected(follows(3)), 3: elected(leads) });
  memory.leaderId = 1;
  expect(await leader.call(WRITE)).toEqual({ kind: "answered", reply: WRITTEN, isRepeated: true });
  expect(timers.nowMs()).toBe(1000);
});

test("a call waits for a slow leader that has the latest epoch", async () => {
  const stale: Behaviour = ({ kind }) => (kind === "status" ? statusOf(3, 4) : RESULT);
  const leader = leaderOf({ 1: knows(1, 5), 2: stale, 3: knows(-1, 6) });
  memory.leaderId = 1;
  expect((await leader.call(READ)).kind).toBe("answered");
  expect(timers.nowMs()).toBe(4000);
});

/**
 * A gateway that is suspended 100 ms after the start of a call to which the first controller never
 * replies.
 */
async function callWhileFrozen(frozenMs: number, request: ApiRequest) {
  const clock: Timers = {
    // Timers that expire during the suspension run at its end.
    nowMs: () => (timers.nowMs() > 100 ? timers.nowMs() + frozenMs : timers.nowMs()),
    after: (delayMs, run) => timers.after(delayMs, run),
  };
  const call = (id: number): Promise<ApiReply> =>
    id === 1 ? new Promise(() => {}) : Promise.resolve(request.kind === "write" ? WRITTEN : RESULT);
  const outcome = await new LeaderClient({ ids: () => [1, 2], call }, memory, clock).call(request);
  return { kind: outcome.kind, nowMs: clock.nowMs() };
}

test("the time for which the gateway was suspended does not count towards the time limit", async () => {
  expect(await callWhileFrozen(9000, READ)).toEqual({ kind: "answered", nowMs: 13_000 });
});

test("the transport learns that an attempt was given up, so that it does not send it later", async () => {
  const attempts: (() => boolean)[] = [];
  let areAbandoned: boolean[] = [];
  const call = (id: number, { kind }: ApiRequest, isAbandoned = () => false): Promise<ApiReply> => {
    if (kind === "write") attempts.push(isAbandoned);
    areAbandoned = attempts.map((one) => one());
    return id === 1 ? new Promise(() => {}) : Promise.resolve(WRITTEN);
  };
  await new LeaderClient({ ids: () => [1, 2], call }, memory, timers).call(WRITE);
  expect(areAbandoned).toEqual([true, false]);
});

test("a step of the clock between two attempts does not end the search for a leader", async () => {
  const clock: Timers = {
    nowMs: () => timers.nowMs() + (timers.nowMs() > 0 ? 3_600_000 : 0),
    after: (delayMs, run) => timers.after(delayMs, run),
  };
  const call = async (): Promise<ApiReply> =>
    timers.nowMs() < 100 ? { kind: "not-controller", leaderId: -1, epoch: 3 } : WRITTEN;
  const outcome = await new LeaderClient({ ids: () => [1], call }, memory, clock).call(WRITE);
  expect(outcome).toEqual({ kind: "answered", reply: WRITTEN, isRepeated: false });
});

test("a write is not retried after its stored response may have expired", async () => {
  expect(await callWhileFrozen(9000, WRITE)).toMatchObject({ kind: "answered" });
  timers = new VirtualTimers();
  memory = { leaderId: null, clusterId: null };
  expect(await callWhileFrozen(18_000, WRITE)).toMatchObject({ kind: "unknown" });
  timers = new VirtualTimers();
  memory = { leaderId: null, clusterId: null };
  expect(await callWhileFrozen(18_000, READ)).toMatchObject({ kind: "answered" });
});

test("a long poll does not probe during its wait, and is given up when another call has found a new leader", async () => {
  const poll: ApiRequest = {
    kind: "log",
    sender: null,
    form: "records",
    fromOffset: 0,
    maxRecords: 1,
    maxWaitMs: 10_000,
  };
  const leader = leaderOf({ 1: silent, 2: knows(3, 4), 3: leads });
  memory.leaderId = 1;
  const asked = leader.call(poll);
  timers.after(1200, () => {
    memory.leaderId = 3;
  });
  expect(await asked).toMatchObject({ kind: "answered" });
  expect(timers.nowMs()).toBe(1500);
  expect(calls).toEqual(["log 1", "log 3"]);
});

test("a long poll leaves a hanging leader 1 s after its wait, before its client gives up", async () => {
  const elected: Behaviour = (request) =>
    request.kind === "status" ? statusOf(3, 4) : leads(request);
  const leader = leaderOf({ 1: silent, 2: knows(3, 4), 3: elected });
  memory.leaderId = 1;
  expect(await leader.call({ ...WATCH, maxWaitMs: 2000 })).toMatchObject({ kind: "answered" });
  expect(timers.nowMs()).toBe(3000);
  expect(calls).toEqual(["watch 1", "status 1", "status 2", "status 3", "watch 3"]);
});

const heartbeat = (maxWaitMs: number): ApiRequest => ({
  kind: "write",
  sender: null,
  api: "brokerHeartbeat",
  body: {},
  watch: { position: "5", maxWaitMs },
});

/** The only controller answers the nth call that is not a probe after `delaysMs[n]`, or never. */
function slowLeader(delaysMs: number[]) {
  const sent: { atMs: number; waitMs: number }[] = [];
  const call = (_: number, request: ApiRequest) =>
    new Promise<ApiReply>((resolve) => {
      if (request.kind === "status") return resolve(statusOf(1, 3));
      const delayMs = delaysMs[sent.length] ?? Number.POSITIVE_INFINITY;
      sent.push({ atMs: timers.nowMs(), waitMs: maxWaitMsOf(request) });
      if (Number.isFinite(delayMs)) timers.after(delayMs, () => resolve(WRITTEN));
    });
  memory.leaderId = 1;
  return { sent, leader: new LeaderClient({ ids: () => [1], call }, memory, timers) };
}

test.each([
  { waitMs: 0, overdueMs: 1000 },
  { waitMs: 1000, overdueMs: 1500 },
  { waitMs: 2000, overdueMs: 3000 },
])(
  "a vanished heartbeat with a wait of $waitMs ms is sent again after $overdueMs ms, without a wait",
  async ({ waitMs, overdueMs }) => {
    const { sent, leader } = slowLeader([Number.POSITIVE_INFINITY, 10]);
    expect(await leader.call(heartbeat(waitMs))).toMatchObject({ reply: WRITTEN });
    expect(sent).toEqual([
      { atMs: 0, waitMs },
      { atMs: overdueMs, waitMs: 0 },
    ]);
  },
);

test("a heartbeat that was only slow gets its own reply, and the leader stays cached", async () => {
  const { leader } = slowLeader([2000, 2000]);
  const leaderIds: (number | null)[] = [];
  timers.after(1900, () => leaderIds.push(memory.leaderId));
  expect(await leader.call(heartbeat(0))).toMatchObject({ reply: WRITTEN });
  expect({ nowMs: timers.nowMs(), leaderIds }).toEqual({ nowMs: 2000, leaderIds: [1] });
});

test("a slow heartbeat gets its reply although its copy is rejected", async () => {
  const overloaded = Object.assign(new Error("Durable Object is overloaded."), {
    overloaded: true,
  });
  let writes = 0;
  const call = (_: number, request: ApiRequest) =>
    new Promise<ApiReply>((resolve, reject) => {
      if (request.kind !== "write") return;
      if (writes++ === 0) timers.after(1200, () => resolve(WRITTEN));
      else reject(overloaded);
    });
  memory.leaderId = 1;
  const outcome = await new LeaderClient({ ids: () => [1], call }, memory, timers).call(
    heartbeat(0),
  );
  expect(outcome).toEqual({ kind: "answered", reply: WRITTEN, isRepeated: false });
  expect({ nowMs: timers.nowMs(), writes }).toEqual({ nowMs: 1200, writes: 2 });
});

test("no other change is sent again while its attempt lasts", async () => {
  const { sent, leader } = slowLeader([3900]);
  expect(await leader.call(WRITE)).toEqual({ kind: "answered", reply: WRITTEN, isRepeated: false });
  expect(sent).toEqual([{ atMs: 0, waitMs: 0 }]);
});

test("a heartbeat with a short wait leaves a hanging leader before its broker gives up", async () => {
  const elected: Behaviour = (request) =>
    request.kind === "status" ? statusOf(3, 4) : leads(request);
  const leader = leaderOf({ 1: silent, 2: knows(3, 4), 3: elected });
  memory.leaderId = 1;
  expect(await leader.call(heartbeat(1000))).toMatchObject({ reply: WRITTEN });
  expect(timers.nowMs()).toBe(1500);
});

test("a write has an unknown outcome when its response is lost and no new leader is found", async () => {
  const leader = leaderOf({ 1: lost, 2: follows(-1) });
  memory.leaderId = 1;
  expect(await leader.call(WRITE)).toEqual({ kind: "unknown" });
  expect(timers.nowMs()).toBe(5000);
  const nobody = leaderOf({ 1: follows(-1), 2: follows(-1) });
  expect(await nobody.call(WRITE)).toEqual({ kind: "no-leader" });
});

test("a write whose response was lost is still a retry after a follower has redirected it", async () => {
  const last = vi.fn(leads);
  const leader = leaderOf({ 1: lost, 2: follows(3), 3: last });
  const outcome = await leader.call({ ...WRITE, idempotency: gatewayIdempotency(0) });
  expect(outcome).toEqual({ kind: "answered", reply: WRITTEN, isRepeated: true });
  expect(last.mock.calls).toMatchObject([[{ idempotency: { isOnlyAttempt: false } }]]);
});

test("a call reports not-formatted only if every controller is unformatted", async () => {
  const nowhere = leaderOf({ 1: unformatted, 2: unformatted });
  expect(await nowhere.call(READ)).toEqual({ kind: "not-formatted" });
  expect(timers.nowMs()).toBe(0);
  const unclear = leaderOf({ 1: unformatted, 2: lost });
  expect(await unclear.call(READ)).toEqual({ kind: "no-leader" });
  const elsewhere = leaderOf({ 1: unformatted, 2: leads });
  expect((await elsewhere.call(WRITE)).kind).toBe("answered");
});

test("a refusal by the leader is not retried", async () => {
  const reply: ApiReply = { kind: "refused", error: "POLICY_VIOLATION", message: "too large" };
  const leader = leaderOf({ 1: ({ kind }) => (kind === "write" ? reply : RESULT) });
  expect(await leader.call(WRITE)).toEqual({
    kind: "answered",
    reply,
    isRepeated: false,
  });
});

test("calls that wait for a leader share their retries, and all find the new one", async () => {
  const electing: Behaviour = (request) => (timers.nowMs() < 3000 ? follows(-1) : leads)(request);
  const leader = leaderOf({ 1: follows(-1), 2: electing });
  const outcomes = await Promise.all(Array.from({ length: 100 }, () => leader.call(READ)));
  expect(new Set(outcomes.map(({ kind }) => kind))).toEqual(new Set(["answered"]));
  // The first round and the last try of each call, and the turns of all together.
  expect(calls.length).toBeLessThanOrEqual(100 * 3 + 20);
});

test.each([
  ["know no leader", follows(-1)],
  ["name their last leader", follows(1)],
  ["are unreachable", lost],
])("a later call of an outage asks about twice a second while the voters %s", async (_, voter) => {
  const leader = leaderOf({ 1: lost, 2: voter, 3: voter });
  await leader.call(READ);
  calls = [];
  await leader.call(READ);
  expect(calls.length).toBeLessThanOrEqual(11);
});

test("a call whose clock is behind that of the previous one keeps the long pauses", async () => {
  let lagMs = 0;
  const clock: Timers = {
    nowMs: () => timers.nowMs() - lagMs,
    after: (delayMs, run) => timers.after(delayMs, run),
  };
  const call = vi.fn(() => Promise.reject(new Error("lost")));
  const leader = new LeaderClient({ ids: () => [1], call }, memory, clock);
  await leader.call(READ);
  call.mockClear();
  lagMs = 700;
  await leader.call(READ);
  expect(call.mock.calls.length).toBeLessThanOrEqual(11);
});

test("after a long outage, a call finds the new leader within 1.2 s", async () => {
  for (let outageMs = 6000; outageMs < 9000; outageMs += 130) {
    const electedMs = timers.nowMs() + outageMs;
    const voter =
      (later: Behaviour): Behaviour =>
      (request) =>
        (timers.nowMs() < electedMs ? follows(1) : later)(request);
    const leader = leaderOf({ 1: lost, 2: voter(follows(3)), 3: voter(leads) });
    while ((await leader.call(READ)).kind !== "answered");
    expect(timers.nowMs() - electedMs).toBeLessThanOrEqual(1200);
  }
});

test.each([1000, 1500, 2000])(
  "after a long outage, heartbeats every %i ms reach the successor of a hanging leader within 1.3 s",
  async (intervalMs) => {
    const names =
      (leaderId: number, epoch: number): Behaviour =>
      (request) =>
        request.kind === "status" ? statusOf(leaderId, epoch) : follows(leaderId)(request);
    const delaysMs = [];
    for (let outageMs = 10_000; outageMs < 14_000; outageMs += 130) {
      const electedMs = timers.nowMs() + outageMs;
      let reachedMs = Number.POSITIVE_INFINITY;
      const successor: Behaviour = (request) => {
        if (request.kind === "status") return statusOf(3, 4);
        reachedMs = Math.min(reachedMs, timers.nowMs());
        return WRITTEN;
      };
      const voter =
        (later: Behaviour): Behaviour =>
        (request) =>
          (timers.nowMs() < electedMs ? names(1, 3) : later)(request);
      memory.leaderId = 1;
      const leader = leaderOf({ 1: silent, 2: voter(names(3, 4)), 3: voter(successor) });
      // The platform does not always cancel a request that its broker has given up.
      const sent = [];
      while (reachedMs === Number.POSITIVE_INFINITY) {
        sent.push(leader.call(heartbeat(1000)));
        await wait(timers, intervalMs);
      }
      await Promise.all(sent);
      delaysMs.push(reachedMs - electedMs);
    }
    expect(Math.max(...delaysMs)).toBeLessThanOrEqual(1300);
  },
);

test("a call sends one probe to a controller that hangs, and so keeps its connections free", async () => {
  memory.leaderId = 1;
  await leaderOf({ 1: silent, 2: knows(1, 3), 3: knows(1, 3) }).call(READ);
  expect(calls.filter((call) => call.endsWith("1"))).toEqual(["read 1", "status 1"]);
});

test("calls to a silent leader share their probes", async () => {
  memory.leaderId = 1;
  const leader = leaderOf({ 1: silent });
  await Promise.all(Array.from({ length: 200 }, () => leader.call(READ)));
  const probes = calls.filter((call) => call === "status 1");
  expect(probes.length).toBeLessThanOrEqual((2 + 5) * PROBES_PER_SECOND);
});

test("a call gives up after 5 s, and after 9 s if it has met a waking controller", async () => {
  const waking: Behaviour = () => ({
    kind: "not-controller",
    leaderId: -1,
    epoch: 3,
    isWaking: true,
  });
  expect(await leaderOf({ 1: follows(-1) }).call(WRITE)).toEqual({ kind: "no-leader" });
  expect(timers.nowMs()).toBe(5000);
  expect(await leaderOf({ 1: waking }).call(WRITE)).toEqual({ kind: "no-leader" });
  expect(timers.nowMs()).toBe(5000 + 9000);
});

test("a call leaves a silent controller at the first probe that finds the others parked", async () => {
  const parked =
    (controllerId: number): Behaviour =>
    (request) => {
      const status = {
        controllerId,
        document: null,
        role: PARKED,
        leaderId: -1,
        epoch: 3,
        ...CAUGHT_UP,
      };
      return request.kind === "status" ? { kind: "status", status } : RESULT;
    };
  expect((await leaderOf({ 1: silent, 2: parked(2), 3: parked(3) }).call(READ)).kind).toBe(
    "answered",
  );
  expect(timers.nowMs()).toBe(500);
});

test("while Apache leads, a call waits for a follower that responds, and leaves one that does not", async () => {
  const behindApache =
    (controllerId: number, otherwise: Behaviour): Behaviour =>
    (request) => {
      const reply = statusOf(3, 4);
      if (request.kind !== "status" || reply.kind !== "status") return otherwise(request);
      return { ...reply, status: { ...reply.status, controllerId, followsApache: true } };
    };
  const others = { 2: behindApache(2, leads), 3: follows(-1) };
  await leaderOf({ 1: behindApache(1, silent), ...others }).call(READ);
  expect(timers.nowMs()).toBe(4000);
  memory.leaderId = 1;
  await leaderOf({ 1: silent, ...others }).call(READ);
  expect(timers.nowMs()).toBe(4800);
});
