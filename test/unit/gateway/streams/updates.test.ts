/**
 * The finite read of a watch, alone and in a heartbeat: its parts, what wakes it, and what its
 * readers share.
 */

import { beforeEach, expect, test, vi } from "vitest";
import type { MetadataUpdates, WatchEvent } from "../../../../client/generated/types.ts";
import { encodeBase64Url } from "../../../../src/base/base64.ts";
import type { WatchFilter } from "../../../../src/controller/call-data/watch.ts";
import type { ApiRequest } from "../../../../src/controller/node/call-table.ts";
import { MetadataReader } from "../../../../src/state/table/metadata-reader.ts";
import { brokerRow } from "../../../../src/state/table/rows/broker-row.ts";
import { LiveGateway } from "../live-gateway.ts";

const properties = {
  "broker.session.timeout.ms": "3600000",
  "metadata.max.idle.interval.ms": "500",
};
let gateway: LiveGateway;
let epochs: number[];

beforeEach(async () => {
  gateway = LiveGateway.formatted(43, { properties });
  epochs = await gateway.join(101, 102);
});

async function createTopic(topic_name: string, brokerId: number, count = 1): Promise<number> {
  const replicas_assignments = { ...Array.from({ length: count }, () => [brokerId]) };
  const { headers } = await gateway.ask("POST", "/topics", { topic_name, replicas_assignments });
  return Number(headers.get("Quorate-Offset"));
}

const read = async (position = ""): Promise<MetadataUpdates> =>
  (await gateway.get(`/updates?position=${position}`)).body;

function heartbeat(updates: object, more: object = {}) {
  const body = { broker_epoch: epochs[0], current_metadata_offset: epochs[0], updates, ...more };
  return gateway.ask("POST", "/brokers/101/heartbeats", body);
}

async function readAll(from = "", next = read): Promise<MetadataUpdates[]> {
  const part = await next(from);
  return part.has_more ? [part, ...(await readAll(part.position, next))] : [part];
}

/** The topics, the indexes of the partitions, and where the copy begins and is complete. */
function outline(parts: readonly MetadataUpdates[]): (string | number)[] {
  const nameOf = (event: WatchEvent): (string | number)[] => {
    if (event.type === "PARTITION") return [event.partition_id];
    if (event.type === "TOPIC") return [event.topic_name];
    return event.type === "IMAGE" || event.type === "COMMIT" ? [event.type] : [];
  };
  return parts.flatMap(({ events }) => events.flatMap(nameOf));
}

const indexes = (count: number) => Array.from({ length: count }, (_, index) => index);

/**
 * Starts a read at the active controller. The function returns its reply, or null while it waits.
 */
function startRead(position: string, filter: Partial<WatchFilter>, maxWaitMs = 10_000) {
  const { cluster } = gateway;
  const full = { brokerId: null, topics: null, ...filter };
  return cluster.call(cluster.leader(), {
    kind: "watch",
    sender: null,
    position,
    filter: full,
    maxWaitMs,
  });
}

test("an image continues at another leader, without an item twice", async () => {
  await createTopic("a", 101, 1000);
  const first = await read();
  gateway.kill(gateway.cluster.leader());
  expect(first.has_more).toBe(true);
  const names = outline([first, ...(await readAll(first.position))]);
  expect(names).toEqual(["IMAGE", "a", ...indexes(1000), "COMMIT", "COMMIT"]);
});

test("a later reader gets the pages of the first one, and the changes since before its COMMIT", async () => {
  await createTopic("a", 101, 1000);
  await readAll();
  await createTopic("b", 101);
  await createTopic("c", 101);
  const partition = vi.spyOn(MetadataReader.prototype, "partition");
  expect(outline(await readAll())).toEqual([
    "IMAGE",
    "a",
    ...indexes(1000),
    "b",
    0,
    "c",
    0,
    "COMMIT",
  ]);
  expect(partition.mock.calls.filter(([, index]) => index > 1)).toEqual([]);
  partition.mockRestore();
});

test("a read is woken neither by NoOpRecords nor by the changes that its filter hides", async () => {
  const { position } = await read();
  const replies = [{}, { brokerId: 101 }, { brokerId: 102 }, { topics: ["b"] }].map((filter) =>
    startRead(position, filter),
  );
  const answered = () => replies.map((reply) => reply()?.kind === "watched");
  gateway.cluster.run(2000);
  expect(answered()).toEqual([false, false, false, false]);
  await createTopic("a", 101, 1500);
  gateway.cluster.run(500);
  expect(answered()).toEqual([true, true, false, false]);
  gateway.cluster.run(8000);
  expect(answered()).toEqual([true, true, true, true]);
});

test("in a large fleet a broker learns of others a little later, and of its partitions at once", async () => {
  await gateway.join(...indexes(15).map((index) => 200 + index));
  const { position } = await read();
  const replies = [101, 102].map((brokerId) => startRead(position, { brokerId }));
  await gateway.join(103);
  await createTopic("a", 101);
  gateway.cluster.run(10);
  expect(replies.map((reply) => reply()?.kind)).toEqual(["watched", undefined]);
  gateway.cluster.run(500);
  expect(replies[1]?.()?.kind).toBe("watched");
});

test("the work for a joining broker does not grow with the fleet", async () => {
  const decodedFor = async (brokerId: number) => {
    const { position } = await read();
    const decode = vi.spyOn(brokerRow, "decode");
    await gateway.join(brokerId);
    await read(position);
    const count = decode.mock.calls.length;
    decode.mockRestore();
    return count;
  };
  await gateway.join(...indexes(40).map((index) => 200 + index));
  expect(await decodedFor(103)).toBeLessThan(40);
  const ids = (await gateway.get("/brokers")).body.data.map(
    (one: { broker_id: number }) => one.broker_id,
  );
  expect(ids.slice(0, 4)).toEqual([101, 102, 103, 200]);
});

test("a waiting read ends as soon as its token is revoked", async () => {
  const headers = { Authorization: `Bearer ${await gateway.makeToken("User:a")}` };
  const { position } = await read();
  await gateway.ask("GET", `/updates?topics=a&position=${position}`, undefined, headers);
  const { cluster } = gateway;
  const request = { ...gateway.requests.at(-1), maxWaitMs: 10_000 } as ApiRequest;
  const reply = cluster.call(cluster.leader(), request);
  await gateway.ask("DELETE", `/access-tokens/${gateway.tokenId}`);
  cluster.run(10);
  expect(reply()?.kind).toBe("unauthenticated");
});

test("the permissions of many watchers of many topics are checked in several events", async () => {
  const { position } = await read();
  const { cluster } = gateway;
  for (let i = 0; i < 60; i++) startRead(position, { topics: indexes(100).map(String) });
  cluster.run(100);
  const checks = vi.spyOn(cluster.parts(cluster.leader()).authentication, "authenticate");
  const deliver = cluster.deliver.bind(cluster);
  const counts: number[] = [];
  vi.spyOn(cluster, "deliver").mockImplementation((id, event) => {
    checks.mockClear();
    deliver(id, event);
    counts.push(checks.mock.calls.length);
  });
  await gateway.makeToken("User:a");
  cluster.run(100);
  expect(counts.filter((count) => count > 1).length).toBeGreaterThan(4);
});

test("watchers that have taken all places leave those of the brokers", async () => {
  const { position } = await read();
  const watchers = indexes(1200).map(() => startRead(position, {}));
  const broker = startRead(position, { brokerId: 101 });
  gateway.cluster.run(100);
  expect([watchers.at(-1)?.(), broker()]).toMatchObject([
    { error: "THROTTLING_QUOTA_EXCEEDED" },
    null,
  ]);
});

test("heartbeats alone bring the image and the changes of their broker, in small parts", async () => {
  await createTopic("a", 101, 300);
  await createTopic("hidden", 102);
  const next = async (position = "") => (await heartbeat({ position })).body.updates;
  const image = await readAll("", next);
  expect(outline(image).slice(0, 303)).toEqual(["IMAGE", "a", ...indexes(300), "COMMIT"]);
  expect(image.filter((part) => JSON.stringify(part).length > 34_000)).toEqual([]);
  await createTopic("b", 101);
  expect(outline(await readAll(image.at(-1)?.position, next))).toEqual(["b", 0, "COMMIT"]);
});

test("a heartbeat waits for a change, but only briefly during a shutdown", async () => {
  await createTopic("a", 101);
  const tenthsOf = async (more: object) => {
    const { position } = await read();
    const startMs = gateway.cluster.nowMs;
    await heartbeat({ position }, more);
    return Math.floor((gateway.cluster.nowMs - startMs) / 100);
  };
  const stop = { want_shut_down: true };
  expect([await tenthsOf({}), await tenthsOf(stop), await tenthsOf(stop)]).toEqual([20, 0, 2]);
});

test("a heartbeat waits for at most a quarter of the session, whatever it asks for", async () => {
  const short = { ...properties, "broker.session.timeout.ms": "3000" };
  gateway = LiveGateway.formatted(43, { properties: short });
  epochs = await gateway.join(101);
  const { position } = await read();
  const startMs = gateway.cluster.nowMs;
  await heartbeat({ position, wait_ms: 5000 });
  expect(Math.floor((gateway.cluster.nowMs - startMs) / 50) * 50).toBe(750);
});

test("a heartbeat with a position from a lost history is refused, and still counts", async () => {
  const { body } = await heartbeat({ position: "9999" }, { want_fence: true });
  expect([body.error_code, (await gateway.get("/brokers/101")).body.is_fenced]).toEqual([
    41001,
    true,
  ]);
});

test.each(["-1", "5.x", "latest"])("the position %s is refused", async (position) => {
  for (const { status, body } of [
    await gateway.get(`/updates?position=${position}`),
    await heartbeat({ position }),
  ])
    expect([status, body.message]).toEqual([
      400,
      expect.stringContaining("must be the position of a response"),
    ]);
});

test("a controller survives forged positions and the filters that a voter can relay", async () => {
  const offset = await createTopic("a", 101);
  const { topic_id } = (await gateway.get("/topics/a")).body;
  const pages = [
    "",
    "x",
    "[99]",
    "[2,1]",
    `[2,"${topic_id}",${2 ** 31}]`,
    `[2,"${"A".repeat(22)}",0]`,
  ];
  const rests = [
    [0, 0, 0, 1],
    [2 ** 31, 0, 0, 0],
    [0, 2 ** 31, 0, 0],
    [0, 0, 2 ** 50, 0],
  ];
  const filters = [{}, { brokerId: -1 }, { brokerId: 101 }, { topics: ["", "\u0000é", "a", "a"] }];
  const tails = pages.flatMap((page) =>
    rests.map((rest) => encodeBase64Url(JSON.stringify([page, ...rest]))),
  );
  const positions = [0, offset - 2, offset - 1, offset].flatMap((at) =>
    tails.map((tail) => `${at}.${tail}`),
  );
  const replies = positions.flatMap((position) => filters.map((one) => startRead(position, one)));
  gateway.cluster.run(1000);
  expect(new Set(replies.map((reply) => reply()?.kind))).toEqual(new Set(["watched"]));
});
