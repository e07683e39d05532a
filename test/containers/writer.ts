/**
 * A program that changes the metadata until it is killed. It prints one `Write` for each change,
 * which sets a quota of a new user.
 */

import { setTimeout as wait } from "node:timers/promises";
import { QuorateClient } from "../../client/quorate-client.ts";

export interface Write {
  readonly user: string;
  readonly durationMs: number;
  /** Null if the change was acknowledged. */
  readonly error: string | null;
}

const MAX_WRITES = 20_000;
const PAUSE_MS = 200;

const { QUORATE_URL: url = "", QUORATE_TOKEN: token } = process.env;
const client = new QuorateClient({ url, token, timeoutMs: 600_000, maxTries: 10_000 });
for (let number = 0; number < MAX_WRITES; number++) {
  const user = `user-${number}`;
  const startMs = performance.now();
  const error = await client.quotas
    .alter({ entity: { user }, quotas: [{ name: "producer_byte_rate", value: 1 }] })
    .then(() => null, String);
  const write: Write = { user, durationMs: Math.round(performance.now() - startMs), error };
  process.stdout.write(`${JSON.stringify(write)}\n`);
  await wait(PAUSE_MS);
}
