/** A batch has one response type, and fails as a whole if none of its entries is accepted. */

import { beforeEach, expect, test } from "vitest";
import { RestartCluster } from "../../client/restart-cluster.ts";
import type { LiveGateway } from "../live-gateway.ts";

let cluster: RestartCluster;
let gateway: LiveGateway;

beforeEach(async () => {
  cluster = await RestartCluster.start();
  ({ gateway } = cluster);
});

const CONFIGS = "/topics/-/configs:alter";
const acl = (principal: string) => ({
  resource_type: "TOPIC",
  resource_name: "orders",
  pattern_type: "LITERAL",
  principal,
  host: "*",
  operation: "READ",
  permission: "DENY",
});
const retention = (topic_name: string, value = "1000") => ({
  topic_name,
  configs: [{ name: "retention.ms", value }],
});
const partition = (topic_name: string, partition_id = 0) => ({ topic_name, partition_id });

async function post(path: string, request: object): Promise<[number, unknown]> {
  const { status, body } = await gateway.ask("POST", path, request);
  return [status, body];
}

test("a batch without failures has the same body as one with some", async () => {
  expect(await post("/acls:batch", { data: [acl("User:bob")] })).toEqual([201, { failures: [] }]);
  expect(await post(CONFIGS, { data: [retention("orders")] })).toEqual([200, { failures: [] }]);
  expect(await post(CONFIGS, { data: [] })).toEqual([200, { failures: [] }]);
  expect(await post(CONFIGS, { data: [retention("orders", "2"), retention("no")] })).toMatchObject([
    207,
    { failures: [{ topic_name: "no", error_code: 40403 }] },
  ]);
});

test.each([
  ["/acls:batch", { data: [acl("bob"), acl("carol")] }, 400, "Entry 0", [40002, 40002]],
  [
    CONFIGS,
    { data: [retention("orders", "x"), retention("no")] },
    400,
    "Topic orders",
    [40002, 40403],
  ],
  [
    "/topics/-/partitions/-/reassignment:alter",
    {
      data: [
        { ...partition("no"), replicas: [11] },
        { ...partition("orders"), replicas: [99] },
      ],
    },
    404,
    "Partition no/0",
    [40403, 40002],
  ],
  [
    "/elections",
    { election_type: "PREFERRED", partitions: [partition("no"), partition("orders", 7)] },
    404,
    "Partition no/0",
    [40403, 40403],
  ],
  [
    "/elections",
    { election_type: "UNCLEAN", leader_id: 11, partitions: [partition("no"), partition("no", 1)] },
    404,
    "Partition no/0",
    [40403, 40403],
  ],
])(
  "%s fails if every entry fails, and so does its retry (%#)",
  async (path, request, status, first, codes) => {
    const send = () => gateway.ask("POST", path, request, { "Idempotency-Key": "k" });
    const refused = await send();
    const { failures, message, error_code } = refused.body;
    expect([refused.status, error_code]).toEqual([status, codes[0]]);
    expect(failures.map((one: { error_code: number }) => one.error_code)).toEqual(codes);
    expect(message).toBe(`All 2 entries were refused. ${first}: ${failures[0].message}`);
    const retried = await send();
    expect([retried.status, retried.body, retried.headers.get("Idempotency-Replayed")]).toEqual([
      status,
      refused.body,
      "true",
    ]);
  },
);

test("a partition that needs no election keeps the request from failing", async () => {
  const partitions = [partition("orders"), partition("no")];
  expect(await post("/elections", { election_type: "PREFERRED", partitions })).toMatchObject([
    200,
    { data: [{ error: "ELECTION_NOT_NEEDED" }, { error: "UNKNOWN_TOPIC_OR_PARTITION" }] },
  ]);
});

test("a batch that is denied entirely names the missing permission", async () => {
  const headers = { Authorization: `Bearer ${await gateway.makeToken("User:bob")}` };
  const denied = await gateway.ask("POST", CONFIGS, { data: [retention("orders")] }, headers);
  expect([denied.status, denied.body]).toEqual([
    403,
    {
      error_code: 40301,
      error: "TOPIC_AUTHORIZATION_FAILED",
      message: "Not authorized: ALTER_CONFIGS permission on the topic is required.",
    },
  ]);
});

test("the client's error has the failures, and says when there are too many to list", async () => {
  const data = Array.from({ length: 2000 }, (_, i) => retention(`${i}`.padEnd(100, "x")));
  const error = await cluster.client.topicConfigs.alterMany({ data }).catch((thrown) => thrown);
  const { status, isOutcomeUnknown, failures, message } = error;
  expect([status, isOutcomeUnknown]).toEqual([404, false]);
  expect(failures[0]).toMatchObject({ error: "UNKNOWN_TOPIC_OR_PARTITION", error_code: 40403 });
  expect(message).toContain(
    `All 2000 entries were refused, and the first ${failures.length} are listed.`,
  );
});

test("quorate election prints each partition's result if no election succeeds", async () => {
  await cluster.stop(11);
  expect(await cluster.command("election preferred")).toEqual([
    2,
    "TOPIC   PARTITION  RESULT",
    "orders  0          the preferred replica is not active, or not in the ISR",
  ]);
});

test("quorate election says so if it prints only some of the failed elections", async () => {
  await cluster.createTopic("w".repeat(249), 1, ...Array.from({ length: 800 }, () => [11, 12]));
  await cluster.stop(11);
  const [status, _heading, ...rows] = await cluster.command("election preferred");
  expect([status, ...cluster.notes]).toEqual([
    2,
    expect.stringContaining(
      `All 801 entries were refused, and the first ${rows.length} are listed.`,
    ),
  ]);
});
