/** Broker sessions behind real proxies keep their session and get their metadata. */

import { rmSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { describe, expect, onTestFinished, test } from "vitest";
import { MetadataCache, QuorateClient } from "../../../client/quorate-client.ts";
import { Network } from "../../harness/network/network.ts";
import { testFolder } from "../../support/command.ts";
import { type RunningBroker, startBroker, startBrokers } from "./brokers.ts";
import { HOSTS, onMachines } from "./hosts.ts";
import { startHaproxy, startNginx } from "./proxies.ts";

/** An nginx that responds with its own error page between `refuse` and `admit`. */
async function refusingNginx(target: string, status: number) {
  const flag = join(testFolder(), "refuses");
  const url = await startNginx(target, `if (-f ${flag}) { return ${status}; }`);
  return { url, refuse: () => writeFileSync(flag, ""), admit: () => rmSync(flag) };
}

async function untilReported(brokers: readonly RunningBroker[], status: number): Promise<void> {
  for (const { errors } of brokers)
    await expect.poll(() => errors).toContainEqual(expect.objectContaining({ status }));
}

/** Each of the brokers learns that it leads a partition of a new topic. */
async function expectServing(admin: QuorateClient, brokers: readonly RunningBroker[]) {
  const replicas_assignments = { 0: [101], 1: [102], 2: [103] };
  // The request fails while a broker is fenced.
  await expect
    .poll(() => admin.topics.create({ topic_name: "later", replicas_assignments }))
    .toBeDefined();
  await expect.poll(() => brokers.map((one) => one.ledCount("later"))).toEqual([1, 1, 1]);
}

describe.each(HOSTS)("$name", ({ start }) => {
  async function started() {
    const { urls, token, count } = await start();
    const url = urls[0]!;
    return { url, token, count, admin: new QuorateClient({ url, token }) };
  }

  test("behind two nginx in a row, a broker takes over the partition of a failed one", async () => {
    const { url, token, admin } = await started();
    const inner = await startNginx(url);
    const failing = await refusingNginx(inner, 502);
    const leader = await startBroker(101, { url: failing.url, token });
    const follower = await startBroker(102, { url: await startNginx(inner), token });
    await admin.topics.create({ topic_name: "orders", replicas_assignments: { 0: [101, 102] } });
    await expect.poll(() => leader.ledCount("orders")).toBe(1);
    failing.refuse();
    await expect.poll(() => follower.ledCount("orders")).toBe(1);
    failing.admit();
    await expect.poll(() => leader.ledCount("orders")).toBe(0);
    expect(follower.errors).toEqual([]);
  });

  test("brokers report a 403 of nginx, and continue when it ends", async () => {
    const { url, token, admin } = await started();
    const proxy = await refusingNginx(url, 403);
    const brokers = await startBrokers({ url: proxy.url, token });
    proxy.refuse();
    await untilReported(brokers, 403);
    proxy.admit();
    await expectServing(admin, brokers);
  });

  test("brokers report a rotated token, and continue with its successor", async () => {
    const { url, admin } = await started();
    let { value: shown } = await admin.accessTokens.create({ principal: "Broker:fleet" });
    const brokers = await startBrokers({ url, token: () => shown.access_token });
    const successor = await admin.accessTokens.rotate(shown.token_id, { overlap_seconds: 1 });
    await untilReported(brokers, 401);
    shown = successor.value;
    await expectServing(admin, brokers);
  });

  test("a change and an image that take longer than a session on a slow link fence no broker", async () => {
    const { url, token, admin, count } = await started();
    // 1,000 partitions take about 20 s.
    const slow = await startNginx(
      url,
      "limit_rate 20k; proxy_set_header Accept-Encoding identity;",
    );
    const first = await startBroker(101, { url: slow, token });
    await admin.topics.create({ topic_name: "wide", partitions_count: 1000 });
    await expect.poll(() => first.ledCount("wide"), { timeout: 180_000 }).toBe(1000);
    expect(count("broker-fenced")).toBe(0);
    await first.shutDown();
    const second = await startBroker(101, { url: slow, token }, first.disk);
    const fencings = count("broker-fenced");
    await expect.poll(() => second.ledCount("wide"), { timeout: 180_000 }).toBe(1000);
    expect(count("broker-fenced")).toBe(fencings);
  });
});

test.each(["tcp", "http"])(
  "behind HAProxy in the mode %s, clients leave a gateway that has lost its peers",
  async (mode) => {
    const network = await Network.create();
    onTestFinished(() => network.close());
    for (const id of [1, 2, 3]) await network.addHost(`c${id}.test`);
    const { urls, token } = await onMachines(3, [...network.hosts]);
    const { value: quorum } = await new QuorateClient({ url: urls[0]!, token }).quorum.get();
    const followerIndex = quorum.leader_id % 3;
    const leaderUrl = urls[quorum.leader_id - 1]!;
    const url = await startHaproxy(mode, [urls[followerIndex]!, leaderUrl]);
    const brokers = await startBrokers({ url, token });
    const cache = new MetadataCache(new QuorateClient({ url, token }));
    onTestFinished(() => cache.close());
    await cache.start();
    const stream = await fetch(`${url}/kafka/v3/clusters/${quorum.cluster_id}/watch`, {
      headers: { Authorization: `Bearer ${token}` },
    });
    await network.cut([network.hosts[followerIndex]!]);
    expect(await stream.text()).toMatch(/: 503 .*\n\n$/);
    await expectServing(new QuorateClient({ url: leaderUrl, token }), brokers);
    await expect.poll(() => cache.partitions("later").length).toBe(3);
  },
);
