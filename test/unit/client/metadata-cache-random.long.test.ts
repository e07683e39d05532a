/**
 * `MetadataCache` compared with the image, after random changes, broken and stalled responses,
 * failovers and log cleaning.
 */

import { afterEach, beforeEach, expect, test, vi } from "vitest";
import { abortable } from "../../../client/http/abort-timer.ts";
import {
  MetadataCache,
  type MetadataItem,
  QuorateError,
  type WatchFilter,
} from "../../../client/quorate-client.ts";
import { Prng } from "../../../src/base/prng.ts";
import { breaking, RandomChanges, WATCH_FILTERS } from "../../harness/random-changes.ts";
import { imageAt, selectedBy, sortedLines } from "../../harness/watched-image.ts";
import { isLongRun } from "../../layers.ts";
import { NO_RETENTION } from "../controller/storage/snapshot-cluster.ts";
import { LiveGateway, WITH_AUTHORIZER } from "../gateway/live-gateway.ts";
import { silent } from "./fake-gateway.ts";
import { liveClient } from "./live-client.ts";

const SEEDS = Array.from({ length: isLongRun() ? 20 : 1 }, (_, index) => index + 1);
const ROUNDS = 50;
const SESSION_TIMEOUT_MS = 9000;
const properties = {
  ...WITH_AUTHORIZER,
  ...NO_RETENTION,
  "metadata.log.max.record.bytes.between.snapshots": "2000",
  "broker.session.timeout.ms": "3600000",
};

beforeEach(() => void vi.useFakeTimers({ toFake: ["setTimeout", "clearTimeout", "performance"] }));
afterEach(() => void vi.useRealTimers());

/**
 * A cache that gets responses only while the test waits for it, so that it falls behind in between.
 * Some break or stall.
 */
function heldCache(gateway: LiveGateway, filter: WatchFilter, random: Prng) {
  let target = 0;
  let gate = Promise.withResolvers<void>();
  const fetch = async (url: string, init: RequestInit) => {
    const signal = init.signal as AbortSignal;
    while (cache.offset >= target) await abortable(gate.promise, signal);
    // Before the first copy, several stalls would end the cache.
    if (cache.offset >= 0 && random.below(12) === 0) return silent(signal);
    return breaking(await gateway.raw(url, init), random);
  };
  const { clusterId } = gateway.cluster.document;
  const cache = new MetadataCache(liveClient(gateway, { fetch, clusterId }).client, filter);
  /** The copy according to the reported changes alone. */
  const replayed = new Set<MetadataItem>();
  const states = new Map<number, string[]>();
  cache.onChange(({ offset, changes }) => {
    for (const { before, after } of changes) {
      if (before !== null) expect(replayed.delete(before)).toBe(true);
      if (after !== null) replayed.add(after);
    }
    expect(sortedLines([...replayed])).toEqual(sortedLines(cache.items()));
    states.set(offset, sortedLines(cache.items()));
  });
  let hasReported = false;
  cache.onError((error) => {
    // A failed expectation of the listener above arrives here.
    if (!(error instanceof QuorateError)) throw error;
    hasReported = true;
  });
  void cache.start();
  async function reach(offset: number): Promise<void> {
    const deadlineMs = performance.now() + SESSION_TIMEOUT_MS;
    hasReported &&= cache.isStale;
    target = offset;
    gate.resolve();
    gate = Promise.withResolvers();
    while (cache.offset < offset) {
      if (performance.now() >= deadlineMs)
        expect([hasReported, cache.isStale]).toEqual([true, true]);
      await vi.advanceTimersByTimeAsync(100);
    }
  }
  return { cache, filter, states, reach };
}

test.each(SEEDS)("each state of a cache equals the image at its offset (seed %i)", async (seed) => {
  const random = Prng.fromNumber(seed);
  const gateway = LiveGateway.formatted(seed, { properties });
  const { client } = liveClient(gateway);
  const changes = new RandomChanges(client, random);
  await changes.start();
  const caches = WATCH_FILTERS.map((filter) => heldCache(gateway, filter, random));
  let images = 0;
  for (const { cache } of caches) cache.onChange(({ isImage }) => (images += Number(isImage)));
  for (let round = 1; round <= ROUNDS; round++) {
    for (let count = random.below(6); count >= 0; count--) await changes.next();
    if (round % 12 === 0) {
      const leader = gateway.cluster.leader();
      gateway.kill(leader);
      gateway.cluster.leader();
      gateway.revive(leader);
    }
    if (round % 5 === 0) gateway.cluster.run(500);
    // This batch, and from now on each image, takes several responses.
    if (round === 44) {
      // The random changes can have fenced or unregistered every broker.
      await changes.start();
      await client.topics.create({
        topic_name: "large",
        partitions_count: 900,
        replication_factor: 1,
      });
    }
    const { offset } = await client.log.batch();
    for (const { filter, states, reach } of caches) {
      if (round < ROUNDS && random.below(3) === 0) continue;
      await reach(offset ?? 0);
      for (const [at, lines] of states)
        expect(lines, `${JSON.stringify(filter)} at ${at}`).toEqual(
          sortedLines(selectedBy(filter, await imageAt(client, at))),
        );
      states.clear();
    }
  }
  expect(images).toBeGreaterThan(2 * caches.length);
  expect((await client.log.read()).value.log_start_offset).toBeGreaterThan(0);
  for (const { cache } of caches) await cache.close();
});
