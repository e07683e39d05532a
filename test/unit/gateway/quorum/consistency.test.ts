/**
 * Consistency of reads: linearizable, at least as of an offset (min_offset), or as of an offset
 * (at_offset).
 */

import { beforeEach, expect, test } from "vitest";
import type { ApiReply, ApiRequest } from "../../../../src/controller/node/call-table.ts";
import { ROUTES } from "../../../../workers/gateway/route-table.ts";
import { type Answer, LiveGateway } from "../live-gateway.ts";

/**
 * A gateway that records which controllers it calls, and can keep controllers from receiving new
 * records.
 */
class RecordingGateway extends LiveGateway {
  readonly asked: [id: number, kind: string][] = [];
  override nearestId: number | null = null;

  override call(id: number, request: ApiRequest): Promise<ApiReply> {
    this.asked.push([id, request.kind]);
    return super.call(id, request);
  }
}

let gateway: RecordingGateway;

beforeEach(async () => {
  gateway = new RecordingGateway(31);
  gateway.cluster.format();
  await gateway.join(101);
});

function offsetOf({ headers }: Answer): number {
  return Number(headers.get("Quorate-Offset"));
}

async function create(topic_name: string): Promise<number> {
  const created = await gateway.ask("POST", "/topics", { topic_name });
  expect(created.status).toBe(201);
  return offsetOf(created);
}

test("min_offset reads a write from a follower", async () => {
  const offset = await create("t");
  gateway.asked.length = 0;
  const read = await gateway.get(`/topics/t?min_offset=${offset}`);
  expect(read.status).toBe(200);
  expect(offsetOf(read)).toBeGreaterThanOrEqual(offset);
  expect(gateway.asked).toHaveLength(1);
  expect(gateway.asked[0]?.[0]).not.toBe(gateway.cluster.leader());
});

test("min_offset reads from the nearest controller, and from another one when that is down", async () => {
  const offset = await create("t");
  gateway.cluster.run(50);
  for (const id of gateway.cluster.ids) {
    gateway.nearestId = id;
    gateway.asked.length = 0;
    expect((await gateway.get(`/topics/t?min_offset=${offset}`)).status).toBe(200);
    expect(gateway.asked).toEqual([[id, "read"]]);
  }
  gateway.intercept = (call, _, id) => {
    if (id === gateway.nearestId) throw new Error("Network connection lost.");
    return call();
  };
  expect((await gateway.get(`/topics/t?min_offset=${offset}`)).status).toBe(200);
});

test("every controller serves reads at an offset that it has, with its own Quorate-Offset", async () => {
  const offset = await create("t");
  gateway.cluster.run(50);
  for (const id of gateway.cluster.ids) {
    const consistency = { kind: "min-offset", offset, anywhere: true } as const;
    const request = {
      kind: "read",
      sender: null,
      read: { what: "topic", name: "t" },
      consistency,
    } as const;
    expect(gateway.cluster.api(id, request)).toMatchObject({
      kind: "result",
      result: { topic: { name: "t" } },
    });
  }
});

test("a follower that is called as the active controller replies not-controller, also for an offset that it has", async () => {
  const offset = await create("t");
  gateway.cluster.run(50);
  const leader = gateway.cluster.leader();
  const [follower = 0] = gateway.cluster.ids.filter((id) => id !== leader);
  const consistency = { kind: "min-offset", offset, anywhere: false } as const;
  const request = { kind: "read", sender: null, read: { what: "brokers" }, consistency } as const;
  expect(gateway.cluster.api(follower, request)).toMatchObject({ kind: "not-controller" });
  expect(gateway.cluster.api(leader, request)).toMatchObject({ kind: "result" });
});

/** A gateway whose controllers all fail after a write. */
class VanishingGateway extends LiveGateway {
  lastApi = "createPartitions";

  override async call(id: number, request: ApiRequest): Promise<ApiReply> {
    const reply = await super.call(id, request);
    if (request.kind === "write" && request.api === this.lastApi) {
      for (const each of this.cluster.ids) this.kill(each);
    }
    return reply;
  }
}

test("a change is reported as applied when the quorum fails before the result is read", async () => {
  const vanishing = new VanishingGateway(32);
  vanishing.cluster.format();
  await vanishing.join(101);
  await vanishing.ask("POST", "/topics", { topic_name: "t" });
  const answer = await vanishing.ask("PATCH", "/topics/t", { partitions_count: 2 });
  expect(answer.status).toBe(503);
  expect(answer.body.message).toBe(
    "The change was applied, but no controller is active to describe the topic.",
  );
});

test("a heartbeat that fenced its broker does not claim that nothing was changed when the quorum then fails", async () => {
  const vanishing = new VanishingGateway(32);
  vanishing.cluster.format();
  const [epoch] = await vanishing.join(101);
  vanishing.lastApi = "brokerHeartbeat";
  const body = { broker_epoch: epoch, current_metadata_offset: epoch, want_fence: true };
  expect(await vanishing.ask("POST", "/brokers/101/heartbeats", body)).toMatchObject({
    status: 503,
    body: { message: "The heartbeat arrived, but no controller is active to describe the broker." },
  });
});

test("requests with an unknown cluster id do not clear the cached cluster id", async () => {
  const offset = await create("t");
  gateway.cluster.run(50);
  const leader = gateway.cluster.leader();
  const [first = 0] = gateway.cluster.ids.filter((id) => id !== leader);
  for (const id of [leader, first]) gateway.kill(id);
  expect((await gateway.raw("/kafka/v3/clusters/another/brokers")).status).toBe(503);
  expect((await gateway.get(`/topics/t?min_offset=${offset}`)).status).toBe(200);
});

test("a read at an offset that a follower lacks goes to the active controller", async () => {
  const leader = gateway.cluster.leader();
  const [follower = 0] = gateway.cluster.ids.filter((id) => id !== leader);
  const { highWatermark } = gateway.cluster.status(follower);
  const before = gateway.cluster.nowMs;
  const reply = gateway.cluster.api(follower, {
    kind: "read",
    sender: null,
    read: { what: "brokers" },
    consistency: { kind: "min-offset", offset: highWatermark + 1000, anywhere: true },
  });
  expect(reply).toEqual({ kind: "behind", endOffset: expect.any(Number), epoch: 1 });
  expect(gateway.cluster.nowMs - before).toBeGreaterThanOrEqual(1000);
});

test("a batched read does not wait for an offset that the controller lacks", async () => {
  const leader = gateway.cluster.leader();
  const [follower = 0] = gateway.cluster.ids.filter((id) => id !== leader);
  const { highWatermark } = gateway.cluster.status(follower);
  const before = gateway.cluster.nowMs;
  const reply = gateway.cluster.api(follower, {
    kind: "read",
    sender: null,
    read: { what: "brokers" },
    consistency: { kind: "min-offset", offset: highWatermark, anywhere: true },
    waits: false,
  });
  expect(reply).toEqual({ kind: "behind", endOffset: highWatermark, epoch: 1 });
  expect(gateway.cluster.nowMs).toBe(before);
});

test("an offset beyond the end of the log is refused, and as a minimum counts as lost", async () => {
  const offset = await create("t");
  const exact = await gateway.get(`/topics?at_offset=${offset + 100}`);
  const minimum = await gateway.get(`/topics?min_offset=${offset + 100}`);
  expect([offsetOf(exact), offsetOf(minimum)]).toEqual([offset, offset]);
  expect(exact.body).toEqual({
    error_code: 400,
    message: `Offset ${offset + 100} is not committed yet. The last committed offset is ${offset}.`,
  });
  expect(minimum.body).toEqual({
    error_code: 41001,
    message: `Offset ${offset + 100} is from a lost history: the last committed offset of this cluster is ${offset}.`,
  });
});

test("at_offset reads the metadata as of an offset, including topics that were deleted later", async () => {
  const first = await create("a");
  const second = await create("b");
  const deleted = offsetOf(await gateway.ask("DELETE", "/topics/a"));
  const names = async (offset: number): Promise<string[]> => {
    const { body, status, headers } = await gateway.get(`/topics?at_offset=${offset}`);
    expect(status).toBe(200);
    expect(headers.get("Quorate-Offset")).toBe(String(offset));
    expect(headers.get("Quorate-Epoch")).toBe("1");
    return body.data.map(({ topic_name }: { topic_name: string }) => topic_name);
  };
  expect(await names(first)).toEqual(["a"]);
  expect(await names(second)).toEqual(["a", "b"]);
  expect(await names(deleted)).toEqual(["b"]);
  expect((await gateway.get(`/topics/b?at_offset=${first}`)).status).toBe(404);
  expect((await gateway.get(`/topics/a/partitions/0?at_offset=${second}`)).status).toBe(200);
});

test("the pages of a list with at_offset reflect the same offset", async () => {
  await create("a");
  const offset = await create("b");
  const page = await gateway.get(`/topics?page_size=1&at_offset=${offset}`);
  await create("aa");
  const next = (await (await gateway.raw(page.body.metadata.next)).json()) as {
    data: { topic_name: string }[];
    metadata: { next: string | null };
  };
  expect(next.data.map(({ topic_name }) => topic_name)).toEqual(["b"]);
  expect(next.metadata.next).toBe(null);
});

test("at_offset inside a batch gets 400 with the nearest allowed offsets", async () => {
  const asked = { topic_name: "wide", partitions_count: 3 };
  const last = offsetOf(await gateway.ask("POST", "/topics", asked));
  const inside = await gateway.get(`/topics?at_offset=${last - 1}`);
  expect(inside.status).toBe(400);
  expect(inside.body).toEqual({
    error_code: 400,
    message: `Offset ${last - 1} is inside a batch. Nearest allowed: ${last - 5}, ${last}.`,
  });
  for (const allowed of [last - 5, last]) {
    expect((await gateway.get(`/topics?at_offset=${allowed}`)).status).toBe(200);
  }
});

test("at_offset before the first metadata gets 400 with the first offset", async () => {
  const { body: log } = await gateway.get("/log");
  const [control] = log.data;
  expect(control.control).toBe(true);
  const lastControl = log.data.findLastIndex((record: { control: boolean }) => record.control);
  const { status, body } = await gateway.get(`/topics?at_offset=${log.data[lastControl].offset}`);
  expect(status).toBe(400);
  const begins = Number(body.message.match(/The first offset is (\d+)\.$/)?.[1]);
  const answer = await gateway.get(`/features?at_offset=${begins}`);
  expect(answer.status).toBe(200);
  const earlier = log.data.filter((record: { offset: number; type: string }) => {
    return record.type === "FEATURE_LEVEL_RECORD" && record.offset <= begins;
  });
  expect(earlier.length).toBeGreaterThan(0);
});

test("min_offset and at_offset together are refused", async () => {
  const { status, body } = await gateway.get("/topics?min_offset=1&at_offset=1");
  expect(status).toBe(400);
  expect(body.message).toBe("min_offset and at_offset are mutually exclusive.");
});

test("min_offset and at_offset are served without an active controller", async () => {
  const offset = await create("t");
  gateway.cluster.run(50);
  const leader = gateway.cluster.leader();
  const [other = 0] = gateway.cluster.ids.filter((id) => id !== leader);
  gateway.kill(leader);
  gateway.kill(other);
  expect((await gateway.get(`/topics/t?min_offset=${offset}`)).status).toBe(200);
  expect((await gateway.get(`/topics/t?at_offset=${offset}`)).status).toBe(200);
  const newest = await gateway.get("/topics/t");
  expect(newest.status).toBe(503);
  expect(newest.headers.get("Retry-After")).toBe("1");
});

test("If-Match is refused by changes to resources without an ETag", async () => {
  const taken: string[] = [];
  for (const { method, path, operationId, headers = {} } of ROUTES) {
    if (method === "GET") continue;
    if ("If-Match" in headers) {
      taken.push(operationId);
      continue;
    }
    const url = path
      .replace("{cluster_id}", gateway.cluster.document.clusterId)
      .replaceAll(/\{\w+\}/g, "1");
    const response = await gateway.raw(url, { method, headers: { "If-Match": '"a"' } });
    expect([operationId, response.status]).toEqual([operationId, 400]);
    const { message } = (await response.json()) as { message: string };
    // Invalid parameters are refused before the header is checked.
    if (!/in the path|Query parameter/.test(message)) {
      expect([operationId, message]).toEqual([
        operationId,
        "If-Match is not supported by this operation.",
      ]);
    }
  }
  expect(taken).toContain("deleteTopic");
  expect(taken).toContain("alterTopicConfigs");
});

test("If-None-Match is refused by all changes", async () => {
  for (const [method, path, body] of [
    ["POST", "/topics", { topic_name: "unconditional" }],
    ["DELETE", "/topics/unconditional", undefined],
    ["PUT", "/topics/t/configs/retention.ms", { value: "1" }],
  ] as const) {
    const refused = await gateway.ask(method, path, body, { "If-None-Match": "*" });
    expect([`${method} ${path}`, refused.status, refused.body]).toEqual([
      `${method} ${path}`,
      400,
      { error_code: 400, message: "If-None-Match is supported by GET only." },
    ]);
  }
  expect((await gateway.get("/topics/unconditional")).status).toBe(404);
});
