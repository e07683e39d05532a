/** The requests of HTTP brokers, when they arrive twice or after later ones. */

import { beforeEach, expect, onTestFinished, test, vi } from "vitest";
import { BrokerSession, type QuorateClientOptions } from "../../../../client/quorate-client.ts";
import { liveClient } from "../../client/live-client.ts";
import { LiveGateway } from "../live-gateway.ts";

const listeners = [{ name: "HTTP", host: "127.0.0.1", port: 9101 }];
const incarnation_id = "7c9e6679-7425-40de-944b-e07fc1f90ae7";

let gateway: LiveGateway;
beforeEach(() => {
  gateway = LiveGateway.formatted();
});

const post = async (path: string, body: object) => (await gateway.ask("POST", path, body)).body;
const register = (broker_id: number, more = {}) =>
  post("/brokers", { broker_id, listeners, ...more });
const beat = ({ broker_id, broker_epoch }: Record<string, number>, more = {}) =>
  post(`/brokers/${broker_id}/heartbeats`, {
    broker_epoch,
    current_metadata_offset: broker_epoch,
    ...more,
  });

/** Returns a function that delivers the last write of the gateway again. */
function lastWrite() {
  const { cluster, requests } = gateway;
  const request = requests.findLast(({ kind }) => kind === "write")!;
  return () => cluster.api(cluster.leader(), request);
}

test.each([
  { leads: false, failsOver: false },
  { leads: false, failsOver: true },
  { leads: true, failsOver: true },
])(
  "a late heartbeat does not unfence a broker that has shut down: %o",
  async ({ leads, failsOver }) => {
    const broker = await register(11);
    await beat(broker);
    if (leads) {
      await post("/topics", { topic_name: "t" });
      await beat(broker, { want_shut_down: true });
    }
    expect((await beat(broker, { want_shut_down: true })).should_shut_down).toBe(true);
    if (failsOver) gateway.kill(gateway.cluster.leader());
    expect(await beat(broker)).toMatchObject({ is_fenced: true, should_shut_down: true });
    expect((await gateway.get("/brokers/11")).body.is_fenced).toBe(true);
    expect((await beat(await register(11))).is_fenced).toBe(false);
  },
);

test.each(["gateway", "broker"])(
  "after the %s has repeated a registration, its epoch unfences the broker",
  async (sender) => {
    const broker = await register(11, { incarnation_id });
    if (sender === "gateway") lastWrite()();
    else expect(await register(11, { incarnation_id })).toEqual(broker);
    expect((await beat(broker)).is_fenced).toBe(false);
  },
);

test("a registration can be repeated at a metadata.version without directories", async () => {
  gateway = LiveGateway.formatted(11, { metadataVersion: 14 });
  const broker = await register(11, { incarnation_id });
  expect(await register(11, { incarnation_id })).toEqual(broker);
});

test("the gateway repeats a registration also in a quorum with Apache voters", async () => {
  const { apachePeers } = gateway.cluster.parts(gateway.cluster.leader());
  vi.spyOn(apachePeers, "isMixed", "get").mockReturnValue(true);
  gateway.intercept = (call) => {
    const reply = call();
    if (reply.kind !== "written") return reply;
    gateway.intercept = null;
    throw new Error("Network connection lost.");
  };
  expect((await beat(await register(11))).is_fenced).toBe(false);
});

test("a late registration does not undo a newer one of its own process", async () => {
  const observed_offset = Number((await gateway.get("/caller")).headers.get("Quorate-Offset"));
  const first = { incarnation_id, observed_offset, rack: "old" };
  await register(11, first);
  await register(11, { incarnation_id, rack: "new" });
  expect((await register(11, first)).error_code).toBe(40904);
  expect((await gateway.get("/brokers/11")).body.rack).toBe("new");
});

test("a registration succeeds at its first attempt even if its predecessor has many partitions", async () => {
  await gateway.join(11);
  await post("/topics", { topic_name: "t", partitions_count: 9000 });
  // The session has expired, but the fencing has not begun, so the registration removes it.
  gateway.cluster.run(9500);
  const send = () =>
    gateway.ask("POST", "/brokers", { broker_id: 11, listeners }, { "Idempotency-Key": "k" });
  const { status, body } = await send();
  expect(status).toBe(201);
  expect(await send()).toMatchObject({ status, body });
  expect((await gateway.get("/counts")).body.offline_partitions).toBe(9000);
});

test("a late call does not register a broker that was unregistered", async () => {
  await register(11);
  const deliver = lastWrite();
  await gateway.ask("POST", "/brokers/11:unregister");
  deliver();
  expect((await gateway.get("/brokers/11")).status).toBe(404);
});

test("a late call of the gateway does not replace a newer registration", async () => {
  gateway.intercept = (call, { kind }) => {
    if (kind === "write") throw new Error("Network connection lost.");
    return call();
  };
  await register(11);
  gateway.intercept = null;
  const deliver = lastWrite();
  const successor = await register(11);
  expect(deliver()).toMatchObject({ error: "DUPLICATE_BROKER_REGISTRATION" });
  expect((await beat(successor)).is_fenced).toBe(false);
});

test("the late registration of a dead process does not end the session of its successor", async () => {
  const ended = new AbortController();
  onTestFinished(() => ended.abort());
  const ignore = () => {};
  const startSession = (fetch: QuorateClientOptions["fetch"]) =>
    new BrokerSession(liveClient(gateway, { fetch }).client, {
      brokerId: 11,
      listeners,
      store: { read: () => null, write: ignore },
      signal: ended.signal,
      onReplica: ignore,
      onRemoved: ignore,
      onError: ignore,
    }).start();
  const held = Promise.withResolvers<object>();
  startSession((url, init) => {
    if (!url.endsWith("/brokers")) return gateway.raw(url, init);
    held.resolve(JSON.parse(String(init.body)));
    return new Promise(ignore);
  }).catch(ignore);
  const late = await held.promise;
  const errorCodes: number[] = [];
  await startSession(async (url, init) => {
    const response = await gateway.raw(url, init);
    if (url.endsWith("/brokers")) errorCodes.push((await post("/brokers", late)).error_code);
    return response;
  });
  expect(errorCodes).toEqual([40904]);
});

test("a refused ISR expansion does not commit when its follower is eligible again", async () => {
  const [broker_epoch] = await gateway.join(11);
  const follower = await register(12);
  await post("/topics", { topic_name: "t", replicas_assignments: { 0: [11, 12] } });
  const { topic_id } = (await gateway.get("/topics/t")).body;
  const isr = [{ broker_id: 11 }, { broker_id: 12, broker_epoch: follower.broker_epoch }];
  const propose = async (partition_epoch: number) => {
    const partitions = [{ topic_id, partition_id: 0, leader_epoch: 0, partition_epoch, isr }];
    return (await post("/brokers/11/isr-changes", { broker_epoch, partitions })).data[0].error;
  };
  expect(await propose(0)).toBe("INELIGIBLE_REPLICA");
  gateway.kill(gateway.cluster.leader());
  await beat(follower);
  expect(await propose(0)).toBe("INVALID_UPDATE_VERSION");
  const { body } = await gateway.get("/topics/t/partitions/0");
  expect(body.isr).toEqual([11]);
  expect(await propose(body.partition_epoch)).toBeNull();
});
