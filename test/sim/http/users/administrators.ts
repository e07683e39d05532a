/**
 * The users beside the brokers. Each repeats one task, every time on a new resource, and gives it
 * up at an error that leaves the outcome open.
 */

import { isTemporary } from "../../../../client/http/verdict.ts";
import { MetadataCache, type QuorateClient } from "../../../../client/quorate-client.ts";
import { withoutPauses } from "../../../../src/base/steps.ts";
import { ConfigResource } from "../../../../src/state/model/metadata-view.ts";
import { checkCache } from "../checks/caches.ts";
import { OwnedResource } from "../checks/owned-resource.ts";
import { sleep } from "../platform/clock.ts";
import type { HttpWorld } from "../world.ts";

interface Turn {
  readonly world: HttpWorld;
  /** Sends idempotency keys and retries. */
  readonly client: QuorateClient;
  /** Does neither, like curl. */
  readonly plain: QuorateClient;
  /** Unique in the run. */
  readonly id: number;
  /** Waits for a random time, and for the end of a lull. */
  pause(): Promise<void>;
}

const UNKNOWN_TOKEN = `kr_${"x".repeat(12)}_${"x".repeat(43)}`;

/** Creates and deletes a topic in a random order, so that some requests are refused. */
async function changeTopic({ world, client, plain, id, pause }: Turn): Promise<void> {
  const { topics } = world.prng.below(2) === 0 ? client : plain;
  const topic_name = `topic-${id}`;
  const topic = new OwnedResource(world, topic_name, (view) =>
    new Map(view.configs(ConfigResource.TOPIC, topic_name)).get("retention.ms"),
  );
  for (let step = 1; step <= 6; step++) {
    const exists = topic.value !== null;
    if (step === 6 || world.prng.below(2) === 0) {
      await topic.change(
        null,
        () => topics.delete(topic_name),
        ({ status }) => status === 404 && !exists,
      );
    } else {
      const configs = [{ name: "retention.ms", value: String(step) }];
      const reason = exists ? /already exists/ : /No broker can take a replica/;
      await topic.change(
        String(step),
        () => topics.create({ topic_name, configs }),
        ({ message }) => reason.test(message),
      );
    }
    await pause();
  }
}

/** Stands for the changes that Kafka's protocol does not have. */
async function changePolicy({ world, client, plain, id, pause }: Turn): Promise<void> {
  const { policies } = world.prng.below(2) === 0 ? client : plain;
  const name = `policy-${id}`;
  const policy = new OwnedResource(world, name, (view) => {
    for (const one of withoutPauses(view.searchPolicies()))
      if ("name" in one && one.name === name) return one.pattern;
    return null;
  });
  for (const pattern of ["first", "second"]) {
    await policy.change(pattern, () =>
      policies.set(name, { pattern_type: "LITERAL", pattern, deletion_protection: true }),
    );
    await pause();
  }
  await policy.change(null, () => policies.delete(name));
}

/** Uses a token as soon as it is created, and revokes it. */
async function useToken({ world, client, id, pause }: Turn): Promise<void> {
  const principal = `User:${id}`;
  const stored = new OwnedResource(world, `the token of ${principal}`, (view) =>
    [...withoutPauses(view.accessTokens())].some((one) => one.principal === principal)
      ? "valid"
      : null,
  );
  const created = await stored.change("valid", () => client.accessTokens.create({ principal }));
  if (created === null) return;
  const { access_token: token, token_id: tokenId } = created.value;
  if (!(await isAccepted(world, token)))
    world.fail("refusal-is-true", `the new token of ${principal} gets 401`);
  await pause();
  // A revocation has no key, so after its own copy it truly finds no token.
  await stored.change(null, () =>
    client.accessTokens.revoke(tokenId).catch((error) => {
      if (error.status !== 404) throw error;
    }),
  );
  if (await isAccepted(world, token))
    world.fail("applied-once", `the revoked token of ${principal} is accepted`);
}

async function isAccepted(world: HttpWorld, token: string): Promise<boolean> {
  return world
    .client({ token })
    .caller()
    .then(
      () => true,
      (error) => (error.status === 401 ? false : Promise.reject(error)),
    );
}

/**
 * The requests of the README, without a `BrokerSession`. An operator then unregisters the broker.
 */
async function runPlainBroker({ world, client, plain, id, pause }: Turn): Promise<void> {
  const listeners = [{ name: "HTTP", host: "brokers.test", port: id }];
  const request = { broker_id: id, incarnation_id: crypto.randomUUID(), listeners };
  let isRepeated = false;
  const { value } = await plain.brokers.register(request).catch(() => {
    isRepeated = true;
    return plain.brokers.register(request);
  });
  const { broker_epoch } = value;
  const heartbeat = { broker_epoch, current_metadata_offset: broker_epoch };
  if ((await client.brokers.heartbeat(id, heartbeat)).value.is_fenced)
    world.fail("applied-once", `broker ${id} stays fenced at the offset of its registration`);
  await client.brokers.heartbeat(id, { ...heartbeat, want_fence: true, want_shut_down: true });
  await pause();
  // An attempt without a key and without a response may still register the broker.
  if (!isRepeated) await client.brokers.unregister(id);
}

/** Follows all metadata for a while. */
async function watch({ world, client }: Turn): Promise<void> {
  const cache = new MetadataCache(client);
  checkCache(world, cache, {});
  await cache.start();
  await world.clock.until(() => world.isLull, world.prng.below(15_000));
  await cache.waitFor(world.committed.view.offset);
  await cache.close();
}

/** By the name of each user: its task, and its longest pause in ms. */
const TASKS: Record<string, [(turn: Turn) => Promise<void>, number]> = {
  "topic admin": [changeTopic, 3000],
  "policy admin": [changePolicy, 6000],
  "token admin": [useToken, 5000],
  "plain broker": [runPlainBroker, 8000],
  watcher: [watch, 5000],
};

/** Returns the map in which each user has the time at which it has last completed its task. */
export function startAdministrators(world: HttpWorld, token: string): ReadonlyMap<string, number> {
  const { clock, prng } = world;
  const completedMs = new Map<string, number>();
  let nextId = 100;
  for (const [name, [task, maxPauseMs]] of Object.entries(TASKS)) {
    completedMs.set(name, 0);
    const client = world.client({ token });
    const plain = world.client({ token, without: "Idempotency-Key", maxTries: 1 });
    const pause = async () => {
      await sleep(prng.below(maxPauseMs));
      await clock.until(() => !world.isLull);
    };
    world.start(name, async () => {
      for (; ; await pause()) {
        await task({ world, client, plain, id: nextId++, pause }).then(
          () => completedMs.set(name, clock.elapsedMs),
          unlessTemporary,
        );
      }
    });
  }
  // It also continues in a lull, and must not keep the cluster from parking.
  world.start("stranger", async () => {
    for (; ; await sleep(prng.below(8000)))
      if (await isAccepted(world, UNKNOWN_TOKEN).catch(unlessTemporary))
        throw new Error("An unknown token is accepted");
  });
  return completedMs;
}

function unlessTemporary(error: unknown): void {
  if (!isTemporary(error)) throw error;
}
