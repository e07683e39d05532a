/** Pages of a list with hidden items depend on the visible items only. */

import { expect, test } from "vitest";
import { Prng } from "../../../../src/base/prng.ts";
import { complete } from "../../../../src/base/steps.ts";
import type { ApiReply } from "../../../../src/controller/node/call-table.ts";
import { takeVisiblePage } from "../../../../src/controller/requests/reads/queries/paging.ts";
import { readVisible } from "../../../../workers/gateway/quorum/read-visible.ts";
import { LiveGateway, WITH_AUTHORIZER } from "../live-gateway.ts";

interface Thing {
  readonly at: number;
  readonly isVisible: boolean;
}

/** Reads one page from a controller that examines at most `maxExamined` items per read. */
function pageOf(things: readonly Thing[], after: string | null, bounds: Bounds) {
  const part = (page: { readonly after: string | null; readonly limit: number }) => {
    const [from] = JSON.parse(page.after ?? "[-1]") as [number];
    const rest = things.filter(({ at }) => at > from);
    return complete(
      takeVisiblePage(rest, {
        limit: page.limit,
        maxExamined: bounds.maxExamined,
        positionOf: ({ at }) => [at],
        isVisible: ({ isVisible }) => isVisible,
      }),
    );
  };
  return readVisible(
    { pinReadOffset: () => {} },
    { after, limit: bounds.limit },
    async (page) => part(page),
    (found) => found.items,
  );
}

interface Bounds {
  readonly limit: number;
  readonly maxExamined: number;
}

test("pages are filled with visible items, whatever hidden items are between them", async () => {
  const prng = Prng.fromNumber(7);
  for (let run = 0; run < 500; run++) {
    const share = prng.below(5);
    const things = Array.from({ length: prng.below(31) }, (_, at) => ({
      at,
      isVisible: prng.below(5) < share,
    }));
    const bounds = { limit: 1 + prng.below(6), maxExamined: 1 + prng.below(8) };
    const from = prng.below(32) - 1;
    const { items, next } = await pageOf(things, JSON.stringify([from]), bounds);
    const visible = things.filter(({ at, isVisible }) => isVisible && at > from);
    const expected = visible.slice(0, bounds.limit);
    expect(items).toEqual(expected);
    const isMore = visible.length > bounds.limit;
    expect(next).toBe(isMore ? JSON.stringify([expected.at(-1)?.at]) : null);
  }
});

test("a page that takes several reads reflects one offset", async () => {
  const gateway = await LiveGateway.secured(17, {
    properties: { ...WITH_AUTHORIZER, "super.users": "User:admin" },
  });
  await gateway.join(101);
  const create = (names: readonly string[]): ApiReply =>
    gateway.cluster.api(gateway.cluster.leader(), {
      kind: "write",
      sender: null,
      api: "createTopics",
      body: {
        topics: names.map((name) => ({ name, numPartitions: 1, replicationFactor: 1 })),
        timeoutMs: 1000,
      },
    });
  create([...Array.from({ length: 1200 }, (_, index) => `hidden-${index}`), "seen-1"]);
  await gateway.ask("POST", "/acls", {
    resource_type: "TOPIC",
    resource_name: "seen",
    pattern_type: "PREFIXED",
    principal: "User:alice",
    host: "*",
    operation: "DESCRIBE",
    permission: "ALLOW",
  });
  gateway.token = await gateway.makeToken("User:alice");
  let asked = 0;
  gateway.intercept = (call, request) => {
    const isPart = request.kind === "read" && request.read.what === "replicas-of-broker";
    if (isPart) asked += 1;
    if (isPart && asked === 2) create(["seen-2"]);
    return call();
  };
  const { body, headers } = await gateway.get("/brokers/101/partitions");
  gateway.intercept = null;
  expect(asked).toBe(2);
  expect(body.data.map(({ topic_name }: { topic_name: string }) => topic_name)).toEqual(["seen-1"]);
  const later = await gateway.get("/brokers/101/partitions");
  expect(later.body.data).toHaveLength(2);
  expect(Number(headers.get("Quorate-Offset"))).toBeLessThan(
    Number(later.headers.get("Quorate-Offset")),
  );
});
