/** A steady stream of records. */

import { setTimeout as sleep } from "node:timers/promises";
import type { QuorateClient } from "../../../client/quorate-client.ts";
import { STANDARD_AUTHORIZER } from "../../../src/controller/config/controller-config.ts";

const BATCHES_PER_SECOND = 20;
export const ACLS_PER_BATCH = 50;

/**
 * Commits 1,000 records per second, in batches that are one event each; returns the last offset of
 * each batch.
 */
export async function writeRecords(client: QuorateClient, seconds: number): Promise<number[]> {
  const startMs = Date.now();
  const offsets: number[] = [];
  for (let batch = 0; batch < seconds * BATCHES_PER_SECOND; batch++) {
    await sleep(Math.max(0, startMs + (batch * 1000) / BATCHES_PER_SECOND - Date.now()));
    const { offset } = await client.acls.createMany(
      Array.from({ length: ACLS_PER_BATCH }, (_, index) => ({
        principal: "User:load",
        permission: "ALLOW",
        operation: "READ",
        host: "*",
        pattern_type: "LITERAL",
        resource_type: "GROUP",
        resource_name: `${startMs}-${batch}-${index}`,
      })),
    );
    offsets.push(offset!);
  }
  return offsets;
}

/** Lets the controllers accept that load, and the browser read without a token. */
export const LOAD_PROPERTIES = {
  "authorizer.class.name": STANDARD_AUTHORIZER,
  "super.users": "User:ANONYMOUS",
  "quorate.http.authentication.required": "false",
};
