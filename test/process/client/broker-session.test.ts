/** `BrokerSession` against the Worker under Miniflare. Each test has a cluster of its own. */

import { join } from "node:path";
import { build } from "esbuild";
import { convertV4MiniflareOptions, Miniflare } from "miniflare";
import { afterAll, beforeAll, beforeEach, expect, onTestFinished, test } from "vitest";
import {
  BrokerSession,
  type BrokerSessionOptions,
  QuorateClient,
  type QuorateClientOptions,
  type Replica,
} from "../../../client/quorate-client.ts";
import { type Deployment, deploy } from "../../harness/deployment/deployment.ts";

let deployment: Deployment;
let connection: QuorateClientOptions;
let admin: QuorateClient;
let clusterCount = 0;

beforeAll(async () => {
  deployment = await deploy({
    controllerCount: 1,
    properties: { "broker.session.timeout.ms": "600000" },
  });
});
afterAll(() => deployment.close());
beforeEach(async () => {
  const name = `cluster-${clusterCount++}`;
  const { value } = await deployment.owner.cluster.create({ name });
  connection = { url: deployment.url, cluster: name, token: value.access_token };
  admin = new QuorateClient(connection);
});

interface Disk {
  text: string | null;
}

/** `replicas` has the last report for each partition. */
function broker(
  brokerId: number,
  disk: Disk = { text: null },
  more: Partial<BrokerSessionOptions & Pick<QuorateClientOptions, "fetch">> = {},
) {
  const replicas = new Map<string, Replica>();
  const session = new BrokerSession(new QuorateClient({ ...connection, fetch: more.fetch }), {
    brokerId,
    listeners: [{ name: "HTTP", host: "localhost", port: 9000 + brokerId }],
    store: {
      read: () => disk.text,
      write: (text) => {
        disk.text = text;
      },
    },
    onReplica: (replica) => replicas.set(`${replica.topicName}/${replica.partitionId}`, replica),
    onRemoved: (replica) => replicas.delete(`${replica.topicName}/${replica.partitionId}`),
    onError: () => undefined,
    heartbeatIntervalMs: 200,
    ...more,
  });
  onTestFinished(() => session.shutDown(() => undefined).catch(() => undefined));
  return { session, replicas, disk, first: () => replicas.get("orders/0")! };
}

async function started(...args: Parameters<typeof broker>) {
  const created = broker(...args);
  await created.session.start();
  return created;
}

async function createOrders(replicas: number[], sessions: BrokerSession[], count = 1) {
  const replicas_assignments = Object.fromEntries(
    Array.from({ length: count }, (_, index) => [index, replicas]),
  );
  const { offset } = await admin.topics.create({ topic_name: "orders", replicas_assignments });
  await Promise.all(sessions.map((session) => session.cache.waitFor(offset!)));
}

test("a session reports roles, the minimum ISR and the deletion of a topic", async () => {
  const [one, two] = await Promise.all([started(101), started(102)]);
  await admin.clusterConfigs.set("min.insync.replicas", "3");
  await createOrders([101, 102], [one.session, two.session]);
  expect([one.first(), two.first()]).toMatchObject([
    { isLeader: true, leaderId: 101, isr: [101, 102], requiredIds: [101, 102] },
    { isLeader: false, leaderId: 101 },
  ]);
  expect(one.session.minIsr(one.first())).toBe(2);
  await one.session.cache.waitFor(
    (await admin.topicConfigs.set("orders", "min.insync.replicas", "1")).offset!,
  );
  expect(one.session.minIsr(one.first())).toBe(1);
  expect(two.session.shrinkIsr(two.first(), [101])).toBe(false);
  await one.session.cache.waitFor((await admin.topics.delete("orders")).offset!);
  expect([one.replicas.size, one.session.replicas()]).toEqual([0, []]);
});

test("a follower is required from the proposal to add it, and until the metadata shows its removal", async () => {
  let isCutOff = true;
  let refusedCount = 0;
  const cutOff: QuorateClientOptions["fetch"] = (url, init) => {
    if (!isCutOff || !url.endsWith("/isr-changes")) return fetch(url, init);
    refusedCount += 1;
    return Promise.reject(new Error("cut off"));
  };
  const [one, two] = await Promise.all([started(101, undefined, { fetch: cutOff }), started(102)]);
  const { session, first } = one;
  // Below the minimum, a removed follower would still be required as a member of the ELR.
  await admin.clusterConfigs.set("min.insync.replicas", "1");
  await createOrders([101, 102], [session]);
  const proposeWhileCutOff = async (propose: () => boolean, isr: number[]) => {
    [isCutOff, refusedCount] = [true, 0];
    expect([propose(), propose()]).toEqual([true, false]);
    await expect.poll(() => refusedCount).toBeGreaterThan(1);
    expect(first()).toMatchObject({ isr, requiredIds: [101, 102] });
    isCutOff = false;
  };
  await proposeWhileCutOff(() => session.shrinkIsr(first(), [102]), [101, 102]);
  await expect.poll(first).toMatchObject({ isr: [101], requiredIds: [101] });
  expect(session.expandIsr(first(), 102, two.session.brokerEpoch - 1)).toBe(false);
  await proposeWhileCutOff(() => session.expandIsr(first(), 102, two.session.brokerEpoch), [101]);
  await expect.poll(first).toMatchObject({ isr: [101, 102] });
});

test("a refused proposal is withdrawn", async () => {
  const gate = Promise.withResolvers<void>();
  let isHeld = false;
  const held: QuorateClientOptions["fetch"] = async (url, init) => {
    if (isHeld && url.endsWith("/isr-changes")) await gate.promise;
    return fetch(url, init);
  };
  const [one, two] = await Promise.all([started(101, undefined, { fetch: held }), started(102)]);
  await admin.clusterConfigs.set("min.insync.replicas", "1");
  await createOrders([101, 102], [one.session]);
  one.session.shrinkIsr(one.first(), [102]);
  await expect.poll(() => one.first().isr).toEqual([101]);
  isHeld = true;
  expect(one.session.expandIsr(one.first(), 102, two.session.brokerEpoch)).toBe(true);
  await two.session.shutDown(() => undefined);
  gate.resolve();
  await expect.poll(one.first).toMatchObject({ isr: [101], requiredIds: [101] });
});

test("a broker with a new disk reports its directory for 600 partitions, and rejoins their ISRs", async () => {
  const [one, two] = await Promise.all([started(101), started(102)]);
  await createOrders([101, 102], [one.session], 600);
  await two.session.shutDown(() => undefined);
  const wiped = await started(102);
  await expect.poll(() => wiped.replicas.size).toBe(600);
  const [directory] = wiped.session.cache.broker(102)!.log_dirs;
  expect(new Set(wiped.session.cache.partitions().map((item) => item.directory_ids[1]))).toEqual(
    new Set([directory]),
  );
  await one.session.cache.waitFor(wiped.session.cache.offset);
  for (const replica of one.session.replicas())
    one.session.expandIsr(replica, 102, wiped.session.brokerEpoch);
  await expect
    .poll(() => wiped.session.replicas().filter(({ isr }) => isr.length === 2).length)
    .toBe(600);
});

test("a clean shutdown is reported only after the data is flushed", async () => {
  const reported: unknown[] = [];
  const watching: QuorateClientOptions["fetch"] = (url, init) => {
    if (url.endsWith("/brokers"))
      reported.push(JSON.parse(String(init.body)).previous_broker_epoch);
    return fetch(url, init);
  };
  const disk = { text: null };
  const failing = await started(101, disk, { fetch: watching });
  await createOrders([101], [failing.session]);
  await expect(
    failing.session.shutDown(() => Promise.reject(new Error("disk full"))),
  ).rejects.toThrow("disk full");
  const clean = await started(101, disk, { fetch: watching });
  await expect.poll(() => clean.first().isLeader).toBe(true);
  await clean.session.shutDown(() =>
    expect(clean.first()).toMatchObject({ isLeader: false, leaderId: -1 }),
  );
  await clean.session.ended();
  await started(101, disk, { fetch: watching });
  expect(reported).toEqual([null, null, clean.session.brokerEpoch]);
});

test("a session refuses the data of another broker, and an id that is in use", async () => {
  const { disk } = await started(101);
  await expect(started(102, disk)).rejects.toThrow(
    /^Cannot start broker 102 .* its data belongs to broker 101 /,
  );
  const refusal = new Promise((onError) => started(101, undefined, { onError }).catch(() => null));
  expect(await refusal).toMatchObject({ errorCode: 40904 });
  expect((await admin.brokers.list().all()).map(({ broker_id }) => broker_id)).toEqual([101]);
});

test("a session ends when its broker is unregistered", async () => {
  const { session, first } = await started(101);
  await createOrders([101], [session]);
  await admin.brokers.unregister(101);
  await expect(session.ended()).rejects.toMatchObject({ errorCode: 40903 });
  expect(first().isLeader).toBe(false);
});

test("a session ends when a listener throws", async () => {
  const error = new Error("cannot open the log");
  const { session } = await started(101, undefined, {
    onReplica: () => {
      throw error;
    },
  });
  await admin.topics.create({ topic_name: "orders" });
  await expect(session.ended()).rejects.toBe(error);
});

test("a session runs in a Worker, with its WebSocket", async () => {
  const entryPoints = [join(import.meta.dirname, "session-worker.ts")];
  const { outputFiles } = await build({ entryPoints, bundle: true, format: "esm", write: false });
  const options = {
    script: outputFiles[0]!.text,
    modules: true,
    cf: false,
    compatibilityDate: "2026-02-01",
  };
  const miniflare = new Miniflare(convertV4MiniflareOptions(options));
  onTestFinished(() => miniflare.dispose());
  const response = await fetch(await miniflare.ready, {
    method: "POST",
    body: JSON.stringify(connection),
  });
  expect(await response.text()).toBe("[101,-1]");
});
