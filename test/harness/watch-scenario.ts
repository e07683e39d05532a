/**
 * Caches with each kind of filter that follow a running cluster through random changes, broken
 * streams and failures.
 */

import type { ExpectStatic } from "vitest";
import { MetadataCache, QuorateClient } from "../../client/quorate-client.ts";
import { Prng } from "../../src/base/prng.ts";
import { STANDARD_AUTHORIZER } from "../../src/controller/config/controller-config.ts";
import { breaking, RandomChanges, WATCH_FILTERS } from "./random-changes.ts";
import { imageAt, selectedBy, sortedLines } from "./watched-image.ts";

/** The controllers clean their logs all the time. */
export const SCENARIO_PROPERTIES = {
  "authorizer.class.name": STANDARD_AUTHORIZER,
  "super.users": "User:admin;User:ANONYMOUS",
  "broker.session.timeout.ms": "3600000",
  "metadata.max.retention.bytes": "0",
  "quorate.cleaning.interval.ms": "100",
  "metadata.log.max.record.bytes.between.snapshots": "2000",
};

interface Scenario {
  readonly url: string | readonly string[];
  readonly token?: string;
  readonly rounds: number;
  /** Makes the active controller fail. */
  failOver(leaderId: number): Promise<unknown>;
}

/** After each round, each cache must equal the image at its offset. */
export async function runWatchScenario(expect: ExpectStatic, scenario: Scenario): Promise<void> {
  const { url, token, rounds } = scenario;
  const random = Prng.fromNumber(1);
  const client = new QuorateClient({ url, token });
  const changes = new RandomChanges(client, random);
  await changes.start();
  const breaks = Prng.fromNumber(2);
  const unreliable = new QuorateClient({
    url,
    token,
    fetch: async (target, init) => {
      const response = await fetch(target, init);
      return target.includes("/updates") ? breaking(response, breaks) : response;
    },
  });
  const caches = WATCH_FILTERS.flatMap((filter) =>
    [client, unreliable].map((one) => ({ filter, cache: new MetadataCache(one, filter) })),
  );
  try {
    await Promise.all(caches.map(({ cache }) => cache.start()));
    for (let round = 0; round < rounds; round++) {
      for (let count = 0; count < 20; count++) await changes.next();
      if (round % 2 === 0) await scenario.failOver((await client.quorum.get()).value.leader_id);
      const { offset } = await client.clusterConfigs.set("log.retention.ms", String(1000 + round));
      for (const { filter, cache } of caches) {
        await cache.waitFor(offset ?? 0);
        const [lines, image] = [sortedLines(cache.items()), await imageAt(client, cache.offset)];
        expect(lines, JSON.stringify(filter)).toEqual(sortedLines(selectedBy(filter, image)));
      }
    }
  } finally {
    await Promise.all(caches.map(({ cache }) => cache.close()));
  }
}
