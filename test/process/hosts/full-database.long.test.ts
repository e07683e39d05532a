/**
 * The history fills the databases of all controllers in workerd, as it would at a size limit on
 * Cloudflare.
 */

import { expect, onTestFinished, test } from "vitest";
import { QuorateClient } from "../../../client/quorate-client.ts";
import { deploy } from "../../harness/deployment/deployment.ts";

/** Each fencing of a broker adds a version of its registration to the history. */
const LISTENERS = Array.from({ length: 50 }, (_, i) => ({
  name: `L${i}`,
  host: "h".repeat(250),
  port: 9000 + i,
}));

test.each([1, 3])(
  "%i controllers free their full databases, and keep every acknowledged change",
  async (controllerCount) => {
    const properties = { "broker.session.timeout.ms": "600000" };
    const { url, lines, createCluster, close } = await deploy({
      controllerCount,
      properties,
      maxPages: 900,
    });
    onTestFinished(close);
    const client = new QuorateClient({ url, token: await createCluster() });
    const { broker_epoch } = (
      await client.brokers.register({ broker_id: 11, listeners: LISTENERS })
    ).value;
    const setFenced = async (want_fence: boolean) => {
      const heartbeat = { broker_epoch, current_metadata_offset: broker_epoch, want_fence };
      await expect
        .poll(async () => (await client.brokers.heartbeat(11, heartbeat)).value.is_fenced)
        .toBe(want_fence);
    };

    const names = Array.from({ length: 12 }, (_, i) => `topic-${10 + i}`);
    for (const topic_name of names) {
      for (let i = 0; i < 60; i++) await setFenced(i % 2 === 0);
      await client.topics.create({ topic_name });
    }

    expect((await client.topics.list().all()).map((one) => one.topic_name)).toEqual(names);
    const lags = async () => (await client.quorum.get()).value.voters.map(({ lag }) => lag);
    await expect.poll(lags).toEqual(Array(controllerCount).fill(0));
    for (const event of ["disk-full", "space-freed"]) {
      const ids = new Set(
        lines.filter((line) => line.event === event).map((line) => line.controllerId),
      );
      expect(ids.size, event).toBe(controllerCount);
    }
  },
);
