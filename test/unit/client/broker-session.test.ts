/**
 * `BrokerSession` with prepared responses: its deadline, its heartbeats while requests fail or
 * stall, and the ISRs that it proposes. Time is virtual.
 */

import { afterEach, beforeEach, expect, test, vi } from "vitest";
import { sleep } from "../../../client/http/backoff.ts";
import {
  BrokerSession,
  type BrokerSessionOptions,
  QuorateClient,
} from "../../../client/quorate-client.ts";
import { heartbeatOverdueMs } from "../../../src/controller/call-data/heartbeat-timing.ts";
import { failure, json, silent } from "./fake-gateway.ts";

beforeEach(() => void vi.useFakeTimers({ toFake: ["setTimeout", "clearTimeout", "performance"] }));
afterEach(() => void vi.useRealTimers());

type Kind = "registration" | "read" | "heartbeat" | "heartbeat with read" | "change";
type Faults = Partial<Record<Kind, (signal: AbortSignal) => Response | Promise<Response>>>;

function kindOf(url: string, body: { updates?: object; partitions?: object }): Kind {
  if (body.partitions) return "change";
  if (url.endsWith("/heartbeats")) return body.updates ? "heartbeat with read" : "heartbeat";
  return url.endsWith("/brokers") ? "registration" : "read";
}

/** A session in a cluster without changes. */
function sessionWith(faults: Faults = {}, options: Partial<BrokerSessionOptions> = {}, offset = 4) {
  const cluster = {
    faults,
    requests: [] as Kind[],
    errors: [] as unknown[],
    isrs: [] as unknown[],
  };
  const fetch = async (url: string, init: RequestInit) => {
    if (url.endsWith("/metadata/id")) return Response.json({ id: "c" });
    if (url.endsWith("/caller"))
      return Response.json({}, { headers: { "Quorate-Offset": String(offset) } });
    const body = JSON.parse((init.body as string | undefined) ?? "{}");
    const kind = kindOf(url, body);
    cluster.requests.push(kind);
    if (url.endsWith("/isr-changes")) cluster.isrs.push(body.partitions[0].isr);
    const fault = cluster.faults[kind];
    if (fault) return fault(init.signal as AbortSignal);
    await sleep(body.updates?.wait_ms ?? Number(new URL(url).searchParams.get("wait_ms")));
    const updates = {
      position: "5",
      has_more: false,
      events: [{ type: "COMMIT", offset: 5, position: "5" }],
    };
    if (kind === "registration") return Response.json({ broker_epoch: 5, log_dirs: [] });
    return Response.json(
      kind === "read"
        ? updates
        : { is_fenced: false, should_shut_down: body.want_shut_down, updates },
    );
  };
  const session = new BrokerSession(
    new QuorateClient({ url: "http://gateway.test", clusterId: "c", fetch }),
    {
      brokerId: 1,
      listeners: [],
      ...options,
      store: { read: () => null, write: () => undefined },
      onReplica: () => undefined,
      onRemoved: () => undefined,
      onError: (error) => cluster.errors.push(error),
    },
  );
  return { cluster, session };
}

async function running(heartbeatIntervalMs?: number) {
  const created = sessionWith({}, { heartbeatIntervalMs });
  await Promise.all([created.session.start(), vi.advanceTimersByTimeAsync(1000)]);
  created.cluster.requests.length = 0;
  return created;
}

test.each([
  [4, "started"],
  [
    5,
    "Error: Cannot start broker 1: its previous process already had the incarnationId x. Choose a new UUID for each start.",
  ],
])(
  "a chosen incarnation that starts at offset %i and gets the epoch 5: %s",
  async (offset, result) => {
    const { session } = sessionWith({}, { incarnationId: "x" }, offset);
    const starting = session.start().then(() => "started", String);
    await vi.advanceTimersByTimeAsync(1000);
    expect(await starting).toBe(result);
  },
);

test("an idle session makes one request in each interval", async () => {
  const { cluster } = await running();
  await vi.advanceTimersByTimeAsync(20_000);
  expect([cluster.requests, cluster.errors]).toEqual([Array(10).fill("heartbeat with read"), []]);
});

test("a session whose reads stall sends plain heartbeats, and reports its stale metadata", async () => {
  const { cluster } = await running();
  cluster.faults = { read: silent, "heartbeat with read": silent };
  await vi.advanceTimersByTimeAsync(12_000);
  expect(cluster.requests.filter((kind) => kind === "heartbeat")).toHaveLength(4);
  expect(cluster.errors).toMatchObject([{ reason: "stale" }]);
});

test.each([1000, 2000])(
  "with an interval of %i ms, a heartbeat is overdue at the same time as in the gateway",
  async (intervalMs) => {
    const { cluster } = await running(intervalMs);
    const timesMs: number[] = [];
    const vanish = (signal: AbortSignal) => {
      timesMs.push(performance.now());
      return silent(signal);
    };
    cluster.faults = { heartbeat: vanish, "heartbeat with read": vanish };
    await vi.advanceTimersByTimeAsync(4 * intervalMs);
    expect(timesMs[1]! - timesMs[0]!).toBe(heartbeatOverdueMs(intervalMs));
  },
);

test.each([200, 401, 403])(
  "a running session reports a proxy's empty response with the status %i, and continues",
  async (status) => {
    const { cluster, session } = await running();
    const refusal = () => new Response("", { status });
    cluster.faults = { read: refusal, heartbeat: refusal, "heartbeat with read": refusal };
    await vi.advanceTimersByTimeAsync(70_000);
    expect([cluster.errors[0], session.cache.isStale]).toMatchObject([{ status }, true]);
    cluster.faults = {};
    // After so long, the next heartbeat can be 5 s away, and the reads resume only after it.
    await vi.advanceTimersByTimeAsync(7000);
    expect([cluster.requests.at(-1), session.cache.isStale]).toEqual([
      "heartbeat with read",
      false,
    ]);
  },
);

test.each([
  ["404", failure(404, 404)],
  ["401", failure(401, 40101)],
  ["503", failure(503, 50301)],
  ["a proxy's page", json("denied", { status: 403 })],
  ["silence", silent],
])(
  "a session that gets only %s slows down to 20,000 requests a day, and is back within 5 s",
  async (_, refusal) => {
    const { cluster, session } = await running();
    cluster.faults = { read: refusal, heartbeat: refusal, "heartbeat with read": refusal };
    await vi.advanceTimersByTimeAsync(120_000);
    cluster.requests.length = 0;
    await vi.advanceTimersByTimeAsync(600_000);
    expect(cluster.requests.length * 144).toBeLessThanOrEqual(20_000);
    cluster.faults = {};
    cluster.requests.length = 0;
    await vi.advanceTimersByTimeAsync(5000);
    expect(cluster.requests).toContain("heartbeat");
    await vi.advanceTimersByTimeAsync(2000);
    expect([cluster.requests.at(-1), session.cache.isStale]).toEqual([
      "heartbeat with read",
      false,
    ]);
  },
);

test("in a long outage, a broker with a short interval sends a heartbeat every 2.5 intervals", async () => {
  const { cluster } = await running(400);
  const refusal = failure(404, 404);
  cluster.faults = { read: refusal, heartbeat: refusal, "heartbeat with read": refusal };
  await vi.advanceTimersByTimeAsync(70_000);
  cluster.requests.length = 0;
  await vi.advanceTimersByTimeAsync(10_000);
  expect(cluster.requests).toEqual(Array(10).fill("heartbeat"));
});

test("a directory assignment that keeps failing is sent once in 5 s, while the heartbeats keep their pace", async () => {
  const topic = { topic_name: "orders", topic_id: "id" };
  const events = [
    { type: "IMAGE" },
    { type: "BROKER", broker_id: 1, log_dirs: ["new disk"] },
    { type: "TOPIC", ...topic },
    {
      type: "PARTITION",
      ...topic,
      partition_id: 0,
      replica_ids: [1],
      directory_ids: ["lost disk"],
    },
    { type: "COMMIT", offset: 5, position: "5" },
  ];
  const image = json({ position: "5", has_more: false, events });
  const read = () => {
    delete cluster.faults.read;
    return image();
  };
  const { cluster, session } = sessionWith({ read, change: failure(503, 50301) });
  await Promise.all([session.start(), vi.advanceTimersByTimeAsync(120_000)]);
  cluster.requests.length = 0;
  await vi.advanceTimersByTimeAsync(20_000);
  expect(cluster.requests.sort()).toEqual([
    ...Array(4).fill("change"),
    ...Array(10).fill("heartbeat with read"),
  ]);
});

test("heartbeats stay frequent while the cluster has lost the broker's history", async () => {
  const { cluster } = await running();
  const refusal = failure(410, 41001);
  cluster.faults = { read: refusal, heartbeat: refusal, "heartbeat with read": refusal };
  await vi.advanceTimersByTimeAsync(70_000);
  cluster.requests.length = 0;
  await vi.advanceTimersByTimeAsync(10_000);
  // The pauses are random, and last at most half an interval.
  expect(cluster.requests.filter((kind) => kind === "heartbeat").length).toBeGreaterThanOrEqual(10);
});

test("a shutdown that has to wait slows down to about one heartbeat in each interval", async () => {
  const { cluster, session } = await running();
  const updates = { position: "5", has_more: false, events: [] };
  const heartbeat = () => Response.json({ is_fenced: false, should_shut_down: false, updates });
  cluster.faults = { heartbeat, "heartbeat with read": () => sleep(200).then(heartbeat) };
  void session.shutDown(() => undefined);
  await vi.advanceTimersByTimeAsync(3000);
  cluster.requests.length = 0;
  await vi.advanceTimersByTimeAsync(20_000);
  const { length } = cluster.requests.filter((kind) => kind !== "read");
  expect(length).toBeGreaterThanOrEqual(10);
  expect(length).toBeLessThanOrEqual(20);
});

test("a shutdown does not wait for the response to an earlier heartbeat", async () => {
  const { session } = await running();
  const flush = vi.fn();
  void session.shutDown(flush);
  await vi.advanceTimersByTimeAsync(10);
  expect(flush).toHaveBeenCalledOnce();
});

test.each<[string, Faults, object]>([
  ["an id in use", { registration: failure(409, 40904) }, { errorCode: 40904 }],
  ["a refusing proxy", { registration: json("denied", { status: 403 }) }, { status: 403 }],
  ["a refused image", { read: failure(403, 40301) }, { errorCode: 40301 }],
  ["lost heartbeats", { heartbeat: silent, "heartbeat with read": silent }, { status: null }],
])("with %s, the start fails at its deadline", async (_, faults, expected) => {
  const onFailure = vi.fn();
  sessionWith(faults).session.start().catch(onFailure);
  await vi.advanceTimersByTimeAsync(59_999);
  expect(onFailure).not.toHaveBeenCalled();
  await vi.advanceTimersByTimeAsync(1);
  expect(onFailure.mock.calls).toMatchObject([[expected]]);
});

test("the start fails at once if the cluster refuses the token", async () => {
  const { session } = sessionWith({ registration: failure(401, 40101) });
  await expect(session.start()).rejects.toMatchObject({ status: 401 });
});

/** Broker 1 leads, and only broker 2 is in sync. Broker 6 is unregistered, and 7 has no replica. */
async function leading() {
  const flags = { 4: { is_fenced: true }, 5: { is_in_controlled_shutdown: true } };
  const brokers = [1, 2, 3, 4, 5, 7].map((id) => ({
    type: "BROKER",
    broker_id: id,
    broker_epoch: 10 * id,
    ...Object(flags)[id],
  }));
  const replica_ids = [1, 2, 3, 4, 5, 6];
  const partition = {
    ...{ type: "PARTITION", topic_name: "t", topic_id: "id", partition_id: 0 },
    ...{ replica_ids, directory_ids: replica_ids.map(() => ""), isr: [1, 2], elr: [] },
    ...{ leader_id: 1, leader_epoch: 4, partition_epoch: 7 },
  };
  const commit = { type: "COMMIT", offset: 5, position: "5" };
  const events = [
    { type: "IMAGE" },
    ...brokers,
    { type: "TOPIC", topic_name: "t" },
    partition,
    commit,
  ];
  const read = () => {
    cluster.faults = { change: silent };
    return Response.json({ position: "5", has_more: false, events });
  };
  const { cluster, session } = sessionWith({ read });
  await Promise.all([session.start(), vi.advanceTimersByTimeAsync(1000)]);
  const proposedIsrs = async () => {
    await vi.advanceTimersByTimeAsync(0);
    return cluster.isrs;
  };
  return { session, replica: session.replicas()[0]!, proposedIsrs };
}

test("a follower is proposed for the ISR with the epoch from its fetch, and is required at once", async () => {
  const { session, replica, proposedIsrs } = await leading();
  expect(session.expandIsr(replica, 3, 30)).toBe(true);
  expect(session.replicas()).toMatchObject([{ isr: [1, 2], requiredIds: [1, 2, 3] }]);
  expect(await proposedIsrs()).toEqual([
    [{ broker_id: 1 }, { broker_id: 2 }, { broker_id: 3, broker_epoch: 30 }],
  ]);
});

test.each([
  ["is already in it", 2, 20],
  ["has restarted since its fetch", 3, 29],
  ["has a newer epoch than the leader knows", 3, 31],
  ["is fenced", 4, 40],
  ["is shutting down", 5, 50],
  ["is not registered", 6, 60],
  ["has no replica", 7, 70],
])("a follower is not proposed for the ISR if it %s", async (_, id, epoch) => {
  const { session, replica, proposedIsrs } = await leading();
  expect([session.expandIsr(replica, id, epoch), await proposedIsrs()]).toEqual([false, []]);
});

test("a leader never proposes an ISR without itself, or one that removes nobody", async () => {
  const { session, replica, proposedIsrs } = await leading();
  expect(session.shrinkIsr(replica, [1, 3])).toBe(false);
  expect(session.shrinkIsr(replica, [1, 2])).toBe(true);
  expect(await proposedIsrs()).toEqual([[{ broker_id: 1 }]]);
});
