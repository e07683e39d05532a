/** The metadata image as a stream. */

import { beforeEach, expect, test, vi } from "vitest";
import type { ApiReply, ApiRequest } from "../../../../src/controller/node/call-table.ts";
import { Past } from "../../../../src/controller/requests/reads/queries/history/past.ts";
import { Links } from "../../../../workers/gateway/routing/presentation.ts";
import { LiveGateway, WITH_AUTHORIZER } from "../live-gateway.ts";

class CountingGateway extends LiveGateway {
  reads = 0;
  /** Runs before a part is read, beginning with the second. */
  between: (() => Promise<void>) | null = null;

  override async call(id: number, request: ApiRequest): Promise<ApiReply> {
    const isImage =
      request.kind === "read" && request.read.what === "image" && request.read.page.limit > 1;
    if (isImage) {
      this.reads += 1;
      if (this.reads > 1) {
        const { between } = this;
        this.between = null;
        await between?.();
      }
    }
    return super.call(id, request);
  }
}

let gateway: CountingGateway;

beforeEach(async () => {
  gateway = new CountingGateway(51, { metadataVersion: 33, properties: WITH_AUTHORIZER });
  gateway.cluster.format();
  await gateway.join(101);
});

type Line = Record<string, unknown>;

async function image(query = ""): Promise<{ lines: Line[]; offset: number }> {
  const response = await gateway.raw(`${gateway.clusterPath}/image${query}`);
  expect(response.status).toBe(200);
  expect(response.headers.get("Content-Type")).toBe("application/x-ndjson");
  const text = await response.text();
  expect(text.endsWith("\n")).toBe(true);
  const lines = text
    .trimEnd()
    .split("\n")
    .map((line) => JSON.parse(line) as Line);
  return { lines, offset: Number(response.headers.get("Quorate-Offset")) };
}

async function fill(): Promise<void> {
  await gateway.ask("POST", "/topics", { topic_name: "a", partitions_count: 3 });
  await gateway.ask("POST", "/topics", { topic_name: "b" });
  await gateway.ask("PUT", "/topics/a/configs/retention.ms", { value: "1" });
  await gateway.ask("PUT", "/broker-configs/log.retention.ms", { value: "2" });
  const acl = { resource_type: "TOPIC", resource_name: "a", pattern_type: "LITERAL", host: "*" };
  const words = { principal: "User:alice", operation: "READ", permission: "ALLOW" };
  await gateway.ask("POST", "/acls", { ...acl, ...words });
  await gateway.ask("PUT", "/scram-users/alice/SCRAM-SHA-512", { password: "swordfish" });
  const quotas = [{ name: "producer_byte_rate", value: 5 }];
  await gateway.ask("POST", "/client-quotas:alter", { entity: { user: null }, quotas });
}

test("the image has a line for every resource between IMAGE and END", async () => {
  await fill();
  const { lines, offset } = await image();
  const { clusterId } = gateway.cluster.document;
  expect(lines[0]).toEqual({ type: "IMAGE", cluster_id: clusterId, offset, epoch: 1 });
  expect(lines.at(-1)).toEqual({ type: "END", items: lines.length - 2 });
  const counts = Object.entries(Object.groupBy(lines, ({ type }) => String(type)));
  expect(Object.fromEntries(counts.map(([type, found]) => [type, found?.length]))).toEqual({
    IMAGE: 1,
    FEATURE: 3,
    CONTROLLER: 3,
    BROKER: 1,
    TOPIC: 2,
    PARTITION: 4,
    CONFIG: 2,
    CLIENT_QUOTA: 1,
    SCRAM_CREDENTIAL: 1,
    ACL: 1,
    PRODUCER_IDS: 1,
    END: 1,
  });
  expect(lines).toContainEqual({
    type: "CONFIG",
    resource_type: "TOPIC",
    resource_name: "a",
    name: "retention.ms",
    value: "1",
  });
  expect(lines).toContainEqual({
    type: "SCRAM_CREDENTIAL",
    user_name: "alice",
    mechanism: "SCRAM-SHA-512",
    iterations: 8192,
  });
  expect(lines).toContainEqual({
    type: "CLIENT_QUOTA",
    entity: { user: null },
    quota_name: "producer_byte_rate",
    value: 5,
  });
});

test("the image has no values of sensitive broker configs", async () => {
  const secret = "listener.name.internal.ssl.keystore.password";
  const configs = { [secret]: "swordfish", "of.a.plugin": "tuna", "log.retention.ms": "7" };
  for (const [name, value] of Object.entries(configs)) gateway.setBrokerConfig(101, name, value);
  const { lines } = await image();
  const shown = lines.filter(({ type }) => type === "CONFIG");
  expect(Object.fromEntries(shown.map(({ name, value }) => [name, value]))).toEqual({
    [secret]: null,
    "of.a.plugin": null,
    "log.retention.ms": "7",
  });
});

test("the image does not depend on the size of the parts in which it is read", async () => {
  await fill();
  const leader = gateway.cluster.leader();
  const read = (limit: number): string => {
    let lines = "";
    for (let after: string | null = null, first = true; first || after !== null; first = false) {
      const reply: ApiReply = gateway.cluster.api(leader, {
        kind: "read",
        sender: null,
        read: { what: "image", page: { after, limit } },
      });
      if (reply.kind !== "result" || reply.result.what !== "image") throw new Error(reply.kind);
      expect(reply.result.itemCount).toBeLessThanOrEqual(limit);
      lines += new TextDecoder().decode(reply.result.lines);
      after = reply.result.next;
    }
    return lines;
  };
  const whole = read(1000);
  for (const limit of [1, 2, 3, 7]) expect(read(limit)).toEqual(whole);
});

test("the image reflects one offset despite concurrent writes", async () => {
  await gateway.ask("POST", "/topics", { topic_name: "wide", partitions_count: 9000 });
  const { lines, offset } = await image();
  expect(gateway.reads).toBe(4);
  gateway.reads = 0;
  gateway.between = async () => {
    await gateway.ask("DELETE", "/topics/wide");
    await gateway.ask("POST", "/topics", { topic_name: "later" });
  };
  const again = await image();
  expect(again).toEqual({ lines, offset });
  expect((await gateway.get("/topics/wide")).status).toBe(404);
  const then = await image(`?at_offset=${offset}`);
  expect(then.lines).toEqual(lines);
});

test("readers of the image share its pages", async () => {
  await gateway.ask("POST", "/topics", { topic_name: "wide", partitions_count: 1200 });
  const views = vi.spyOn(Past.prototype, "view");
  await Promise.all([image(), image(), image()]);
  // The page that fixes the offset, and three of 500 items.
  expect(views).toHaveBeenCalledTimes(4);
  views.mockRestore();
});

test("readers of a complete list share its pages, and pages with equal partitions keep their ids", async () => {
  await gateway.ask("POST", "/topics", { topic_name: "wide", partitions_count: 2001 });
  const pages = vi.spyOn(Links.prototype, "list");
  const lists = await Promise.all([1, 2, 3].map(() => gateway.get("/topics/wide/partitions")));
  const data = Array.from({ length: 2001 }, (_, partition_id) => ({ partition_id }));
  for (const { body } of lists) expect(body).toMatchObject({ data });
  expect(pages).toHaveBeenCalledTimes(3);
  pages.mockRestore();
});

test("an incomplete image has no END line", async () => {
  await gateway.ask("POST", "/topics", { topic_name: "wide", partitions_count: 4500 });
  gateway.between = async () => {
    for (const id of gateway.cluster.ids) gateway.kill(id);
  };
  const response = await gateway.raw(`${gateway.clusterPath}/image`);
  expect(response.status).toBe(200);
  const ended = await response.text().then(
    (text) => text.slice(-100),
    () => "cut off",
  );
  expect(ended).toBe("cut off");
});
