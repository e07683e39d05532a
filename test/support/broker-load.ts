/**
 * The load on a stock broker while the voters change: a producer with acks=all, and a client that
 * creates topics.
 */

import { expect, onTestFinished } from "vitest";
import type { ClientSession } from "../harness/kafka/client-session.ts";

const TOPIC = { partitions: 1, replicationFactor: 1 };
const CREATE_INTERVAL_MS = 200;

/** `verify` ends the load, and expects that no request has failed and no message is lost. */
export async function startBrokerLoad(session: ClientSession) {
  await session.createTopic("messages", TOPIC);
  const client = { acks: "all" };
  const producing = session.produceLoad("messages", { prefix: "m", intervalMs: 20, client });
  const creating = session.createLoad({ prefix: "load", ...TOPIC, intervalMs: CREATE_INTERVAL_MS });
  let last = { count: 0, atMs: performance.now() };
  let longestMs = 0;
  const timer = setInterval(() => {
    if (creating.events.length === last.count) return;
    const atMs = performance.now();
    longestMs = Math.max(longestMs, atMs - last.atMs - CREATE_INTERVAL_MS);
    last = { count: creating.events.length, atMs };
  }, 5);
  onTestFinished(() => clearInterval(timer));
  return {
    /**
     * The longest creation of a topic since the last call, in ms. Resolves when the broker has
     * created another one.
     */
    async takeLongestMs(): Promise<number> {
      const { count } = last;
      await expect.poll(() => last.count, { timeout: 60_000 }).toBeGreaterThan(count + 1);
      const found = Math.round(longestMs);
      longestMs = 0;
      return found;
    },
    async verify(): Promise<void> {
      await session.createTopic("after", TOPIC);
      await creating.stop();
      // The result of the job also lists the creation that the stop has interrupted.
      const failed = creating.events
        .filter(({ acknowledged }) => !acknowledged)
        // A broker repeats a request whose response a failover has lost, and then finds its topic.
        .filter(({ error }) => !error?.includes("TopicExistsException"));
      const { sent, acknowledged, failures } = await producing.stop();
      expect([failed, failures]).toEqual([[], 0]);
      const { received } = await session.consume("messages", { group: "g", count: sent });
      expect(received.m).toEqual(acknowledged);
    },
  };
}
