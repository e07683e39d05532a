/** What an operator learns when the platform rejects all calls to Durable Objects. */

import { test } from "vitest";
import { hostedCluster, platformOf, runCommand } from "./hosted-cluster.ts";

const FREE_TIER = "Exceeded allowed duration in Durable Objects free tier.";
const SPENDING_CAP = "Exceeded the account's spending cap for Durable Objects.";

test.for([
  [FREE_TIER, "account-limit", /^The Cloudflare account .* Free plan .* 00:00 UTC\. /],
  [SPENDING_CAP, "account-limit", /^The Cloudflare account has reached its spending limit /],
  ["internal error; reference = 7", null, /^(?!.*(reference|Cloudflare))/],
] as const)(
  "the log has the error %j, and responses name only a limit of the account",
  async ([callError, reason, message], context) => {
    const { expect } = context;
    const cluster = await hostedCluster(context);
    const client = cluster.clientOf(cluster.token);
    await client.cluster.id();
    await cluster.setConditions({ callError });
    const requests = [
      client.topics.list().all(),
      client.topics.create({ topic_name: "orders" }),
      client.quorum.listMembers().first(),
      client.gateway.isReady(),
      cluster.clientOf(cluster.token, "not-looked-up").cluster.id(),
      cluster.owner.registry.list().all(),
    ];
    for (const error of await Promise.all(requests.map((one) => one.catch((thrown) => thrown)))) {
      expect([error.status, error.reason, error.message]).toEqual([
        503,
        reason,
        expect.stringMatching(message),
      ]);
      const logged = () => cluster.lines.find(({ requestId }) => requestId === error.requestId);
      await expect.poll(logged).toMatchObject({ reason: callError });
    }
  },
);

test("status and doctor name an exhausted plan, and the cluster continues afterwards", async (context) => {
  const { expect } = context;
  const cluster = await hostedCluster(context);
  await cluster.setConditions({ callError: FREE_TIER });
  for (const { status, stdout, stderr } of await Promise.all(
    ["status", "doctor"].map(cluster.quorate),
  )) {
    expect(status).not.toBe(0);
    expect([stdout, stderr]).toEqual(["", expect.stringContaining("a limit of the Free plan")]);
  }
  await cluster.setConditions({ callError: null });
  expect(await cluster.client.topics.list().all()).toEqual([]);
});

test("cluster create says when its controllers exceed the Free plan", async (context) => {
  const { url, bootstrapToken } = await platformOf(context);
  const notes = [];
  for (const options of ["default", "empty --empty --size 5", "small --size 1"]) {
    const env = { QUORATE_URL: url, BOOTSTRAP_TOKEN: bootstrapToken };
    const { status, stderr } = await runCommand(`cluster create ${options}`, env);
    notes.push([status, /(\d) controllers need the Workers Paid plan/.exec(stderr)?.[1]]);
  }
  context.expect(notes).toEqual([
    [0, "3"],
    [0, "5"],
    [0, undefined],
  ]);
});
