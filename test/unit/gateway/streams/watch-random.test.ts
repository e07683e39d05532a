/**
 * A property test of watches. Readers with random filters, paces and starting points follow random
 * changes across failovers, and each must end with exactly the controller's metadata.
 */

import { afterEach, expect, test, vi } from "vitest";
import { Watch } from "../../../../client/calls/watch.ts";
import type {
  MetadataItem,
  QuorateClient,
  WatchFilter,
} from "../../../../client/quorate-client.ts";
import { Prng } from "../../../../src/base/prng.ts";
import { PageCache } from "../../../../src/controller/requests/reads/queries/watch/page-cache.ts";
import { RandomChanges } from "../../../harness/random-changes.ts";
import { imageAt, selectedBy, sortedLines } from "../../../harness/watched-image.ts";
import { isLongRun } from "../../../layers.ts";
import { liveClient } from "../../client/live-client.ts";
import { LiveGateway, WITH_AUTHORIZER } from "../live-gateway.ts";

const SEEDS = Array.from({ length: isLongRun() ? 8 : 1 }, (_, index) => index + 1);
const ROUNDS = 12;
const properties = { ...WITH_AUTHORIZER, "broker.session.timeout.ms": "3600000" };
/** The fields that identify an item, of whatever type. */
const KEY_FIELDS = [
  ...["type", "feature_name", "controller_id", "broker_id", "topic_id", "partition_id"],
  ...["resource_type", "resource_name", "name", "entity", "user", "quota_name", "user_name"],
];

afterEach(() => void vi.restoreAllMocks());

/** Makes each cache of pages hold only 4 KiB, apart from its newest page. */
function shrinkCaches(): void {
  const { add } = PageCache.prototype;
  vi.spyOn(PageCache.prototype, "add").mockImplementation(function (
    this: PageCache<unknown>,
    ...args
  ) {
    while (this.estimatedBytes > 4096) this.shrink();
    return add.apply(this, args);
  });
}

class Reader {
  readonly filter: WatchFilter;
  readonly items = new Map<string, MetadataItem>();
  offset = -1;
  images = 0;
  readonly #watch: Watch;

  constructor(client: QuorateClient, filter: WatchFilter) {
    this.filter = filter;
    this.#watch = new Watch((read) => client.log.updates({ ...read, ...filter, waitMs: 0 }));
  }

  /** Makes one read, which may end in the middle of an image or a batch. */
  async read(): Promise<void> {
    for (const { offset, isImage, events } of await this.#watch.next(undefined)) {
      this.offset = offset;
      this.images += Number(isImage);
      for (const event of events) {
        if (event.type === "DELETED") this.items.delete(JSON.stringify(event.item, KEY_FIELDS));
        else this.items.set(JSON.stringify(event, KEY_FIELDS), event);
      }
    }
  }
}

/** The four kinds of filter take turns. */
function randomFilter(random: Prng, round: number): WatchFilter {
  const topics = ["a", ...["b", "c", "d", "large"].filter(() => random.below(2) === 0)];
  const brokerId = 101 + random.below(4);
  return [{}, { brokerId }, { topics }, { brokerId, topics }][round % 4] as WatchFilter;
}

test.each(SEEDS.flatMap((seed) => [["normal", seed] as const, ["tiny", 100 + seed] as const]))(
  "with a %s cache, every reader ends with the controller's metadata (seed %i)",
  async (cache, seed) => {
    if (cache === "tiny") shrinkCaches();
    const random = Prng.fromNumber(seed);
    const gateway = LiveGateway.formatted(seed, { properties });
    const { client } = liveClient(gateway);
    const changes = new RandomChanges(client, random);
    const readers: { reader: Reader; slowness: number }[] = [];
    await changes.start();
    for (let round = 0; round < ROUNDS; round++) {
      const reader = new Reader(client, randomFilter(random, round));
      readers.push({ reader, slowness: 1 + random.below(4) });
      await reader.read();
      for (let count = random.below(12); count >= 0; count--) await changes.next();
      if (round === 7) {
        // This batch has two pages. The random changes may have fenced every broker by now.
        await changes.start();
        await client.topics.create({
          topic_name: "large",
          partitions_count: 2300,
          replication_factor: 1,
        });
      }
      for (const one of readers) if (random.below(one.slowness) === 0) await one.reader.read();
      if (round % 4 === 3) {
        const leader = gateway.cluster.leader();
        gateway.kill(leader);
        gateway.cluster.leader();
        gateway.revive(leader);
      }
    }
    const offset = (await client.log.batch()).offset ?? 0;
    const image = await imageAt(client, offset);
    for (const { reader } of readers) {
      while (reader.offset < offset) await reader.read();
      expect(sortedLines([...reader.items.values()]), JSON.stringify(reader.filter)).toEqual(
        sortedLines(selectedBy(reader.filter, image)),
      );
      // A second image would hide a change that was delivered wrongly.
      expect(reader.images).toBe(1);
    }
  },
);
