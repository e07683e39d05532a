/** `MetadataCache` compared with the image, after random changes, broken streams, failovers and log cleaning. */

import { afterEach, beforeEach, expect, test, vi } from "vitest";
import {
  MetadataCache,
  type MetadataItem,
  type WatchFilter,
} from "../../../client/quorate-client.ts";
import { Prng } from "../../../src/base/prng.ts";
import { breaking, RandomChanges, WATCH_FILTERS } from "../../harness/random-changes.ts";
import { imageAt, selectedBy, sortedLines } from "../../harness/watched-image.ts";
import { isLongRun } from "../../layers.ts";
import { NO_RETENTION } from "../controller/storage/snapshot-cluster.ts";
import { LiveGateway, WITH_AUTHORIZER } from "../gateway/live-gateway.ts";
import { liveClient } from "./live-client.ts";

const SEEDS = Array.from({ length: isLongRun() ? 20 : 1 }, (_, index) => index + 1);
const ROUNDS = 50;
const properties = {
  ...WITH_AUTHORIZER,
  ...NO_RETENTION,
  "metadata.log.max.record.bytes.between.snapshots": "2000",
  "broker.session.timeout.ms": "3600000",
};

beforeEach(() => void vi.useFakeTimers({ toFake: ["setTimeout", "clearTimeout", "performance"] }));
afterEach(() => void vi.useRealTimers());

/** A cache that reads only while the test waits for it, so that it falls behind in between. */
function heldCache(gateway: LiveGateway, filter: WatchFilter, random: Prng) {
  let target = 0;
  let gate = Promise.withResolvers<void>();
  const beforeRead = async () => {
    while (cache.offset >= target) await gate.promise;
  };
  const fetch = async (url: string, init: RequestInit) =>
    breaking(await gateway.raw(url, init), random, beforeRead);
  const { clusterId } = gateway.cluster.document;
  const { log } = liveClient(gateway, { fetch, clusterId }).client;
  const watch = vi.spyOn(log, "watch");
  const cache = new MetadataCache({ log }, filter);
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
  const errors: unknown[] = [];
  cache.onError((error) => errors.push(error));
  void cache.start();
  async function reach(offset: number): Promise<void> {
    target = offset;
    gate.resolve();
    gate = Promise.withResolvers();
    while (cache.offset < offset && errors.length === 0) await vi.advanceTimersByTimeAsync(100);
    expect([errors, watch.mock.calls.length]).toEqual([[], 1]);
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
  for (let round = 1; round <= ROUNDS; round++) {
    for (let count = random.below(6); count >= 0; count--) await changes.next();
    if (round % 12 === 0) {
      const leader = gateway.cluster.leader();
      gateway.kill(leader);
      gateway.cluster.leader();
      gateway.revive(leader);
    }
    if (round % 5 === 0) gateway.cluster.run(500);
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
  const reads = gateway.requests.filter(
    (one) => one.kind === "read" && one.read.what === "image" && one.read.filter,
  );
  expect(reads.length).toBeGreaterThan(2 * caches.length);
  expect((await client.log.read()).value.log_start_offset).toBeGreaterThan(0);
  for (const { cache } of caches) await cache.close();
});
