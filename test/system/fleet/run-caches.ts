/**
 * A program that starts one `MetadataCache` for each URL in its arguments, and prints a
 * `CacheReport`. In the process of the test, their work would delay the heartbeats of the brokers.
 */

import { subscribe } from "node:diagnostics_channel";
import type { Socket } from "node:net";
import { constants, getPriority, setPriority } from "node:os";
import { MetadataCache, QuorateClient } from "../../../client/quorate-client.ts";

export interface CacheReport {
  /** Of each cache. */
  readonly partitionCounts: readonly number[];
  /** On all connections, without compression. */
  readonly receivedBytes: number;
  /** The requests that failed with another status than 429, or were given up. */
  readonly failedCount: number;
}

// Real clients do not take the CPU of the gateways, whose threads have a lowered priority on
// machines.
setPriority(Math.max(getPriority(), constants.priority.PRIORITY_BELOW_NORMAL));

const sockets: Socket[] = [];
let failedCount = 0;
subscribe("net.client.socket", (message) => sockets.push((message as { socket: Socket }).socket));

async function partitionCountAt(url: string): Promise<number> {
  const client = new QuorateClient({
    url,
    token: process.env.QUORATE_TOKEN,
    async fetch(target, init) {
      const headers = new Headers(init.headers);
      headers.set("Accept-Encoding", "identity");
      const response = fetch(target, { ...init, headers });
      const status = (await response.catch(() => null))?.status;
      if (cache.offset < 0 && status !== 200 && status !== 429) failedCount += 1;
      return response;
    },
  });
  const cache = new MetadataCache(client);
  await cache.start();
  await cache.close();
  return cache.partitions().length;
}

const partitionCounts = await Promise.all(process.argv.slice(2).map(partitionCountAt));
const receivedBytes = sockets.reduce((sum, { bytesRead }) => sum + bytesRead, 0);
const report: CacheReport = { partitionCounts, receivedBytes, failedCount };
process.stdout.write(JSON.stringify(report));
